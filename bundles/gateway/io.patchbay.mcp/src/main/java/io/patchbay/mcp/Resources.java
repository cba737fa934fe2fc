package io.patchbay.mcp;

import io.modelcontextprotocol.spec.McpError;
import io.modelcontextprotocol.spec.McpSchema.ErrorCodes;
import io.patchbay.api.contract.Contract;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.mcp.Offers.OfferedResource;
import io.patchbay.mcp.Offers.Topic;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import reactor.core.publisher.Mono;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The handlers of {@code resources/*} for one session. The content of a resource is the latest
 * event that the session's subscription has received, or else the retained event of its topic.
 * Confined to the session's loop.
 */
final class Resources {
    private static final int MAX_SUBSCRIPTIONS = 100;
    private static final Dict WITH_RETAINED = Dict.of("get_retained", true);
    private static final Mono<Map<String, Object>> EMPTY_RESULT = Mono.just(Map.of());

    /** The estimated heap size of a subscription and its pending notification, without the URI. */
    private static final int SUBSCRIPTION_BYTES = 512;

    private static final Duration RENEWAL_RETRY_DELAY = Duration.ofSeconds(1);

    private final EndpointContext context;
    private final Notifications notifications;
    private final EventLoopExecutor loop;
    private final Runnable logOut;
    private final Map<Uri, Subscription> subscriptions = new HashMap<>();
    private @Nullable LocalSession wamp;

    /**
     * @param logOut leaves the realm, which is the last resort for ending a WAMP subscription
     */
    Resources(
            EndpointContext context,
            Notifications notifications,
            EventLoopExecutor loop,
            Runnable logOut) {
        this.context = context;
        this.notifications = notifications;
        this.loop = loop;
        this.logOut = logOut;
    }

    boolean hasSubscriptions() {
        return !subscriptions.isEmpty();
    }

    Mono<Map<String, Object>> list(McpRequest request) {
        return request.page(
                "resources", context.offers().resources(), found -> isAllowed(request, found));
    }

    /** Lists a template if the client may read all its topics, or those with its own name. */
    Mono<Map<String, Object>> listTemplates(McpRequest request) {
        return request.page(
                "resourceTemplates",
                context.offers().templates(),
                template ->
                        isAllowed(request, template)
                                .flatMap(
                                        all ->
                                                all
                                                        ? Mono.just(true)
                                                        : isOwnAllowed(request, template)));
    }

    private static Mono<Boolean> isAllowed(McpRequest request, OfferedResource resource) {
        Contract contract = resource.contract();
        return request.isAllowed(Action.SUBSCRIBE, contract.uri(), contract.match());
    }

    private static Mono<Boolean> isOwnAllowed(McpRequest request, OfferedResource template) {
        String authid = Uri.toComponent(request.wamp().identity().authid());
        return template.contract().match() == MatchPolicy.PREFIX
                ? request.isAllowed(
                        Action.SUBSCRIBE,
                        template.uri().topicWith(authid + "."),
                        MatchPolicy.PREFIX)
                : request.isAllowed(
                        Action.SUBSCRIBE, template.uri().topicWith(authid), MatchPolicy.EXACT);
    }

    Mono<Map<String, Object>> read(McpRequest request) {
        String uri = McpJson.requireString(request.params(), "uri");
        Topic topic = findTopic(request, uri);
        Subscription subscription = subscriptions.get(topic.uri());
        if (subscription != null) {
            chargeRequest(request);
        }
        Mono<Payload> event =
                subscription == null
                        ? McpRequest.await(fetchRetained(request.wamp(), topic.uri()))
                                .flatMap(Mono::justOrEmpty)
                        : requireAllowed(request, topic, uri)
                                .flatMap(allowed -> subscription.read());
        return event.flatMap(
                        payload ->
                                request.decode(
                                        payload,
                                        (values, budget) ->
                                                List.of(
                                                        contents(
                                                                uri,
                                                                topic.resource(),
                                                                values,
                                                                budget))))
                .defaultIfEmpty(List.of())
                .map(contents -> Map.<String, Object>of("contents", contents))
                .onErrorMap(failure -> translate(failure, uri));
    }

    private static Mono<Boolean> requireAllowed(McpRequest request, Topic topic, String uri) {
        return request.isAllowed(Action.SUBSCRIBE, topic.uri(), MatchPolicy.EXACT)
                .filter(allowed -> allowed)
                .switchIfEmpty(Mono.error(() -> notFound(uri)));
    }

    /** The broker sends a retained event, if there is one, before it confirms the UNSUBSCRIBE. */
    private CompletionStage<Optional<Payload>> fetchRetained(LocalSession session, Uri topic) {
        var latest = new AtomicReference<@Nullable Payload>();
        return session.subscribe(
                        topic, WITH_RETAINED, (id, details, payload) -> latest.set(payload))
                .thenCompose(handle -> release(session, handle))
                .thenApply(released -> Optional.ofNullable(latest.get()));
    }

    /** Never fails. A rate limit can refuse the UNSUBSCRIBE, which must not leak the handler. */
    private CompletionStage<Boolean> release(LocalSession session, LocalSession.Handle handle) {
        return handle.release()
                .handle(
                        (released, failure) -> {
                            if (failure != null && session.equals(wamp)) {
                                logOut.run();
                            }
                            return true;
                        });
    }

    private Map<String, Object> contents(
            String uri, OfferedResource resource, DecodedPayload event, DecodeBudget budget) {
        String type = resource.mimeType();
        Object first = event.args().isEmpty() ? null : event.args().getFirst();
        if (type != null && first instanceof byte[] binary) {
            return Map.of("uri", uri, "mimeType", type, "blob", binary);
        }
        if (type != null && first instanceof String text) {
            return Map.of("uri", uri, "mimeType", type, "text", text);
        }
        String json = McpJson.payloadText(context.offers().arguments().toObject(event), budget);
        return Map.of("uri", uri, "mimeType", McpJson.MEDIA_TYPE, "text", json);
    }

    Mono<Map<String, Object>> subscribe(McpRequest request) {
        String uri = McpJson.requireString(request.params(), "uri");
        Topic topic = findTopic(request, uri);
        if (!request.wamp().equals(wamp)) {
            throw internalError("the token was replaced during the request");
        }
        Subscription subscription = subscriptions.get(topic.uri());
        if (subscription == null) {
            if (subscriptions.size() >= MAX_SUBSCRIPTIONS) {
                throw internalError("the session has too many subscriptions");
            }
            subscription = new Subscription(topic.uri(), uri);
            subscriptions.put(topic.uri(), subscription);
            subscription.start(request.wamp());
        } else if (subscription.uri.equals(uri)) {
            chargeRequest(request);
        } else {
            throw McpJson.invalidParams(
                    "the resource is already subscribed as " + subscription.uri);
        }
        return McpRequest.await(subscription.handle)
                .then(EMPTY_RESULT)
                .onErrorMap(failure -> translate(failure, uri));
    }

    /** Does not consult the catalog, which may no longer have the topic. */
    Mono<Map<String, Object>> unsubscribe(McpRequest request) {
        String uri = McpJson.requireString(request.params(), "uri");
        subscriptions.values().stream()
                .filter(subscription -> subscription.uri.equals(uri))
                .findFirst()
                .ifPresent(Subscription::remove);
        return EMPTY_RESULT;
    }

    /**
     * Subscribes again in a new WAMP session. Events may have been missed, so all are updated. One
     * that the new token does not allow ends.
     */
    void attach(LocalSession session) {
        wamp = session;
        List.copyOf(subscriptions.values()).forEach(subscription -> subscription.renew(session));
    }

    /** Stops using the WAMP session, which ends its subscriptions when it closes. */
    void detach() {
        for (Subscription subscription : subscriptions.values()) {
            subscription.charge(0);
            subscription.setUncharged(subscription.ownBytes());
            subscription.latest = null;
        }
        wamp = null;
    }

    /** Discards the subscriptions, because the session has ended. */
    void clear() {
        List.copyOf(subscriptions.values()).forEach(Subscription::forget);
    }

    /** An unknown topic is charged too, so that it looks like a forbidden one. */
    private Topic findTopic(McpRequest request, String uri) {
        Optional<Topic> topic = context.offers().findTopic(uri);
        if (topic.isEmpty()) {
            chargeRequest(request);
        }
        return topic.orElseThrow(() -> notFound(uri));
    }

    /** Charges the rate quotas for a request that does not reach the broker. */
    private static void chargeRequest(McpRequest request) {
        try {
            request.wamp().chargeRequest();
        } catch (WampException e) {
            throw internalError(e.error().toString());
        }
    }

    private static McpError notFound(String uri) {
        return McpError.RESOURCE_NOT_FOUND.apply(uri);
    }

    private static McpError internalError(String message) {
        return McpError.builder(ErrorCodes.INTERNAL_ERROR).message(message).build();
    }

    /** A topic that the client may not read looks like one that does not exist. */
    private static Throwable translate(Throwable failure, String uri) {
        return switch (failure) {
            case WampException e when e.error().equals(WampError.NOT_AUTHORIZED) -> notFound(uri);
            case WampException e -> internalError(e.error().toString());
            case DecodeLimitException e when e.isTemporary() ->
                    internalError(WampError.UNAVAILABLE.toString());
            case DecodeLimitException e -> internalError("the event is too large");
            default -> failure;
        };
    }

    /** A subscription of the client, which outlives the WAMP sessions of its tokens. */
    private final class Subscription {
        private final Uri topic;
        private final String uri;
        private CompletionStage<LocalSession.Handle> handle = new CompletableFuture<>();
        private @Nullable Payload latest;
        private boolean isLatestDropped;
        private long chargedBytes;
        private long unchargedBytes;

        Subscription(Uri topic, String uri) {
            this.topic = topic;
            this.uri = uri;
        }

        private void attach(LocalSession session) {
            isLatestDropped = false;
            handle =
                    charge(ownBytes())
                            ? session.subscribe(topic, WITH_RETAINED, new Handler(session))
                            : CompletableFuture.failedStage(
                                    new WampException(WampError.UNAVAILABLE, Payload.EMPTY));
        }

        void start(LocalSession session) {
            attach(session);
            handle.whenComplete(
                    (subscribed, failure) -> {
                        if (failure != null && isCurrent(session)) {
                            remove();
                        }
                    });
        }

        void renew(LocalSession session) {
            if (isCurrent(session)) {
                attach(session);
                handle.whenComplete((subscribed, failure) -> onRenewed(session, failure));
            }
        }

        /** No request reports a failure to the client, so a temporary one is retried. */
        private void onRenewed(LocalSession session, @Nullable Throwable failure) {
            if (!isCurrent(session)) {
                return;
            }
            switch (WampException.unwrap(failure)) {
                case null -> notifications.updated(uri);
                case WampException e when e.error().equals(WampError.NOT_AUTHORIZED) -> revoke();
                default -> loop.schedule(() -> renew(session), RENEWAL_RETRY_DELAY);
            }
        }

        /** MCP has no message for this, so a last update makes the client read the error. */
        private void revoke() {
            forget();
            notifications.updatedOnce(uri);
        }

        /** Ignores a WAMP session that has been replaced. */
        private final class Handler implements LocalSession.EventHandler {
            private final LocalSession session;

            Handler(LocalSession session) {
                this.session = session;
            }

            @Override
            public void onEvent(long publication, Dict details, Payload payload) {
                if (isCurrent(session)) {
                    update(details, payload);
                }
            }

            @Override
            public void onRevoked() {
                if (isCurrent(session)) {
                    revoke();
                }
            }
        }

        private long ownBytes() {
            return SUBSCRIPTION_BYTES + 4L * uri.length();
        }

        private boolean isCurrent(LocalSession session) {
            return session.equals(wamp) && equals(subscriptions.get(topic));
        }

        private void update(Dict details, Payload payload) {
            isLatestDropped = !charge(ownBytes() + payload.heapSize());
            latest = isLatestDropped ? null : payload;
            if (isLatestDropped) {
                context.metrics().dropped.increment();
            }
            if (!details.bool("retained", false)) {
                notifications.updated(uri);
            }
        }

        /** Continues in a later task of the loop, by when any retained event has arrived. */
        Mono<Payload> read() {
            return McpRequest.await(handle.thenApplyAsync(subscribed -> true, loop))
                    .flatMap(
                            subscribed ->
                                    isLatestDropped
                                            ? Mono.error(internalError("no memory for the event"))
                                            : Mono.justOrEmpty(latest));
        }

        /** Changes the memory that is charged for this subscription, unless that is refused. */
        private boolean charge(long bytes) {
            if (wamp == null) {
                return false;
            }
            if (bytes < chargedBytes) {
                wamp.releaseMemory(chargedBytes - bytes);
            } else if (!wamp.reserveMemory(bytes - chargedBytes)) {
                return false;
            }
            chargedBytes = bytes;
            setUncharged(0);
            return true;
        }

        private void setUncharged(long bytes) {
            if (bytes != unchargedBytes) {
                context.sessions().addUncharged(bytes - unchargedBytes);
                unchargedBytes = bytes;
            }
        }

        private void forget() {
            subscriptions.remove(topic);
            notifications.forget(uri);
            setUncharged(0);
            charge(0);
            latest = null;
        }

        void remove() {
            forget();
            LocalSession session = wamp;
            if (session != null) {
                handle.thenAccept(subscribed -> release(session, subscribed));
            }
        }
    }
}
