package io.patchbay.relay.link;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.MessageClient;
import io.patchbay.api.session.MessageSession;
import io.patchbay.api.transport.ClientTransport;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.Loop;
import io.patchbay.api.transport.Loop.Timer;
import io.patchbay.api.transport.Peer;
import io.patchbay.relay.spec.KeySpec;
import io.patchbay.relay.spec.RealmSpec;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A realm of this router and the one of that name on a distant router: keeps a session in each, and
 * carries between them. The session here outlives short outages; what is to go out waits meanwhile.
 * All of it lives on one loop.
 */
public final class RealmLink {
    private static final Logger LOG = LoggerFactory.getLogger(RealmLink.class);

    private final RelaySpec relay;
    private final RealmSpec realm;
    private final Surroundings around;
    private final Loop loop;
    private final String name;
    private final Figures figures = new Figures();
    private final Complaints complaints;
    private final Side near = new Side();
    private final Side far = new Side();
    private final Backlog backlog;
    private final Rivals rivals;
    private final Traffic traffic;
    private final FarHost farHost = new FarHost();
    private @Nullable MessageSession session;
    private @Nullable Remote remote;
    private @Nullable Timer retry;
    private @Nullable Timer outage;
    private int attempts;
    private boolean isCarrying;
    private boolean isHeld;
    private boolean isOver;
    private volatile State state = State.CONNECTING;
    private volatile String trouble = "";

    /** How a link is. */
    public enum State {
        CONNECTING,
        CONNECTED,
        /** Another relay carries between the same realms. */
        STANDBY,
        DISCONNECTED,
        STOPPED
    }

    /**
     * What all links have in common.
     *
     * @param agent how a relay introduces itself
     * @param worker for what takes its time, such as files
     */
    public record Surroundings(
            LocalSessions sessions,
            ClientTransport transport,
            Formats formats,
            String agent,
            Executor worker) {}

    /** The serializers that are there. */
    @FunctionalInterface
    public interface Formats {
        /** The best for another router; null if there is none. */
        @Nullable Serializer best();
    }

    public RealmLink(RelaySpec relay, RealmSpec realm, Surroundings around) {
        this.relay = relay;
        this.realm = realm;
        this.around = around;
        this.loop = around.transport().loop();
        this.name = relay.name() + " (" + realm.uri() + ")";
        this.complaints = new Complaints(name);
        this.backlog = new Backlog(relay.outageBytes());
        long id = Ids.random();
        this.rivals = new Rivals(id, near, far, loop, new Decision());
        var trail = new Trail(id);
        var out =
                new Crossing(
                        near,
                        far,
                        trail,
                        backlog,
                        loop,
                        figures,
                        figures.callsOut,
                        figures.eventsOut,
                        complaints);
        var in =
                new Crossing(
                        far,
                        near,
                        trail,
                        new Backlog(0),
                        loop,
                        figures,
                        figures.callsIn,
                        figures.eventsIn,
                        complaints);
        this.traffic = new Traffic(realm, out, in, complaints);
    }

    /** Any thread. */
    public void start() {
        loop.execute(this::connect);
    }

    /**
     * Ends it. Any thread.
     *
     * @param done told when both sessions have been left
     */
    public void stop(Runnable done) {
        loop.execute(
                () -> {
                    isOver = true;
                    rivals.leave();
                    end();
                    state = State.STOPPED;
                    done.run();
                });
    }

    private void connect() {
        retry = null;
        if (isOver) {
            return;
        }
        state = State.CONNECTING;
        Serializer serializer = around.formats().best();
        if (serializer == null) {
            unreachable(new IOException("no serializer is deployed"));
            return;
        }
        around.worker().execute(() -> connect(serializer));
    }

    private void connect(Serializer serializer) {
        try {
            KeySpec key = realm.key().orElse(null);
            Signer signer = key == null ? null : Signer.of(key);
            around.transport()
                    .connect(
                            relay.destination(),
                            serializer,
                            loop,
                            connection -> opened(connection, serializer, signer),
                            this::unreachable);
        } catch (IOException | RuntimeException e) {
            loop.execute(() -> unreachable(e));
        }
    }

    private Peer opened(Connection connection, Serializer serializer, @Nullable Signer signer) {
        var made = new Remote(connection, serializer, realm, signer, farHost);
        remote = made;
        if (isOver) {
            made.close();
        } else {
            made.greet(around.agent());
        }
        return made;
    }

    private void unreachable(Throwable cause) {
        disconnected(cause.getMessage() == null ? cause.toString() : cause.getMessage());
    }

    /** What the distant router says. */
    private final class FarHost implements Remote.Host {
        @Override
        public void joined(Remote by, long id, Dict welcome) {
            boolean takesCancel =
                    welcome.dict("roles")
                            .dict("dealer")
                            .dict("features")
                            .bool("call_canceling", false);
            far.open(id, takesCancel, by);
            figures.connects.increment();
            established();
        }

        @Override
        public void received(Message message) {
            far.receive(message);
        }

        @Override
        public void drained() {
            if (session != null) {
                session.drained();
            }
        }

        @Override
        public void left(Remote by, String why) {
            if (remote == by) {
                remote = null;
                lost();
                disconnected(why);
            }
        }
    }

    /** What this router says. */
    private final class NearClient implements MessageClient {
        @Override
        public void receive(Message.ToClient message) {
            near.receive(message);
        }

        @Override
        public long pendingBytes() {
            return remote == null ? 0 : remote.pendingBytes();
        }

        @Override
        public long writtenBytes() {
            return remote == null ? 0 : remote.writtenBytes();
        }

        @Override
        public void setReading(boolean on) {
            isHeld = !on;
            if (remote != null) {
                remote.setReading(on);
            }
        }

        @Override
        public void ended(String why) {
            session = null;
            near.close();
            restart("the session in this router ended: " + why);
        }
    }

    private void established() {
        cancel(outage);
        outage = null;
        boolean isNew = session == null;
        if (isNew && !enter()) {
            restart("there is no realm " + realm.uri() + " here");
            return;
        }
        attempts = 0;
        if (isHeld && remote != null) {
            remote.setReading(false);
        }
        rivals.open(isNew);
    }

    private boolean enter() {
        var identity =
                new Identity(
                        "relay." + relay.name(), Identity.TRUSTED, "local", "patchbay", Dict.EMPTY);
        MessageSession opened =
                around.sessions()
                        .open(realm.uri(), identity, Dict.of(Remote.ROLES), loop, new NearClient())
                        .orElse(null);
        session = opened;
        if (opened != null) {
            near.open(
                    opened.id(),
                    true,
                    message -> {
                        opened.send(message);
                        return true;
                    });
        }
        return opened != null;
    }

    /** Whether to carry. */
    private final class Decision implements Rivals.Control {
        @Override
        public void carry() {
            RealmLink.this.carry();
        }

        @Override
        public void rest(String why) {
            if (isCarrying) {
                restart(why);
            } else if (state != State.STANDBY) {
                state = State.STANDBY;
                trouble = why;
                LOG.info("Relay {} stands by: {}", name, why);
            }
        }
    }

    private void carry() {
        if (remote == null || state == State.CONNECTED) {
            return;
        }
        boolean isResumed = isCarrying;
        isCarrying = true;
        state = State.CONNECTED;
        trouble = "";
        LOG.info("Relay {} is connected to {}", name, relay.destination());
        traffic.open(isResumed);
        backlog.run();
        lookAgain();
    }

    /** What was refused may be allowed later. */
    private void lookAgain() {
        cancel(retry);
        retry =
                loop.schedule(
                        () -> {
                            traffic.retry();
                            lookAgain();
                        },
                        relay.backoffMin());
    }

    /** The distant session is gone: nobody answers what is under way. */
    private void lost() {
        rivals.pause();
        List<Passage> unanswered = far.calls();
        List<Passage> unwanted = near.calls();
        far.close();
        unanswered.forEach(Passage::abandon);
        unwanted.forEach(Passage::cancel);
        if (session != null && outage == null) {
            outage = loop.schedule(this::outlast, relay.outage());
        }
        if (session != null) {
            backlog.hold();
            session.drained();
        }
    }

    /** The outage is no short one: whoever waits is told, and others may take the calls. */
    private void outlast() {
        outage = null;
        LOG.warn("Relay {}: still no connection; what waited is given up", name);
        leave();
    }

    private void disconnected(String why) {
        if (isOver) {
            return;
        }
        if (!why.equals(trouble)) {
            LOG.warn("Relay {}: no connection to {}: {}", name, relay.destination(), why);
        }
        trouble = why;
        state = State.DISCONNECTED;
        if (relay.isReconnecting()) {
            attempts++;
            if (attempts == relay.attempts()) {
                LOG.error("Relay {}: {} attempts in vain: {}", name, attempts, why);
            }
            cancel(retry);
            retry = loop.schedule(this::connect, pause());
        }
    }

    /** Twice as long after each attempt. */
    private Duration pause() {
        long most = relay.backoffMax().toNanos();
        long whole = relay.backoffMin().toNanos() << Math.min(Math.max(attempts - 1, 0), 20);
        long nanos = whole <= 0 ? most : Math.min(whole, most);
        return Duration.ofNanos(
                relay.isJittered()
                        ? nanos / 2 + ThreadLocalRandom.current().nextLong(nanos / 2 + 1)
                        : nanos);
    }

    /** Begins anew on both sides. */
    private void restart(String why) {
        end();
        disconnected(why);
    }

    private void end() {
        cancel(retry);
        retry = null;
        Remote former = remote;
        remote = null;
        if (former != null) {
            former.close();
            lost();
        }
        cancel(outage);
        outage = null;
        leave();
    }

    /** Leaves the realm here. */
    private void leave() {
        figures.dropped.add(backlog.clear());
        isCarrying = false;
        isHeld = false;
        rivals.reset();
        MessageSession former = session;
        session = null;
        near.close();
        if (former != null) {
            former.close();
        }
    }

    private static void cancel(@Nullable Timer timer) {
        if (timer != null) {
            timer.cancel();
        }
    }

    /** Any thread. */
    public State state() {
        return state;
    }

    public Figures figures() {
        return figures;
    }

    public RealmSpec realm() {
        return realm;
    }

    /** What is wrong; empty if nothing is. Any thread. */
    public String trouble() {
        return state == State.CONNECTED ? complaints.summary() : trouble;
    }

    /** For operators. Any thread. */
    public Map<String, Object> status() {
        var status = new LinkedHashMap<String, Object>();
        status.put("uri", realm.uri().toString());
        status.put("state", state.name().toLowerCase(Locale.ROOT));
        status.put("trouble", trouble());
        status.put("calls_out", figures.callsOut.sum());
        status.put("calls_in", figures.callsIn.sum());
        status.put("events_out", figures.eventsOut.sum());
        status.put("events_in", figures.eventsIn.sum());
        status.put("dropped", figures.dropped.sum());
        return status;
    }
}
