package io.patchbay.itests.autobahn;

import io.crossbar.autobahn.wamp.Session;
import io.crossbar.autobahn.wamp.exceptions.ApplicationError;
import io.crossbar.autobahn.wamp.interfaces.TriConsumer;
import io.crossbar.autobahn.wamp.interfaces.TriFunction;
import io.crossbar.autobahn.wamp.reflectionRoles.WampException;
import io.crossbar.autobahn.wamp.transports.NettyWebSocket;
import io.crossbar.autobahn.wamp.types.CallOptions;
import io.crossbar.autobahn.wamp.types.CallResult;
import io.crossbar.autobahn.wamp.types.EventDetails;
import io.crossbar.autobahn.wamp.types.InvocationDetails;
import io.crossbar.autobahn.wamp.types.InvocationResult;
import io.crossbar.autobahn.wamp.types.PublishOptions;
import io.crossbar.autobahn.wamp.types.RegisterOptions;
import io.crossbar.autobahn.wamp.types.Registration;
import io.crossbar.autobahn.wamp.types.SubscribeOptions;
import io.crossbar.autobahn.wamp.types.Subscription;
import io.crossbar.autobahn.wamp.types.TransportOptions;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** An autobahn-java session with one method per operation of the agent protocol. */
final class ClientSession {
    private static final String REFUSED = "com.example.error.refused";
    private static final int MAX_FRAME_BYTES = 16 << 20;

    private interface Endpoint
            extends TriFunction<
                    List<Object>,
                    Map<String, Object>,
                    InvocationDetails,
                    CompletableFuture<InvocationResult>> {}

    private final ExecutorService callbacks =
            Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
    private final Session session = new Session(callbacks);
    private final Map<Object, Subscription> subscriptions = new ConcurrentHashMap<>();
    private final Map<Object, Registration> registrations = new ConcurrentHashMap<>();
    private final CompletableFuture<Object> left = new CompletableFuture<>();
    private final Consumer<Map<String, Object>> notifications;

    /**
     * Creates an unconnected session.
     *
     * @param notifications receives notifications of events, invocations and the end of the session
     */
    ClientSession(Consumer<Map<String, Object>> notifications) {
        this.notifications = notifications;
    }

    CompletableFuture<?> connect(String url, String serializer, String realm) {
        var joined = new CompletableFuture<Map<String, Object>>();
        var handler = new RaceGuardHandler(session);
        session.addOnConnectListener(s -> handler.join(() -> join(realm, joined)));
        session.addOnLeaveListener(
                (s, details) -> {
                    if (!joined.completeExceptionally(new ApplicationError(details.reason))) {
                        onLeave(details.reason);
                    }
                });
        session.addOnDisconnectListener(
                (s, clean) -> {
                    joined.completeExceptionally(new IllegalStateException("disconnected"));
                    onLeave("");
                });
        var options = new TransportOptions();
        options.setMaxFramePayloadSize(MAX_FRAME_BYTES);
        try {
            new NettyWebSocket(url, List.of("wamp.2." + serializer)).connect(handler, options);
        } catch (Exception e) {
            joined.completeExceptionally(e);
        }
        return joined;
    }

    private void join(String realm, CompletableFuture<Map<String, Object>> joined) {
        session.join(realm)
                .thenAccept(
                        details ->
                                joined.complete(
                                        Map.of(
                                                "session",
                                                details.sessionID,
                                                "realm",
                                                details.realm)));
    }

    private void onLeave(String reason) {
        if (left.complete(null)) {
            notifications.accept(Map.of("news", "left", "reason", reason));
        }
    }

    @SuppressWarnings("unchecked")
    CompletableFuture<?> perform(Map<String, Object> request) {
        var args = (List<Object>) request.get("args");
        var kwargs = (Map<String, Object>) request.get("kwargs");
        var options = (Map<String, Object>) request.getOrDefault("options", Map.of());
        return switch ((String) request.get("op")) {
            case "subscribe" -> subscribe((String) request.get("topic"), options);
            case "unsubscribe" -> unsubscribe(request.get("topic"));
            case "publish" -> publish((String) request.get("topic"), args, kwargs, options);
            case "publish_concurrently" ->
                    publishConcurrently(
                            (String) request.get("topic"),
                            (int) request.get("threads"),
                            (int) request.get("events"));
            case "register" ->
                    register(
                            (String) request.get("procedure"),
                            (String) request.get("behaviour"),
                            options);
            case "unregister" -> unregister(request.get("procedure"));
            case "call" -> call((String) request.get("procedure"), args, kwargs, options);
            case "leave" -> leave();
            default -> throw new IllegalArgumentException("Unknown operation: " + request);
        };
    }

    private CompletableFuture<?> subscribe(String topic, Map<String, Object> options) {
        TriConsumer<List<Object>, Map<String, Object>, EventDetails> onEvent =
                (args, kwargs, details) ->
                        notifications.accept(
                                Map.of(
                                        "news",
                                        "event",
                                        "topic",
                                        topic,
                                        "args",
                                        args == null ? List.of() : args,
                                        "kwargs",
                                        kwargs == null ? Map.of() : kwargs,
                                        "publication",
                                        details.publication,
                                        "details",
                                        Map.of(
                                                "topic",
                                                details.topic,
                                                "retained",
                                                details.retained)));
        var libraryOptions =
                new SubscribeOptions(
                        (String) options.get("match"), true, isSet(options, "get_retained"));
        return session.subscribe(topic, onEvent, libraryOptions)
                .thenAccept(subscription -> subscriptions.put(topic, subscription));
    }

    private CompletableFuture<?> unsubscribe(Object topic) {
        return session.unsubscribe(subscriptions.get(topic));
    }

    private static boolean isSet(Map<String, Object> options, String name) {
        return Boolean.TRUE.equals(options.get(name));
    }

    private CompletableFuture<?> publish(
            String topic,
            List<Object> args,
            Map<String, Object> kwargs,
            Map<String, Object> options) {
        boolean acknowledge = isSet(options, "acknowledge");
        boolean excludeMe = !Boolean.FALSE.equals(options.get("exclude_me"));
        var libraryOptions = new PublishOptions(acknowledge, excludeMe, isSet(options, "retain"));
        var published = session.publish(topic, args, kwargs, libraryOptions);
        return acknowledge
                ? published.thenApply(publication -> publication.publication)
                : CompletableFuture.completedFuture(null);
    }

    /** Publishes from several threads without synchronization, which reorders the request IDs. */
    private CompletableFuture<?> publishConcurrently(String topic, int threads, int events) {
        Runnable task =
                () -> {
                    for (int i = 0; i < events; i++) {
                        publish(topic, List.of(i), Map.of(), Map.of());
                    }
                };
        return CompletableFuture.allOf(
                Stream.generate(() -> CompletableFuture.runAsync(task, Thread.ofPlatform()::start))
                        .limit(threads)
                        .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<?> register(
            String procedure, String behaviour, Map<String, Object> options) {
        Endpoint endpoint =
                switch (behaviour) {
                    case "echo" ->
                            (args, kwargs, details) ->
                                    CompletableFuture.completedFuture(
                                            new InvocationResult(args, kwargs));
                    case "fail" ->
                            (args, kwargs, details) ->
                                    CompletableFuture.failedFuture(
                                            new WampException(REFUSED, null, args, kwargs));
                    case "details" ->
                            (args, kwargs, details) ->
                                    CompletableFuture.completedFuture(
                                            new InvocationResult(List.of(), toMap(details)));
                    case "session" ->
                            (args, kwargs, details) ->
                                    CompletableFuture.completedFuture(
                                            new InvocationResult(session.getID()));
                    default ->
                            (args, kwargs, details) -> {
                                notifications.accept(
                                        Map.of("news", "invoked", "procedure", procedure));
                                return new CompletableFuture<>();
                            };
                };
        var libraryOptions =
                new RegisterOptions((String) options.get("match"), (String) options.get("invoke"));
        return session.register(procedure, endpoint, libraryOptions)
                .thenAccept(registration -> registrations.put(procedure, registration));
    }

    private static Map<String, Object> toMap(InvocationDetails details) {
        var fields = new HashMap<String, Object>();
        fields.put("procedure", details.procedure);
        if (details.callerSessionID >= 0) {
            fields.put("caller", details.callerSessionID);
            fields.put("caller_authid", details.callerAuthID);
            fields.put("caller_authrole", details.callerAuthRole);
        }
        return fields;
    }

    private CompletableFuture<?> unregister(Object procedure) {
        return session.unregister(registrations.get(procedure));
    }

    private CompletableFuture<?> call(
            String procedure,
            List<Object> args,
            Map<String, Object> kwargs,
            Map<String, Object> options) {
        int timeout = (int) options.getOrDefault("timeout", 0);
        CallOptions libraryOptions = timeout == 0 ? null : new CallOptions(timeout);
        CompletableFuture<CallResult> result =
                session.call(procedure, args, kwargs, libraryOptions);
        return result.thenApply(
                r ->
                        Map.of(
                                "args", r.results == null ? List.of() : r.results,
                                "kwargs", r.kwresults == null ? Map.of() : r.kwresults));
    }

    private CompletableFuture<?> leave() {
        session.leave();
        return left;
    }
}
