package io.patchbay.core.broker;

import io.patchbay.api.access.Action;
import io.patchbay.api.realm.Disclosure;
import io.patchbay.api.realm.Feature;
import io.patchbay.api.realm.HistoryRule;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession.EventKeeper;
import io.patchbay.core.cluster.Moment;
import io.patchbay.core.cluster.Outpost;
import io.patchbay.core.cluster.Presence;
import io.patchbay.core.meta.MetaEvents;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.registry.Registry;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.Counters;
import io.patchbay.core.session.Passthru;
import io.patchbay.core.session.Request;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.Sender;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.InvalidOption;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Message.Published;
import io.patchbay.wamp.Message.Subscribe;
import io.patchbay.wamp.Message.Subscribed;
import io.patchbay.wamp.Message.Unsubscribe;
import io.patchbay.wamp.Message.Unsubscribed;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The broker of one realm. Does no I/O and holds no thread: each method runs on the loop of the
 * session that it is given. Specification: Basic Profile, "Publish and Subscribe"; Advanced
 * Profile, "Advanced PubSub".
 */
public final class Broker {
    /** Of what subscribers share events by, in characters. */
    private static final int LONGEST_KEY = 255;

    private final Registry<Subscription> subscriptions;
    private final RetainedEvents retained = new RetainedEvents();
    private final Keepers keepers;
    private final History history;

    /**
     * @param archive where events are kept that outlive a restart
     */
    public Broker(Uri realm, Archive archive) {
        this.subscriptions = new Registry<>(realm);
        this.keepers = new Keepers(realm);
        this.history = new History(realm, archive);
    }

    public Registry<Subscription> registry() {
        return subscriptions;
    }

    public int subscriptionCount() {
        return subscriptions.size();
    }

    /** What is remembered of what was published on this node. */
    public History history() {
        return history;
    }

    /**
     * Says which events are remembered from now on. Their subscriptions are there even without
     * subscribers, so that their ids can be looked up.
     */
    public void remember(List<HistoryRule> rules) {
        List<HistoryRule> before = history.follow(rules);
        before.forEach(rule -> remember(rule, rules.stream().anyMatch(rule::isForTheSame)));
        rules.forEach(rule -> remember(rule, true));
    }

    private void remember(HistoryRule rule, boolean on) {
        subscriptions.change(
                rule.match(),
                rule.uri(),
                (entry, ids) -> {
                    if (entry == null && !on) {
                        return null;
                    }
                    Subscription subscription =
                            entry == null
                                    ? ids.make(id -> new Subscription(id, rule.match(), rule.uri()))
                                    : entry;
                    subscription.remember(on);
                    return kept(subscription, ids);
                });
    }

    /** The subscription, or null if it has become empty. Under the lock of the entry. */
    private static @Nullable Subscription kept(
            Subscription subscription, Registry<Subscription>.IdSource ids) {
        if (!subscription.isEmpty()) {
            return subscription;
        }
        ids.release(subscription.id());
        return null;
    }

    public int retainedCount() {
        return retained.count();
    }

    public long retainedBytes() {
        return retained.bytes();
    }

    public void subscribe(RouterSession session, Subscribe message) {
        MatchPolicy match = MatchPolicy.of(message.options());
        boolean getsRetained = message.options().bool("get_retained", false);
        String key = key(message.options());
        Uri topic = message.topic();
        var request = Request.of(session, message);
        if (!request.isValid(topic, match)
                || !request.isAllowed(Action.SUBSCRIBE, topic, match)
                || !hasRoom(session, request, topic, match)
                || !hasRoom(request, topic, match, key)) {
            return;
        }
        Subscriber held = held(session, topic, match);
        Subscriber subscriber = held == null ? join(session, topic, match) : held;
        if (!Objects.equals(subscriber.key, key)) {
            share(subscriber, key);
        }
        session.send(new Subscribed(message.request(), subscriber.subscription.id()));
        if (getsRetained) {
            replay(subscriber);
        }
    }

    private static @Nullable String key(Dict options) {
        String key = options.string("nkey");
        if (key != null && key.length() > LONGEST_KEY) {
            throw new InvalidOption("nkey", key, "up to " + LONGEST_KEY + " characters");
        }
        return key;
    }

    /** From now on the subscriber shares events by that key, or gets all if it is null. */
    private void share(Subscriber subscriber, @Nullable String key) {
        Realm realm = subscriber.session.home();
        subscriptions.change(
                subscriber.subscription.match(),
                subscriber.subscription.topic(),
                (entry, ids) -> {
                    boolean isLess = subscriber.subscription.share(subscriber.key, -1);
                    boolean isMore = subscriber.subscription.share(key, 1);
                    if (isLess || isMore) {
                        realm.neighbours().changed(realm, subscriber.subscription, 0);
                    }
                    return entry;
                });
        subscriber.key = key;
    }

    private void replay(Subscriber subscriber) {
        RouterSession session = subscriber.session;
        if (!session.home().offers(Feature.EVENT_RETENTION)) {
            return;
        }
        if (subscriber.subscription.match() == MatchPolicy.EXACT) {
            Replay.bring(retained, subscriber.subscription.topic(), subscriber);
        } else {
            new Replay(retained, subscriber).start();
        }
    }

    private boolean hasRoom(RouterSession session, Request request, Uri topic, MatchPolicy match) {
        int count = session.subscriptions().size();
        if (count >= session.limits().subscriptions() && held(session, topic, match) == null) {
            return request.refuse(
                    WampError.UNAVAILABLE, "this session holds " + count + " subscriptions");
        }
        return hasRoom(request, subscriptions.accepts(match, topic));
    }

    private boolean hasRoom(Request request, Uri topic, MatchPolicy match, @Nullable String key) {
        Subscription present = key == null ? null : subscriptions.find(match, topic);
        return present == null
                || present.takes(Objects.requireNonNull(key))
                || request.refuse(
                        WampError.UNAVAILABLE,
                        "'" + topic + "' is shared by " + Shards.MOST + " keys already");
    }

    private static boolean hasRoom(Request request, boolean isAccepted) {
        return isAccepted || request.refuse(WampError.UNAVAILABLE, Registry.TOO_MANY);
    }

    private @Nullable Subscriber held(RouterSession session, Uri topic, MatchPolicy match) {
        Subscription subscription = subscriptions.find(match, topic);
        return subscription == null ? null : session.subscriptions().get(subscription.id());
    }

    private Subscriber join(RouterSession session, Uri topic, MatchPolicy match) {
        Subscription subscription =
                subscriptions.change(
                        match,
                        topic,
                        (entry, ids) -> {
                            var kept =
                                    entry == null
                                            ? ids.make(id -> new Subscription(id, match, topic))
                                            : entry;
                            boolean isNew = kept.isDeserted();
                            if (kept.addHolders(1) == 1) {
                                session.home().neighbours().changed(session.home(), kept, 1);
                            }
                            MetaEvents.subscribed(session, kept, isNew);
                            return kept;
                        });
        var subscriber = new Subscriber(session, Objects.requireNonNull(subscription));
        subscription.join(subscriber);
        session.subscriptions().put(subscription.id(), subscriber);
        return subscriber;
    }

    public void unsubscribe(RouterSession session, Unsubscribe message) {
        Subscriber subscriber = session.subscriptions().get(message.subscription());
        var request = Request.of(session, message);
        if (subscriber == null) {
            request.refuse(
                    WampError.NO_SUCH_SUBSCRIPTION,
                    "no subscription " + message.subscription() + " is held by this session");
        } else if (request.isAllowed(
                Action.UNSUBSCRIBE,
                subscriber.subscription.topic(),
                subscriber.subscription.match())) {
            session.subscriptions().remove(message.subscription());
            leave(subscriber);
            session.send(new Unsubscribed(message.request(), Dict.EMPTY));
        }
    }

    /**
     * Takes a subscription from a session, which is told if it understands that. On the session's
     * loop. Specification: Advanced Profile, "Subscription Revocation".
     *
     * @param reason what it is told, or null
     * @return whether the session held it
     */
    public boolean revoke(RouterSession session, long subscription, @Nullable String reason) {
        Subscriber subscriber = session.subscriptions().remove(subscription);
        if (subscriber == null) {
            return false;
        }
        leave(subscriber);
        if (session.can(ClientRole.SUBSCRIBER, Feature.SUBSCRIPTION_REVOCATION)) {
            Dict details = Dict.of("subscription", subscription);
            session.send(
                    new Unsubscribed(0, reason == null ? details : details.with("reason", reason)));
        }
        return true;
    }

    /** Ends a session's part in a subscription that it has already forgotten. */
    public void leave(Subscriber subscriber) {
        Subscription subscription = subscriber.subscription;
        if (subscriber.key != null) {
            share(subscriber, null);
        }
        subscription.leave(subscriber);
        subscriptions.change(
                subscription.match(),
                subscription.topic(),
                (entry, ids) -> {
                    Realm realm = subscriber.session.home();
                    if (subscription.addHolders(-1) == 0) {
                        realm.neighbours().changed(realm, subscription, -1);
                    }
                    MetaEvents.unsubscribed(
                            subscriber.session, subscription, subscription.isEmpty());
                    return kept(subscription, ids);
                });
    }

    public void publish(RouterSession session, Publish message) {
        PublishOptions options = PublishOptions.of(message.options());
        Passthru.check(session, ClientRole.PUBLISHER, options.custom(), message.payload());
        var request =
                options.acknowledge()
                        ? Request.of(session, message)
                        : Request.silent(session, message);
        if (!mayPublish(session, request, message.topic(), options)) {
            return;
        }
        Dict details = details(session, message.topic(), options);
        var publication =
                new Publication(
                        Ids.random(),
                        session,
                        options.excludesMe()
                                ? options.audience().without(session.id())
                                : options.audience(),
                        message.topic(),
                        details,
                        message.payload());
        publication.resource = options.resource();
        publication.isRetained = options.retain();
        long time = options.retain() ? Moment.now() : 0;
        if (options.retain()) {
            retain(session.home(), session.counters(), message, options, time, publication);
        }
        CompletableFuture<Void> remembered =
                history.isEmpty() ? History.NOTHING : remember(publication, message);
        subscriptions.forEachMatch(message.topic(), publication);
        if (options.retain()) {
            publication.addElsewhere(session.home().neighbours().outposts(session.home()));
        }
        if (publication.isWantedElsewhere()) {
            publication.forward(session, options.forwarded(message.options(), details, time));
        }
        var published = new Published(message.request(), publication.id);
        CompletableFuture<Void> kept =
                keepers.isEmpty()
                        ? remembered
                        : Keepers.both(
                                remembered, keepers.keep(publication, session, message.topic()));
        if (options.acknowledge()) {
            acknowledge(session, request, published, kept);
        }
    }

    /** Like what is retained, before it is dispatched. */
    private CompletableFuture<Void> remember(Publication publication, Publish message) {
        PastEvent event = publication.past(Moment.now(), RetainedSize.of(message));
        return event == null
                ? History.NOTHING
                : history.add(event, publication.publisher().state().codecs());
    }

    /** Whether the session may publish that, as it is now; else the request is refused. */
    public boolean accepts(RouterSession session, Request request, Publish message) {
        PublishOptions options = PublishOptions.of(message.options());
        Passthru.check(session, ClientRole.PUBLISHER, options.custom(), message.payload());
        return mayPublish(session, request, message.topic(), options);
    }

    private static boolean mayPublish(
            RouterSession session, Request request, Uri topic, PublishOptions options) {
        return request.isValid(topic)
                && request.isUnreserved(topic)
                && request.isAllowed(Action.PUBLISH, topic)
                && (!options.disclosesMe() || mayDisclose(session, topic, request));
    }

    /** Whoever asks for an acknowledgement gets it once the event is safe. */
    private static void acknowledge(
            RouterSession session,
            Request request,
            Published published,
            CompletableFuture<Void> kept) {
        if (kept.isDone() && !kept.isCompletedExceptionally()) {
            session.send(published);
            return;
        }
        kept.whenComplete(
                (done, failure) ->
                        session.state()
                                .loop()
                                .execute(() -> answer(session, request, published, failure)));
    }

    private static void answer(
            RouterSession session,
            Request request,
            Published published,
            @Nullable Throwable failure) {
        if (failure == null) {
            session.send(published);
        } else {
            request.refuse(
                    WampError.UNAVAILABLE, "the event went to subscribers, but could not be kept");
        }
    }

    /**
     * Lets a session keep what is published here under a topic or pattern, until {@link #release}.
     * On the session's loop.
     *
     * @return null if it was refused, which the session was told
     */
    public @Nullable Keeper keep(RouterSession session, Subscribe message, EventKeeper handler) {
        MatchPolicy match = MatchPolicy.of(message.options());
        var request = Request.of(session, message);
        if (!request.isValid(message.topic(), match)
                || !request.isAllowed(Action.SUBSCRIBE, message.topic(), match)
                || !hasRoom(request, keepers.accepts(match, message.topic()))) {
            return null;
        }
        var keeper = new Keeper(event -> event.isFor(session), match, message.topic(), handler);
        keepers.add(keeper);
        return keeper;
    }

    /**
     * Passes matching events to the handler until {@link #release}. Thread-safe.
     *
     * @return null if the limit on wildcard patterns is reached
     */
    public @Nullable Keeper tap(Identity owner, MatchPolicy match, Uri topic, EventKeeper handler) {
        if (!keepers.accepts(match, topic)) {
            return null;
        }
        var keeper = new Keeper(event -> event.isFor(owner), match, topic, handler);
        keepers.add(keeper);
        return keeper;
    }

    public void release(Keeper keeper) {
        keepers.remove(keeper);
    }

    private static boolean mayDisclose(RouterSession session, Uri topic, Request request) {
        return session.home().publisherDisclosure() == Disclosure.NEVER
                ? request.refuse(
                        WampError.DISCLOSE_ME_DISALLOWED,
                        "option 'disclose_me' is true, this realm never discloses publishers")
                : request.isAllowed(
                        Action.DISCLOSE_PUBLISHER,
                        topic,
                        MatchPolicy.EXACT,
                        WampError.DISCLOSE_ME_DISALLOWED);
    }

    /** What all subscribers are told. */
    private static Dict details(RouterSession session, Uri topic, PublishOptions options) {
        boolean isDisclosed =
                options.disclosesMe() || session.home().publisherDisclosure() == Disclosure.ALWAYS;
        int trust = session.trustLevel(topic, Feature.PUBLICATION_TRUSTLEVELS);
        if (!isDisclosed && trust < 0) {
            return options.custom();
        }
        var details = new LinkedHashMap<String, Object>(options.custom().asMap());
        if (isDisclosed) {
            details.put("publisher", session.id());
            details.put("publisher_authid", session.identity().authid());
            details.put("publisher_authrole", session.identity().authrole());
        }
        if (trust >= 0) {
            details.put("trustlevel", (long) trust);
        }
        return Dict.of(details);
    }

    /** Before it is dispatched, so that who subscribes at the same time gets it in either way. */
    private void retain(
            Realm realm,
            Counters counters,
            Publish message,
            PublishOptions options,
            long published,
            Publication publication) {
        if (!realm.offers(Feature.EVENT_RETENTION)) {
            retained.forget(message.topic()); // it is out of date
            return;
        }
        retained.dropExpired(publication.publisher().state().loop().nanoTime());
        var event = publication.retained(published, options.lifetime(), RetainedSize.of(message));
        if (!retained.retain(event, realm.retention())) {
            counters.retentionsRefused.increment();
        }
    }

    /**
     * An event that was published on another node, whose id is that of the request. On the
     * channel's loop.
     *
     * @param realm whose broker this is
     * @param isQueued whether it comes after all that was published before, by whomever
     */
    public void receive(
            Realm realm, Counters counters, Sender publisher, Publish message, boolean isQueued) {
        PublishOptions options = PublishOptions.of(message.options());
        var publication =
                new Publication(
                        message.request(),
                        publisher,
                        options.audience(),
                        message.topic(),
                        message.options().dict(PublishOptions.DETAILS),
                        message.payload());
        publication.isQueued = isQueued;
        publication.resource = options.resource();
        if (options.retain()) {
            long published = message.options().integer(PublishOptions.PUBLISHED, 0);
            retain(realm, counters, message, options, published, publication);
        }
        if (!message.options().bool(PublishOptions.IS_PAST, false)) {
            subscriptions.forEachMatch(message.topic(), publication);
        }
    }

    /** The realm retains no events any more. Any thread. */
    public void forgetRetained() {
        retained.topics().forEachRemaining(retained::forget);
    }

    /** The topics of which something is retained, as they come and go. Any thread. */
    public Iterator<Uri> retainedTopics() {
        return retained.topics();
    }

    /**
     * What is retained of a topic, for another node. Any thread.
     *
     * @param now by the clock of the loops
     */
    public List<Publish> retained(Uri topic, long now) {
        return retained.all(topic).stream()
                .filter(event -> !event.isExpired(now))
                .map(event -> event.message(now))
                .toList();
    }

    /** Takes over what another node says that it has, if there is room for it. Any thread. */
    public boolean learn(Outpost outpost, Presence heard) {
        boolean hasRoom = subscriptions.accepts(heard.match(), heard.uri());
        if (hasRoom) {
            subscriptions.change(
                    heard.match(), heard.uri(), (entry, ids) -> learn(outpost, heard, entry, ids));
        }
        return hasRoom;
    }

    private static @Nullable Subscription learn(
            Outpost outpost,
            Presence heard,
            @Nullable Subscription entry,
            Registry<Subscription>.IdSource ids) {
        if (entry == null && heard.count() == 0) {
            return null;
        }
        Subscription subscription =
                entry == null
                        ? ids.make(id -> new Subscription(id, heard.match(), heard.uri()))
                        : entry;
        subscription.learn(outpost, heard);
        return kept(subscription, ids);
    }

    /** Another node has gone: it has nothing of this any more. Any thread. */
    public void forget(Outpost outpost, Subscription subscription) {
        if (subscription.isOn(outpost)) {
            learn(
                    outpost,
                    Presence.ofSubscription(
                            subscription.match(), subscription.topic(), false, List.of()));
        }
    }

    /**
     * Publishes an event of the router itself about what a session did. On that session's loop.
     * Everybody gets such events in the order in which they were published, whichever sessions they
     * are about.
     *
     * @param payload made only if somebody is subscribed
     */
    public void publishMeta(RouterSession session, Uri topic, Supplier<Payload> payload) {
        if (subscriptions.best(topic) == null && keepers.isEmpty()) {
            return; // what is remembered has a subscription
        }
        var publication =
                new Publication(
                        Ids.random(),
                        session,
                        Audience.EVERYBODY,
                        topic,
                        Dict.EMPTY,
                        payload.get());
        publication.isQueued = true;
        if (!history.isEmpty()) {
            remember(publication, new Publish(1, Dict.EMPTY, topic, publication.kept()));
        }
        subscriptions.forEachMatch(topic, publication);
        publication.forward(session, Dict.EMPTY);
        if (!keepers.isEmpty()) {
            keepers.keep(publication, session, topic);
        }
    }
}
