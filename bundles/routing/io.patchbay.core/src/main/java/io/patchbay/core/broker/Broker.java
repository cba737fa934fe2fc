package io.patchbay.core.broker;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.WampException;
import io.patchbay.core.registry.MatchCandidates;
import io.patchbay.core.registry.UriPattern;
import io.patchbay.core.registry.UriRegistry;
import io.patchbay.core.remote.RealmPeers;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.remote.RouteRegistry;
import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.core.runtime.HandOffMemory;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.EncodedEvent;
import io.patchbay.core.session.Passthru;
import io.patchbay.core.session.RealmPolicy;
import io.patchbay.core.session.RequestSpans;
import io.patchbay.core.session.RequestTrace;
import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.realm.DisclosurePolicy;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.spi.trace.Span;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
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

import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The WAMP broker of one realm. It performs no I/O and owns no thread: each method runs on the
 * event loop of the session passed to it.
 *
 * <p>Specification: Basic Profile, "Publish and Subscribe"; Advanced Profile, "Advanced PubSub".
 */
public final class Broker {
    private static final int MAX_SHARD_KEY_LENGTH = 255;
    private static final int SHARD_KEY_BYTES = 256;

    private static final String NOT_STORED =
            "the event was dispatched to subscribers but could not be stored in the event history"
                    + " or a bridge queue; publishing it again may cause duplicates";

    private static final CompletableFuture<Void> REFUSED =
            CompletableFuture.failedFuture(new IllegalStateException("the event was refused"));

    private final RouteRegistry<Subscription> subscriptions;
    private final RetainedEvents retained;
    private final RetainedPrecedence precedence;
    private final MissedEvents missedEvents;
    private final PublishTapRegistry taps;
    private final EventHistory history;

    private final RealmPolicy policy;
    private final RealmPeers peers;
    private final SubscriptionListener listener;

    /**
     * @param eventLogs the storage of the event history
     */
    public Broker(
            RealmPolicy policy,
            EventLogBinding eventLogs,
            RealmPeers peers,
            SubscriptionListener listener) {
        Uri realm = policy.uri();
        this.policy = policy;
        this.peers = peers;
        this.listener = listener;
        this.subscriptions = new RouteRegistry<>(realm);
        this.retained = new RetainedEvents(policy.memory().openStorage("the retained events"));
        this.precedence = new RetainedPrecedence(retained);
        this.missedEvents = new MissedEvents();
        this.taps = new PublishTapRegistry(realm);
        this.history = new EventHistory(policy, eventLogs);
    }

    /** Stops charging the data that belongs to no session, because the realm is closing. */
    public void releaseMemory() {
        retained.releaseMemory();
        missedEvents.releaseMemory();
        history.releaseMemory();
    }

    public UriRegistry<Subscription> registry() {
        return subscriptions;
    }

    public int subscriptionCount() {
        return subscriptions.size();
    }

    public MissedEvents missedEvents() {
        return missedEvents;
    }

    public PublishTapRegistry taps() {
        return taps;
    }

    public EventHistory history() {
        return history;
    }

    /**
     * Replaces the event history rules. Each rule keeps a subscription alive even without
     * subscribers, so that clients can look up its ID.
     */
    public void setHistoryRules(List<HistoryRule> rules) {
        List<LogId> previous = history.logs();
        // Before the logs open, because a meta event without a subscription is not recorded.
        rules.forEach(rule -> updateHistory(rule.match(), rule.uri(), true));
        history.setRules(rules);
        List<LogId> current = history.logs();
        previous.forEach(log -> updateHistory(log.match(), log.uri(), current.contains(log)));
    }

    private void updateHistory(MatchPolicy match, Uri uri, boolean enabled) {
        subscriptions.update(
                match,
                uri,
                enabled ? id -> new Subscription(id, match, uri) : null,
                subscription -> subscription.setHistoryEnabled(enabled));
    }

    public int retainedCount() {
        return retained.count();
    }

    public long retainedBytes() {
        return retained.bytes();
    }

    public void subscribe(BrokerSession state, Subscribe message) {
        RouterSession session = state.session();
        MatchPolicy match = MatchPolicy.of(message.options());
        Uri topic = message.topic();
        var validator = RequestValidator.of(session, message);
        if (!validator.validateOrReject(topic, match)
                || !validator.authorizeOrReject(Action.SUBSCRIBE, topic, match)) {
            return;
        }
        boolean getsRetained = message.options().bool("get_retained", false);
        boolean isRelay = message.options().bool(RelayOptions.REQUEST, false);
        String key = shardKey(message.options());
        Subscription subscription = subscriptions.find(match, topic);
        Subscriber existing =
                subscription == null ? null : state.subscriptions().get(subscription.id());
        int count = state.subscriptions().size();
        if (existing == null && count >= session.limits().maxSubscriptions()) {
            validator.reject(
                    WampError.UNAVAILABLE,
                    "subscription limit reached: this session has " + count + " subscriptions");
            return;
        }
        if (!subscriptions.accepts(match, topic)) {
            validator.reject(WampError.UNAVAILABLE, UriRegistry.PATTERN_LIMIT_MESSAGE);
            return;
        }
        if (key != null && !acceptsShardKey(key, UriPattern.of(match, topic), subscription)) {
            validator.reject(
                    WampError.UNAVAILABLE,
                    "subscription '%s' has reached the limit of %s shard keys"
                            .formatted(topic, SubscriptionShardKeys.MAX_KEYS));
            return;
        }
        long bytes = sizeOf(topic, key) - (existing == null ? 0 : sizeOf(topic, existing.shardKey));
        if (!session.tryChargeState(bytes)) {
            validator.reject(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
            return;
        }
        if (existing == null
                && !validator.checkQuotaOrReject(session.quota().acquireSubscription())) {
            session.memory().release(bytes);
            return;
        }
        session.queue().catchUp();
        Subscriber subscriber = existing == null ? join(state, topic, match) : existing;
        subscriber.isRelay = isRelay;
        RetainedEventReplay replay = null;
        if (getsRetained && policy.isEnabled(Feature.EVENT_RETENTION)) {
            replay = new RetainedEventReplay(retained, subscriber);
            subscriber.firstEpoch = existing == null ? replay.epoch : subscriber.firstEpoch;
        }
        if (!Objects.equals(subscriber.shardKey, key)) {
            setShardKey(subscriber, key);
        }
        session.send(new Subscribed(message.request(), subscriber.subscription.id()));
        validator.trace().step(TraceStep.Kind.ANSWERED, "subscribed");
        if (replay != null) {
            replay.start();
        }
    }

    private boolean acceptsShardKey(
            String key, UriPattern pattern, @Nullable Subscription subscription) {
        List<String> localKeys = subscription == null ? List.of() : subscription.localShardKeys();
        return SubscriptionShardKeys.accepts(key, pattern, localKeys, peers);
    }

    private static long sizeOf(Uri topic, @Nullable String shardKey) {
        return RouteRegistry.sizeOf(topic)
                + (shardKey == null ? 0 : SHARD_KEY_BYTES + 2L * shardKey.length());
    }

    private static @Nullable String shardKey(Dict options) {
        String key = options.string("nkey");
        if (key != null && key.length() > MAX_SHARD_KEY_LENGTH) {
            throw new InvalidOptionException(
                    "nkey", key, "up to " + MAX_SHARD_KEY_LENGTH + " characters");
        }
        return key;
    }

    /** Sets the subscriber's shard key. With a {@code null} key it receives all events. */
    private void setShardKey(Subscriber subscriber, @Nullable String key) {
        Subscription subscription = subscriber.subscription;
        subscriptions.update(
                subscription,
                () -> {
                    boolean keyRemoved =
                            subscription.adjustShardCount(subscriber.shardKey, -1, peers);
                    boolean keyAdded = subscription.adjustShardCount(key, 1, peers);
                    if (keyRemoved || keyAdded) {
                        peers.onRouteChanged(subscription, 0);
                    }
                });
        subscriber.shardKey = key;
    }

    private Subscriber join(BrokerSession state, Uri topic, MatchPolicy match) {
        RouterSession session = state.session();
        Subscription subscription =
                subscriptions.update(
                        match,
                        topic,
                        id -> new Subscription(id, match, topic),
                        entry -> {
                            boolean isNew = entry.isEmpty() && !hasRemoteSubscribers(entry);
                            if (entry.adjustSubscriberCount(1) == 1) {
                                peers.onRouteChanged(entry, 1);
                            }
                            listener.subscribed(session, entry, isNew);
                        });
        var subscriber = new Subscriber(state, Objects.requireNonNull(subscription));
        subscription.join(subscriber);
        state.subscriptions().put(subscription.id(), subscriber);
        return subscriber;
    }

    public void unsubscribe(BrokerSession state, Unsubscribe message) {
        RouterSession session = state.session();
        Subscriber subscriber = state.subscriptions().get(message.subscription());
        if (subscriber == null) {
            RequestValidator.of(session, message)
                    .reject(
                            WampError.NO_SUCH_SUBSCRIPTION,
                            "this session has no subscription " + message.subscription());
        } else {
            session.queue().catchUp();
            state.subscriptions().remove(message.subscription());
            remove(subscriber);
            session.send(new Unsubscribed(message.request(), Dict.EMPTY));
        }
    }

    /**
     * Revokes a session's subscription and notifies the client if it supports revocation. Runs on
     * the session's event loop.
     *
     * <p>Specification: Advanced Profile, "Subscription Revocation".
     *
     * @param reason the reason sent to the client, or {@code null}
     * @return whether the session was subscribed
     */
    public boolean revoke(BrokerSession state, long subscription, @Nullable String reason) {
        RouterSession session = state.session();
        session.queue().catchUp();
        Subscriber subscriber = state.subscriptions().remove(subscription);
        if (subscriber == null) {
            return false;
        }
        remove(subscriber);
        if (session.supports(ClientRole.SUBSCRIBER, Feature.SUBSCRIPTION_REVOCATION)) {
            Dict details = Dict.of("subscription", subscription);
            session.send(
                    new Unsubscribed(0, reason == null ? details : details.with("reason", reason)));
        }
        return true;
    }

    /**
     * Removes a subscriber from its subscription. It must already have been removed from its
     * session.
     */
    private void remove(Subscriber subscriber) {
        subscriber.isRemoved = true;
        subscriber.session.quota().releaseSubscription();
        Subscription subscription = subscriber.subscription;
        subscriber.session.memory().release(sizeOf(subscription.uri(), subscriber.shardKey));
        if (subscriber.shardKey != null) {
            setShardKey(subscriber, null);
        }
        subscription.leave(subscriber);
        subscriptions.update(
                subscription,
                () -> {
                    if (subscription.adjustSubscriberCount(-1) == 0) {
                        peers.onRouteChanged(subscription, -1);
                    }
                    boolean isLast = subscription.isEmpty() && !hasRemoteSubscribers(subscription);
                    listener.unsubscribed(subscriber.session, subscription, isLast);
                });
    }

    /** Removes the subscriptions of a session that has ended. */
    public void leave(BrokerSession state) {
        state.session().releaseAll(state.subscriptions(), this::remove);
    }

    /**
     * Publishes even while this node is leaving, because no other node would.
     *
     * @return a future that completes when the history and the taps have stored the event, and
     *     fails if this node lacks the means for that
     */
    public CompletableFuture<Void> publishTestament(RouterSession session, Publish testament) {
        return publish(session, testament, false);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the publisher is told if it has asked
    public void publish(RouterSession session, Publish received) {
        publish(session, received, session.context().isHandingOver());
    }

    private CompletableFuture<Void> publish(
            RouterSession session, Publish received, boolean isHandingOver) {
        boolean isSilent = !PublishOptions.isAcknowledged(received.options());
        var validator =
                new RequestValidator(
                        session, Message.PUBLISH, received.request(), received.topic(), isSilent);
        PublishOptions options = authorizeAndParse(validator, received);
        if (options == null) {
            return EventHistory.COMPLETED;
        }
        // The router's own events are rare, and have no publisher that could use another node.
        if (isHandingOver && !received.topic().toString().startsWith("bondy.")) {
            validator.reject(WampError.UNAVAILABLE, "this node is leaving the cluster");
            return REFUSED;
        }
        if (!policy.handOffMemory().admits(received)) {
            validator.reject(WampError.UNAVAILABLE, HandOffMemory.EXHAUSTED);
            return REFUSED;
        }
        Publish message = validator.interceptOrReject(received);
        if (message == null) {
            return EventHistory.COMPLETED;
        }
        policy.counters().publications.increment();
        policy.monitor().onPublished(message.topic(), message.payload().length());
        Span span =
                RequestSpans.start(
                        session, Span.Kind.PRODUCER, "publish", message.topic(), options.custom());
        if (span == null) {
            return dispatch(validator, message, options);
        }
        CompletableFuture<Void> stored =
                dispatch(validator, message, options.withCustom(span.inject(options.custom())));
        span.end(null);
        return stored;
    }

    private CompletableFuture<Void> dispatch(
            RequestValidator validator, Publish message, PublishOptions options) {
        RouterSession session = validator.session();
        Dict details = details(session, message.topic(), options);
        SubscriberFilter filter =
                options.excludesMe() ? options.filter().excluding(session.id()) : options.filter();
        var publication = new Publication(Ids.random(), session, filter, details, message);
        publication.trace = validator.trace().withPublication(publication.id);
        publication.resourceKey = options.resourceKey();
        if (options.retain()
                && session.isTrusted()
                && message.options().bool(PublishOptions.RETAINED_RESTORE, false)) {
            long rank = precedence.ofRestored(message.topic(), session.context().clock());
            retainOnAllNodes(validator, message, options, details, publication, rank);
            return EventHistory.COMPLETED;
        }
        if (options.retain() && message.options().has(RelayOptions.RETAINED_AGE)) {
            copyRetained(validator, message, options, details, publication);
            return EventHistory.COMPLETED;
        }
        try {
            if (options.acknowledge() && !taps.isEmpty()) {
                taps.admit(publication);
            }
        } catch (WampException refused) {
            rejectUnpublished(validator, refused.error(), refused.text());
            return REFUSED;
        }
        CompletableFuture<Void> historyWrite = null;
        switch (history.append(publication, session)) {
            case EventHistory.NoRule none -> {}
            case EventHistory.Accepted accepted -> historyWrite = accepted.stored();
            case EventHistory.Refused refused -> {
                rejectUnpublished(validator, refused.error(), refused.text());
                return REFUSED;
            }
        }
        publication.isRetained = options.retain();
        publication.epoch = retained.epoch();
        long time = 0;
        if (options.retain()) {
            time = precedence.ofPublished(message.topic(), session.context().clock());
            retain(session.counters(), message, options, time, publication);
        }
        publication.fanOut(subscriptions);
        publication.setRemoteRealms(
                options.retain() ? peers.remoteRealms() : interestedPeers(message.topic()));
        if (publication.hasRemoteRealms()) {
            publication.forward(session, options.forwarded(message.options(), details, time));
        }
        missedEvents.onPublished(session, publication);
        CompletableFuture<Void> stored =
                taps.isEmpty() ? historyWrite : taps.dispatch(publication, session, historyWrite);
        publication.traceIfUnmatched("no subscription on any node matches the topic");
        if (options.acknowledge()) {
            acknowledge(validator, new Published(message.request(), publication.id), stored);
        }
        return stored == null ? EventHistory.COMPLETED : stored;
    }

    private static void rejectUnpublished(RequestValidator validator, Uri error, String reason) {
        validator.reject(error, "the event was not published: " + reason);
    }

    /** Retains another router's event with its age, so that it replaces only older events. */
    private void copyRetained(
            RequestValidator validator,
            Publish message,
            PublishOptions options,
            Dict details,
            Publication publication) {
        RouterSession session = validator.session();
        if (!RelayedEvent.isAuthorized(session, message.topic())) {
            validator.reject(
                    WampError.NOT_AUTHORIZED,
                    Action.RELAY.permission() + " on '" + message.topic() + "' is not granted");
            return;
        }
        long age = message.options().integer(RelayOptions.RETAINED_AGE, 0);
        boolean isFiltered = !options.filter().lists().isEmpty();
        long rank =
                precedence.ofCopied(
                        message.topic(), details, age, isFiltered, session.context().clock());
        retainOnAllNodes(validator, message, options, details, publication, rank);
    }

    /**
     * Retains an event on all nodes without dispatching it.
     *
     * @param time the rank from {@link RetainedPrecedence}
     */
    private void retainOnAllNodes(
            RequestValidator validator,
            Publish message,
            PublishOptions options,
            Dict details,
            Publication publication,
            long time) {
        retain(validator.session().counters(), message, options, time, publication);
        publication.setRemoteRealms(peers.remoteRealms());
        Dict forwarded = options.forwarded(message.options(), details, time);
        publication.forward(validator.session(), forwarded.with(PublishOptions.RETAIN_ONLY, true));
        if (options.acknowledge()) {
            validator.session().send(new Published(message.request(), publication.id));
        }
    }

    /**
     * Returns a forwarded event in the form that another node retains without dispatching it, or
     * {@code null} if the event is not retained.
     */
    public static @Nullable Publish toRetainOnly(Publish forwarded) {
        if (!forwarded.options().has(PublishOptions.PUBLISHED)) {
            return null;
        }
        Dict options = forwarded.options().with(PublishOptions.RETAIN_ONLY, true);
        return new Publish(forwarded.request(), options, forwarded.topic(), forwarded.payload());
    }

    /**
     * Returns whether the session may currently publish the message, and rejects the request if
     * not.
     */
    public static boolean validatePublishOrReject(RequestValidator validator, Publish message) {
        return authorizeAndParse(validator, message) != null;
    }

    /**
     * Returns the options, or rejects the request and returns {@code null}. Authorization comes
     * first, so that a session without a grant cannot make the broker process large options.
     */
    private static @Nullable PublishOptions authorizeAndParse(
            RequestValidator validator, Publish message) {
        RouterSession session = validator.session();
        Uri topic = message.topic();
        if (!validator.validateOrReject(topic)
                || !validator.checkUnreservedOrReject(topic)
                || !validator.authorizeOrReject(Action.PUBLISH, topic)) {
            return null;
        }
        PublishOptions options = PublishOptions.of(message.options());
        Passthru.check(session, ClientRole.PUBLISHER, options.custom(), message.payload());
        boolean isAllowed =
                !options.disclosesMe()
                        || validator.authorizeDisclosureOrReject(
                                Action.DISCLOSE_PUBLISHER,
                                topic,
                                session.policy().publisherDisclosure());
        return isAllowed ? options : null;
    }

    /**
     * Sends PUBLISHED once the event history and all taps have stored the event.
     *
     * @param stored {@code null} if none of them has received it
     */
    private static void acknowledge(
            RequestValidator validator,
            Published published,
            @Nullable CompletableFuture<Void> stored) {
        RouterSession session = validator.session();
        // A write that is already done must not overtake the queued responses to earlier ones.
        if (stored == null) {
            session.send(published);
            validator.trace().step(TraceStep.Kind.ANSWERED, "published");
            return;
        }
        Runnable respond =
                () -> {
                    if (stored.isCompletedExceptionally()) {
                        validator.reject(WampError.UNAVAILABLE, NOT_STORED);
                    } else {
                        session.send(published);
                        validator.trace().step(TraceStep.Kind.ANSWERED, "published");
                    }
                };
        session.loopState().executeAfter(session.realm(), stored, respond);
    }

    /** Builds the {@code EVENT.Details} common to all subscribers. */
    private static Dict details(RouterSession session, Uri topic, PublishOptions options) {
        boolean isDisclosed =
                options.disclosesMe()
                        || session.policy().publisherDisclosure() == DisclosurePolicy.ALWAYS
                        || (session.authorization().isDisclosedByAuthorizer(Action.PUBLISH, topic)
                                && session.policy().mayDisclosePublishers());
        if (!isDisclosed) {
            return options.custom();
        }
        var details = new LinkedHashMap<String, Object>(options.custom().asMap());
        details.put("publisher", session.id());
        details.put("publisher_authid", session.identity().authid());
        details.put("publisher_authrole", session.identity().authrole());
        return Dict.of(details);
    }

    /**
     * Retains the event. This precedes dispatch, so that a concurrent subscriber receives either
     * the live or the retained event.
     */
    private void retain(
            RouterCounters counters,
            Publish message,
            PublishOptions options,
            long publishedMicros,
            Publication publication) {
        if (!policy.isEnabled(Feature.EVENT_RETENTION)) {
            retained.remove(message.topic()); // now stale
            return;
        }
        retained.dropExpired(publication.publisher().loop().nanoTime(), policy.retention());
        retained.runInEpoch(
                epoch -> {
                    if (publication.epoch != Publication.NO_EPOCH) {
                        publication.epoch = epoch;
                    }
                    var event = publication.toRetainedEvent(publishedMicros, options, message);
                    if (!retained.retain(event, policy.retention())) {
                        counters.retainedEventsRejected.increment();
                    }
                });
    }

    /**
     * Dispatches an event forwarded by another node. The request ID carries the publication ID.
     * Runs on the channel's event loop.
     *
     * @param isQueued whether to queue the event behind earlier events of all publishers
     */
    public void receive(
            RouterCounters counters, FlowControlled publisher, Publish message, boolean isQueued) {
        PublishOptions options = PublishOptions.of(message.options());
        Dict details = message.options().dict(PublishOptions.DETAILS);
        var publication =
                new Publication(message.request(), publisher, options.filter(), details, message);
        publication.isQueued = isQueued;
        publication.trace = RequestTrace.ofForwarded(policy, message);
        publication.resourceKey = options.resourceKey();
        boolean isDispatched = !message.options().bool(PublishOptions.RETAIN_ONLY, false);
        publication.epoch = isDispatched ? retained.epoch() : Publication.NO_EPOCH;
        if (options.retain()) {
            long publishedMicros = message.options().integer(PublishOptions.PUBLISHED, 0);
            retain(counters, message, options, publishedMicros, publication);
        }
        if (isDispatched) {
            publication.fanOut(subscriptions);
            publication.traceIfUnmatched("no subscription on this node matches the topic");
        }
    }

    /** Delivers an event to the matching subscriptions of one session, on its event loop. */
    public void deliverTo(BrokerSession state, Publish message) {
        RouterSession session = state.session();
        var publication =
                new Publication(
                        message.request(), session, SubscriberFilter.ALL, Dict.EMPTY, message);
        subscriptions.forEachMatch(
                message.topic(),
                subscription -> {
                    if (state.subscriptions().get(subscription.id()) != null) {
                        Dict details = publication.details(subscription.match());
                        var event =
                                new Message.Event(
                                        subscription.id(),
                                        publication.id,
                                        details,
                                        message.payload());
                        session.queue()
                                .deliver(new EncodedEvent(event, null), session, RequestTrace.NONE);
                    }
                });
    }

    /** Removes the retained events of a topic, and returns whether it has had any. Thread-safe. */
    public boolean clearRetained(Uri topic) {
        return retained.clear(topic, policy.retention());
    }

    /** Removes all retained events. Thread-safe. */
    public void clearRetained() {
        retained.topics().forEachRemaining(retained::remove);
    }

    /** Returns a weakly consistent iterator over the topics with retained events. Thread-safe. */
    public Iterator<Uri> retainedTopics() {
        return retained.topics();
    }

    /**
     * Returns a topic's retained events and tombstones as messages for another node. Thread-safe.
     *
     * @param now the event-loop time in nanoseconds
     */
    public List<Publish> retained(Uri topic, long now) {
        return current(topic, now).map(event -> event.toSyncMessage(now)).toList();
    }

    /** Returns a hash of the retained events and tombstones, or 0 if there are none. */
    public long retainedDigest() {
        return retained.digest();
    }

    /** Returns the versions of the messages of {@link #retained}. Thread-safe. */
    public List<RetainedVersion> retainedVersions(Uri topic, long now) {
        return current(topic, now).map(RetainedEvent::version).toList();
    }

    private Stream<RetainedEvent> current(Uri topic, long now) {
        long soon = now + TimeUnit.SECONDS.toNanos(1); // the shortest time to live that can be sent

        return retained.all(topic).stream()
                .map(event -> event.isExpired(soon) ? event.toTombstone() : event);
    }

    /** Returns whether an event or tombstone of another node is worth fetching. Thread-safe. */
    public boolean lacksRetained(RetainedVersion version) {
        return policy.isEnabled(Feature.EVENT_RETENTION) && !retained.covers(version);
    }

    /** Returns the peers that may have a subscription that matches the topic. Thread-safe. */
    public RemoteRealm[] interestedPeers(Uri topic) {
        RemoteRealm[] all = peers.advertisingRealms();
        if (all.length == 0) {
            return all;
        }
        var candidates = new MatchCandidates(topic);
        var interested = new RemoteRealm[all.length];
        int count = 0;
        for (RemoteRealm peer : all) {
            if (peer.routes().subscriptions().mayMatch(candidates)) {
                interested[count++] = peer;
            }
        }
        return count == all.length ? interested : Arrays.copyOf(interested, count);
    }

    /** Returns whether a connected or suspended peer is known to have the same subscription. */
    private boolean hasRemoteSubscribers(Subscription subscription) {
        RemoteRealm[] all = peers.advertisingRealms();
        if (all.length == 0) {
            return false;
        }
        UriPattern pattern = subscription.pattern();
        for (RemoteRealm peer : all) {
            if (!peer.isLost() && peer.routes().subscriptions().contains(pattern)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Publishes a meta event about a session, on that session's event loop. Subscribers receive
     * meta events in publication order, even across sessions.
     *
     * @param payload evaluated only if there is a matching subscription or any tap
     */
    public void publishMeta(RouterSession session, Uri topic, Supplier<Payload> payload) {
        RemoteRealm[] interested = interestedPeers(topic);
        if (subscriptions.bestMatch(topic) == null
                && interested.length == 0
                && taps.isEmpty()
                && !missedEvents.hasOutages()) {
            return; // topics with event history always have a subscription
        }
        var message = new Publish(1, Dict.EMPTY, topic, payload.get());
        var publication =
                new Publication(Ids.random(), session, SubscriberFilter.ALL, Dict.EMPTY, message);
        publication.isQueued = true;
        if (!history.isEmpty()) {
            history.appendOrReportLoss(publication, session);
        }
        publication.fanOut(subscriptions);
        publication.setRemoteRealms(interested);
        publication.forward(session, Dict.EMPTY);
        missedEvents.onPublished(session, publication);
        if (!taps.isEmpty()) {
            taps.dispatch(publication, session, null);
        }
    }
}
