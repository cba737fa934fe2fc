package io.patchbay.core.session;

import io.patchbay.api.access.Action;
import io.patchbay.api.access.Authorizer;
import io.patchbay.api.access.Decision;
import io.patchbay.api.realm.Feature;
import io.patchbay.api.realm.Rights;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.core.broker.Outgoing;
import io.patchbay.core.broker.Subscriber;
import io.patchbay.core.dealer.Callee;
import io.patchbay.core.dealer.Calls;
import io.patchbay.core.dealer.Invocations;
import io.patchbay.core.meta.MetaEvents;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.registry.LongMap;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.ProtocolViolation;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * An established session. Lives on one loop: unless said otherwise, what is not in {@link Session}
 * is called there only.
 */
public final class RouterSession implements Session, Sender {
    private static final Logger LOG = LoggerFactory.getLogger(RouterSession.class);

    /** How much a session gives up in one turn of its loop. */
    private static final int AT_ONCE = 1000;

    private final long id;
    private final Realm home;
    private final Identity identity;
    private final ConnectionInfo connection;
    private final Features features;
    private final SessionContext context;
    private final LoopState state;
    private final Outlet outlet;
    private final LongMap<Subscriber> subscriptions = new LongMap<>();
    private final LongMap<Callee> registrations = new LongMap<>();
    private final Calls calls = new Calls();
    private final Requests requests;
    private final Invocations invocations = new Invocations(this);

    private volatile Rights rights;
    private volatile Dict attributes;
    private volatile boolean unannounced;
    private @Nullable Pressure pressure;
    private int pauses;
    private List<Runnable> farewells = List.of();
    private volatile boolean open = true;
    private volatile boolean swamped;

    /**
     * @param attributes what else is told about the session, beside its identity and connection
     */
    public RouterSession(
            long id,
            Realm home,
            Identity identity,
            ConnectionInfo connection,
            Features features,
            Dict attributes,
            SessionContext context,
            LoopState state,
            Outlet outlet) {
        this.id = id;
        this.home = home;
        this.identity = identity;
        this.connection = connection;
        this.features = features;
        this.attributes = attributes;
        this.context = context;
        this.state = state;
        this.outlet = outlet;
        this.rights = home.guard().rights(identity);
        this.requests = new Requests(this, outlet);
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public Uri realm() {
        return home.uri();
    }

    @Override
    public Identity identity() {
        return identity;
    }

    @Override
    public ConnectionInfo connection() {
        return connection;
    }

    @Override
    public LoopState state() {
        return state;
    }

    public Realm home() {
        return home;
    }

    /** Whether the client can do that in that role, and the realm does. Any thread. */
    public boolean can(ClientRole role, Feature feature) {
        return features.has(role, feature) && home.offers(feature);
    }

    /** What else is told about the session. Any thread. */
    public Dict attributes() {
        return attributes;
    }

    /** Changes {@link #attributes}, one change after another. Any thread. */
    public synchronized void modifyAttributes(UnaryOperator<Dict> change) {
        attributes = change.apply(attributes);
    }

    public SessionContext context() {
        return context;
    }

    public Counters counters() {
        return context.counters();
    }

    public Limits limits() {
        return context.limits();
    }

    public boolean isOpen() {
        return open;
    }

    public boolean isDraining() {
        return context.isDraining();
    }

    /** Whether this is a session of the router itself. */
    public boolean isTrusted() {
        return Identity.TRUSTED.equals(identity.authrole());
    }

    /** Whether its client is a part of the router, which does what operators have set up. */
    boolean isInside() {
        return features == Features.LOCAL;
    }

    /** Whether this stands for a session of another node. */
    public boolean isGuest() {
        return outlet.isElsewhere();
    }

    /** Whether calls stay in this node where any callee will do. */
    public boolean prefersOwnCallees() {
        return context.prefersOwnCallees();
    }

    public LongMap<Subscriber> subscriptions() {
        return subscriptions;
    }

    /** What it answers, by REGISTERED.Registration. */
    public LongMap<Callee> registrations() {
        return registrations;
    }

    /** What this session has called. */
    public Calls calls() {
        return calls;
    }

    /** What this session was asked to do. */
    public Invocations invocations() {
        return invocations;
    }

    /** Joins the realm; from now on messages may be handled. */
    public void join() {
        home.add(this);
        count(counters().sessionsOpened);
        MetaEvents.joined(this);
    }

    /**
     * Handles a message of the client.
     *
     * @throws ProtocolViolation if it may not be sent in an established session
     */
    public void handle(Message message) {
        requests.handle(message);
    }

    /** Runs a task after the messages that were given to {@link #handle}. */
    public void whenHandled(Runnable task) {
        requests.whenHandled(task);
    }

    /** Runs a task once it is known whether the session may do that, perhaps at once. */
    public void whenDecided(Action action, Uri uri, MatchPolicy match, Runnable task) {
        Rights current = rights();
        CompletionStage<?> decision =
                current.takeTime() ? current.prepare(action, uri, match) : null;
        if (decision == null) {
            task.run();
        } else {
            decision.whenComplete((done, failure) -> state.loop().execute(task));
        }
    }

    /** Whether the session may do that on all that the pattern matches. */
    public Decision authorize(Action action, Uri uri, MatchPolicy match) {
        if (!rights().allow(action, uri, match)) {
            return Decision.DENY;
        }
        for (Authorizer authorizer : context.authorizers()) {
            Decision decision = authorizer.authorize(this, action, uri, match);
            if (decision != Decision.ALLOW) {
                return decision;
            }
        }
        return Decision.ALLOW;
    }

    @Override
    public Rights rights() {
        Rights current = rights;
        return current.areCurrent() ? current : refreshRights();
    }

    /** Follows what the realm's guard says now. Any thread. */
    public synchronized Rights refreshRights() {
        rights = home.guard().rights(identity);
        return rights;
    }

    /**
     * How far the realm trusts what the session calls or publishes there; negative if nobody is to
     * be told.
     *
     * @param telling the feature by which others are told
     */
    public int trustLevel(Uri uri, Feature telling) {
        int level = rights().trustLevel(uri);
        return level < 0 || home.offers(telling) ? level : Rights.NO_TRUST_LEVEL;
    }

    /** Fewer calls wait for the client: more may come. */
    public void relieve() {
        if (swamped && !isOverBudget()) {
            swamped = false;
        }
    }

    /**
     * Sends a message that must arrive.
     *
     * @return whether the client takes messages of that size
     */
    public boolean send(ToClient message) {
        if (!open) {
            return true;
        }
        boolean sent = outlet.send(message);
        if (isCongested()) {
            pressure().queued(message);
        }
        return sent;
    }

    /** Delivers an event, or drops and counts it if the client does not keep up. */
    public void deliver(Outgoing event, Sender publisher) {
        if (!open) {
            return;
        }
        if (isUnderPressure() && !pressure().admit(publisher, event.event().payload().length())) {
            counters().eventsDropped.increment();
            return;
        }
        if (!outlet.send(event)) {
            counters().eventsDropped.increment();
        } else if (isCongested()) {
            pressure().queued(event.event().payload().length(), publisher == this);
        }
    }

    /** Accounts for a message that was written directly to this session's outlet. */
    public void queued(Payload payload) {
        if (open && isCongested()) {
            pressure().queued(payload.length(), false);
        }
    }

    /** Returns whether an earlier message congested the outbound queue and it still is. */
    public boolean isUnderPressure() {
        return pressure != null && isCongested();
    }

    /** Returns whether a final result fits in the queue; pauses the callee if the queue is long. */
    public boolean admitResult(Sender callee, Payload payload) {
        return pressure().admitResult(callee, payload.length());
    }

    /** Pauses a callee if the in-process consumer of its progressive results asks for it. */
    public void applyBackPressure(long request, Sender callee) {
        CompletionStage<?> ready = outlet.backPressure(request).orElse(null);
        if (ready != null) {
            callee.pause();
            ready.whenComplete((done, failure) -> callee.state().loop().execute(callee::resume));
        }
    }

    /** Whether what is sent here would only pile up; otherwise slows down who sends it. */
    public boolean isOverloaded(Sender sender, Payload payload) {
        if (!isCongested()) {
            return false;
        }
        boolean admitted = pressure().admit(sender, payload.length());
        if (!admitted || isOverBudget()) {
            swamped = true;
        }
        return !admitted;
    }

    /** Whether one more call may be brought here; otherwise slows down who calls. */
    public boolean takesInvocation(Sender caller, Payload payload) {
        if (isOverloaded(caller, payload)) {
            return false;
        }
        if (invocations.size() >= context.limits().pendingCalls()) {
            swamped = true;
            return false;
        }
        return true;
    }

    /** Whether a call to this session is likely to be taken. Any thread. */
    public boolean takesCalls() {
        return open && !swamped;
    }

    /** Whether more waits for the client than should. */
    public boolean isCongested() {
        return outlet.pendingBytes() > context.limits().throttleBytes();
    }

    /** Runs a task once the client has caught up, or the session has ended. */
    public void whenDrained(Runnable task) {
        pressure().whenRelieved(task);
    }

    boolean isOverBudget() {
        return outlet.pendingBytes() > context.limits().outboundBytes();
    }

    /** Stops reading from a client that does not read its own answers. */
    public void checkOwnReading() {
        if (isUnderPressure()) {
            pressure().holdBack();
        }
    }

    public void drained() {
        if (swamped) { // it is written seldom: each time costs a fence
            swamped = false;
        }
        if (pressure != null && !outlet.isThrottledRemotely()) {
            pressure.relieve();
            pressure = null;
        }
    }

    private Pressure pressure() {
        if (pressure == null) {
            pressure = new Pressure(this, outlet);
        }
        return pressure;
    }

    /**
     * Does what may take long: a first part at once, the others in turns of their own. Meanwhile
     * the client is not read, so that it cannot begin any amount of it.
     *
     * @param part does a part that takes little time, and says whether another one follows
     */
    public void inTurns(BooleanSupplier part) {
        if (part.getAsBoolean()) {
            Runnable resume = suspend();
            state.slices().add(() -> goesOn(part, resume));
        }
    }

    private boolean goesOn(BooleanSupplier part, Runnable resume) {
        boolean goesOn = false;
        try {
            goesOn = open && part.getAsBoolean();
        } finally {
            if (!goesOn) {
                resume.run();
            }
        }
        return goesOn;
    }

    /**
     * Stops reading from the client, while something is done for it elsewhere.
     *
     * @return reads on; to be run once, on this session's loop
     */
    public Runnable suspend() {
        outlet.pause();
        return outlet::resume;
    }

    @Override
    public void pause() {
        if (state.loop().inLoop()) {
            pauses++;
            outlet.pause();
        } else {
            state.loop().execute(this::pause);
        }
    }

    @Override
    public void resume() {
        pauses--;
        outlet.resume();
    }

    /** Returns whether this session is paused by back-pressure from a receiver. */
    boolean isPaused() {
        return pauses > 0;
    }

    void tooSlow() {
        if (open) {
            counters().sessionsTooSlow.increment();
            outlet.tooSlow();
        }
    }

    /** The router ends the session with GOODBYE. Any thread. */
    public void shutDown(Uri reason) {
        shutDown(reason, Dict.EMPTY);
    }

    /**
     * @param details of the GOODBYE
     */
    public void shutDown(Uri reason, Dict details) {
        state.loop().execute(() -> outlet.shutDown(reason, details));
    }

    /** When the session ends, nobody is told. Any thread. */
    public void leaveUnannounced() {
        unannounced = true;
    }

    public boolean isUnannounced() {
        return unannounced;
    }

    /** The router's own sessions do not count. */
    private void count(LongAdder counter) {
        if (!isTrusted()) {
            counter.increment();
        }
    }

    /** Leaves the realm and gives up all that the session had. */
    public void end() {
        if (!open) {
            return;
        }
        home.remove(this);
        release();
        count(counters().sessionsClosed);
        if (!unannounced) {
            MetaEvents.left(this);
        }
    }

    /** Gives up all that the session had; what never joined the realm ends with that. */
    public void release() {
        open = false;
        leave(subscriptions, home.broker()::leave);
        leave(registrations, home.dealer()::leave);
        home.dealer().leave(this);
        if (pressure != null) {
            pressure.relieve();
        }
        farewells.forEach(this::run);
        farewells = List.of();
    }

    /** Ends what the session had; where that is much, others on the loop are served meanwhile. */
    private <T> void leave(LongMap<T> held, Consumer<T> end) {
        if (held.size() <= AT_ONCE) {
            held.drain(end);
            return;
        }
        var all = new ArrayList<T>(held.size());
        held.drain(all::add);
        Iterator<T> rest = all.iterator();
        state.slices()
                .add(
                        () -> {
                            for (int i = 0; i < AT_ONCE && rest.hasNext(); i++) {
                                end.accept(rest.next());
                            }
                            return rest.hasNext();
                        });
    }

    /** One that fails keeps no other from its end. */
    private void run(Runnable farewell) {
        try {
            farewell.run();
        } catch (RuntimeException e) {
            counters().bugs.increment();
            LOG.error("Session {} has ended, but not all that belonged to it", id, e);
        }
    }

    /** Runs a task once the session has ended and given up what it had; at once if it has. */
    public void whenEnded(Runnable task) {
        if (open) {
            farewells = farewells.isEmpty() ? new ArrayList<>(2) : farewells;
            farewells.add(task);
        } else {
            task.run();
        }
    }

    /** Lets go of a task that {@link #whenEnded} has. */
    public void forget(Runnable task) {
        if (!farewells.isEmpty()) {
            farewells.remove(task);
        }
    }
}
