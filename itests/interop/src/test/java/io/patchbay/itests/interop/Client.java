package io.patchbay.itests.interop;

import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.testsupport.Timeouts;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A session of a third-party client library. Operations block until they complete or time out. */
final class Client implements AutoCloseable {

    private final Agent agent;
    private final ClientVariant variant;
    private final long session = Agent.nextId();
    private final BlockingQueue<Map<String, Object>> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<Map<String, Object>> progressiveResults =
            new LinkedBlockingQueue<>();
    private final BlockingQueue<Map<String, Object>> invocations = new LinkedBlockingQueue<>();
    private final CompletableFuture<String> closeReason = new CompletableFuture<>();
    private Map<String, Object> welcome = Map.of();

    private Client(Agent agent, ClientVariant variant) {
        this.agent = agent;
        this.variant = variant;
    }

    /** A received event; {@code topic} is the subscribed URI or pattern. */
    record Event(String topic, Payload payload) {}

    /** A received event with its details. */
    record DetailedEvent(Map<String, Object> details, Payload payload) {}

    /**
     * Joins a realm anonymously.
     *
     * @throws ClientException if the router responds with ABORT
     */
    static Client join(Agent agent, ClientVariant variant, RunningRouter router, String realm) {
        return join(agent, variant, router, realm, Map.of());
    }

    /**
     * Joins a realm.
     *
     * @param login the method, authid and secret; empty for an anonymous client
     * @throws ClientException if the router responds with ABORT
     */
    static Client join(
            Agent agent,
            ClientVariant variant,
            RunningRouter router,
            String realm,
            Map<String, String> login) {
        var request = new HashMap<String, Object>();
        request.put("url", router.url(variant.transport()));
        request.put("realm", realm);
        request.put("ca", router.certificate().toString());
        if (!login.isEmpty()) {
            request.put("login", login);
        }
        return connect(agent, variant, request);
    }

    /** Joins {@code realm1} through a proxy, with the library's automatic reconnection enabled. */
    static Client joinReconnecting(Agent agent, ClientVariant variant, TcpProxy proxy) {
        String url = "ws://127.0.0.1:" + proxy.port() + "/ws";
        return connect(agent, variant, Map.of("url", url, "realm", "realm1", "reconnect", true));
    }

    private static Client connect(Agent agent, ClientVariant variant, Map<String, Object> fields) {
        var client = new Client(agent, variant);
        agent.addListener(client.session, client::onNotification);
        var request = new HashMap<>(fields);
        request.put("serializer", variant.serializer());
        client.welcome = asMap(await(agent.request("connect", client.session, request)));
        return client;
    }

    private void onNotification(Map<String, Object> notification) {
        switch (String.valueOf(notification.get("news"))) {
            case "event" -> events.add(notification);
            case "progress" -> progressiveResults.add(notification);
            case "left" -> closeReason.complete(String.valueOf(notification.get("reason")));
            default -> invocations.add(notification);
        }
    }

    ClientVariant variant() {
        return variant;
    }

    /**
     * Returns the WELCOME details that the library exposes, at least {@code session} and {@code
     * realm}.
     */
    Map<String, Object> welcome() {
        return welcome;
    }

    long session() {
        return Agent.number(welcome.get("session"));
    }

    /** Uses the other client's public key to encrypt and decrypt payloads from now on. */
    void trust(Client other) {
        execute("trust", Map.of("key", String.valueOf(other.welcome.get("key"))));
    }

    void subscribe(String topic) {
        subscribe(topic, Map.of());
    }

    void subscribe(String topic, Map<String, ?> options) {
        execute("subscribe", Map.of("topic", topic, "options", options));
    }

    void unsubscribe(String topic) {
        execute("unsubscribe", Map.of("topic", topic));
    }

    /** Publishes with an acknowledgement; returns the id of the publication. */
    long publish(String topic, Payload payload) {
        return publish(topic, payload, Map.of());
    }

    long publish(String topic, Payload payload, Map<String, ?> options) {
        return Agent.number(publish(topic, payload, true, options));
    }

    /** Publishes with {@code exclude_me=false}. */
    void publishIncludingSelf(String topic, Payload payload) {
        publish(topic, payload, Map.of("exclude_me", false));
    }

    void publishUnacknowledged(String topic, Payload payload) {
        publish(topic, payload, false, Map.of());
    }

    private @Nullable Object publish(
            String topic, Payload payload, boolean acknowledge, Map<String, ?> options) {
        var allOptions = new HashMap<String, Object>(options);
        allOptions.put("acknowledge", acknowledge);
        var request = payloadFields(payload);
        request.put("topic", topic);
        request.put("options", allOptions);
        return execute("publish", request);
    }

    /**
     * Tries to publish a value that the library fails to serialize after allocating a request ID.
     */
    void publishUnserializable(String topic) {
        execute("publish_unserializable", Map.of("topic", topic));
    }

    /** Publishes the arguments NaN and 1. */
    void publishNaN(String topic) {
        execute("publish_nan", Map.of("topic", topic));
    }

    /** Publishes the given number of events from each of several threads. */
    void publishConcurrently(String topic, int threads, int events) {
        execute(
                "publish_concurrently",
                Map.of("topic", topic, "threads", threads, "events", events));
    }

    /** Encrypts all further payloads in Autobahn's format, with a Base64-encoded private key. */
    void encrypt(String key) {
        execute("encrypt", Map.of("key", key));
    }

    /** Waits for the next event of any subscription. */
    Event event() {
        Map<String, Object> event = take(events, "event");
        return new Event(String.valueOf(event.get("topic")), Agent.payload(event));
    }

    /** Waits for the next event of any subscription and returns it with its details. */
    DetailedEvent detailedEvent() {
        Map<String, Object> event = take(events, "event");
        return new DetailedEvent(asMap(event.get("details")), Agent.payload(event));
    }

    /** Waits for the next progressive result of any call. */
    Payload progressiveResult() {
        return Agent.payload(take(progressiveResults, "progressive result"));
    }

    /** Registers a procedure that returns its arguments. */
    void registerEcho(String procedure) {
        register(procedure, "echo");
    }

    /** Registers a procedure that fails with {@code com.example.error.refused}. */
    void registerFailing(String procedure) {
        register(procedure, "fail");
    }

    /** Registers a procedure that never returns. */
    void registerHanging(String procedure) {
        register(procedure, "hang");
    }

    private void register(String procedure, String behaviour) {
        register(procedure, behaviour, Map.of());
    }

    /**
     * Registers a procedure.
     *
     * @param behaviour one of the behaviours listed in {@link Agent}
     */
    void register(String procedure, String behaviour, Map<String, ?> options) {
        execute(
                "register",
                Map.of("procedure", procedure, "behaviour", behaviour, "options", options));
    }

    void unregister(String procedure) {
        execute("unregister", Map.of("procedure", procedure));
    }

    /**
     * Waits for the next notification from a hanging procedure: {@code invoked} or {@code
     * interrupted}.
     */
    String invocation() {
        return String.valueOf(take(invocations, "invocation").get("news"));
    }

    Payload call(String procedure, Payload payload) {
        return startCall(procedure, payload).result();
    }

    Payload call(String procedure, Payload payload, Map<String, ?> options) {
        return startCall(procedure, payload, options).result();
    }

    /** Starts a call without waiting for its result. */
    Call startCall(String procedure, Payload payload) {
        return startCall(procedure, payload, Map.of());
    }

    private Call startCall(String procedure, Payload payload, Map<String, ?> options) {
        var request = payloadFields(payload);
        request.put("procedure", procedure);
        request.put("options", options);
        long id = Agent.nextId();
        return new Call(id, agent.request(id, "call", session, request));
    }

    /** A call that may still be in flight. */
    final class Call {
        private final long id;
        private final CompletableFuture<@Nullable Object> response;

        private Call(long id, CompletableFuture<@Nullable Object> response) {
            this.id = id;
            this.response = response;
        }

        Payload result() {
            return Agent.payload(asMap(await(response)));
        }

        void cancel(String mode) {
            execute("cancel", Map.of("call", id, "mode", mode));
        }
    }

    /** Sends GOODBYE and waits until the connection has closed. */
    void leave() {
        execute("leave", Map.of());
    }

    /**
     * Waits until the session has closed and returns the GOODBYE reason, or an empty string if the
     * library does not expose it.
     */
    String awaitCloseReason() {
        return await(closeReason);
    }

    private @Nullable Object execute(String operation, Map<String, ?> fields) {
        return await(agent.request(operation, session, fields));
    }

    private static Map<String, Object> payloadFields(Payload payload) {
        var fields = new HashMap<String, Object>();
        fields.put("args", payload.args());
        fields.put("kwargs", payload.kwargs());
        return fields;
    }

    private Map<String, Object> take(BlockingQueue<Map<String, Object>> queue, String description) {
        try {
            Map<String, Object> notification =
                    queue.poll(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            if (notification == null) {
                throw new AssertionError(
                        variant + " got no " + description + " within " + Timeouts.WAIT);
            }
            return notification;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static <T extends @Nullable Object> T await(CompletableFuture<T> response) {
        try {
            return response.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw failure(e.getCause());
        } catch (TimeoutException e) {
            throw new AssertionError("No response from the agent within " + Timeouts.WAIT, e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static RuntimeException failure(@Nullable Throwable cause) {
        return cause instanceof ClientException error ? error : new IllegalStateException(cause);
    }

    private static Map<String, Object> asMap(@Nullable Object value) {
        var object = new LinkedHashMap<String, Object>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, fieldValue) -> object.put(String.valueOf(key), fieldValue));
        }
        return object;
    }

    @Override
    public void close() {
        if (!closeReason.isDone()) {
            leave();
        }
        agent.removeListener(session);
    }
}
