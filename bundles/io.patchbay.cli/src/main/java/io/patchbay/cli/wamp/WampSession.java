package io.patchbay.cli.wamp;

import io.patchbay.api.config.ConfigException;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Values;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/**
 * A blocking WAMP client session. Thread-safe. Events and progressive results are handled in order
 * on the session's reader thread, and invocations on their own threads. A request fails with {@link
 * WampErrorException} if the router rejects it, and with {@link CommandException} after a timeout
 * or the loss of the session.
 */
public final class WampSession implements AutoCloseable {
    private static final int HELLO = 1;
    private static final int WELCOME = 2;
    private static final int ABORT = 3;
    private static final int CHALLENGE = 4;
    private static final int AUTHENTICATE = 5;
    private static final int GOODBYE = 6;
    private static final int ERROR = 8;
    private static final int PUBLISH = 16;
    private static final int PUBLISHED = 17;
    private static final int SUBSCRIBE = 32;
    private static final int SUBSCRIBED = 33;
    private static final int UNSUBSCRIBED = 35;
    private static final int EVENT = 36;
    private static final int CALL = 48;
    private static final int RESULT = 50;
    private static final int REGISTER = 64;
    private static final int REGISTERED = 65;
    private static final int UNREGISTERED = 67;
    private static final int INVOCATION = 68;
    private static final int YIELD = 70;

    private static final int MAX_INVOCATIONS = 64;
    private static final Duration GOODBYE_TIMEOUT = Duration.ofSeconds(2);
    private static final Map<String, Object> ROLES =
            Map.of(
                    "caller",
                            features(
                                    "progressive_call_results",
                                    "caller_identification",
                                    "call_timeout"),
                    "callee",
                            features(
                                    "pattern_based_registration",
                                    "shared_registration",
                                    "caller_identification",
                                    "registration_revocation"),
                    "publisher",
                            features(
                                    "publisher_identification",
                                    "publisher_exclusion",
                                    "subscriber_blackwhite_listing"),
                    "subscriber",
                            features(
                                    "pattern_based_subscription",
                                    "publisher_identification",
                                    "subscription_revocation"));

    private final WampTransport transport;
    private final Duration timeout;
    private final Map<Long, Request> requests = new ConcurrentHashMap<>();
    private final Map<Long, Consumer<List<?>>> subscriptions = new ConcurrentHashMap<>();
    private final Map<Long, Consumer<List<?>>> registrations = new ConcurrentHashMap<>();
    private final Semaphore invocationPermits = new Semaphore(MAX_INVOCATIONS);
    private final CompletableFuture<List<?>> welcome = new CompletableFuture<>();

    /** Fails with the reason for which the session has ended. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private long lastRequestId;
    private volatile boolean isLeaving;

    /**
     * Handles invocations, concurrently. Throws {@link WampErrorException} to respond with an
     * error.
     */
    @FunctionalInterface
    public interface Callee {
        Arguments invoke(Map<?, ?> details, Arguments arguments)
                throws IOException, InterruptedException;
    }

    /**
     * A pending request, whose handler receives its EVENT, INVOCATION or progressive RESULT
     * messages.
     */
    private record Request(CompletableFuture<List<?>> response, Consumer<List<?>> handler) {}

    private WampSession(WampTransport transport, Duration timeout) {
        this.transport = transport;
        this.timeout = timeout;
    }

    private static Object features(String... names) {
        return Map.of(
                "features", Stream.of(names).collect(Collectors.toMap(name -> name, name -> true)));
    }

    /**
     * Connects and joins a realm.
     *
     * @param timeout the time to wait for each response; zero for no limit
     */
    public static WampSession open(
            URI url,
            Optional<SSLContext> tls,
            String realm,
            Credentials credentials,
            Duration timeout)
            throws IOException, InterruptedException {
        var session = new WampSession(WampTransport.connect(url, tls), timeout);
        var details = new HashMap<>(credentials.hello());
        details.put("roles", ROLES);
        details.put("x_close_reason", true); // RawSocket has no close frame that could tell it
        details.put("agent", "patchbay-cli/" + Environment.version());
        try {
            Thread.ofPlatform().daemon().name("wamp-reader").start(() -> session.read(credentials));
            session.send(HELLO, realm, details);
            session.await(session.welcome);
            return session;
        } catch (IOException | InterruptedException | RuntimeException e) {
            session.transport.close();
            throw e;
        }
    }

    public Arguments call(
            String procedure, Map<?, ?> options, Arguments arguments, Consumer<Arguments> progress)
            throws IOException, InterruptedException {
        return Arguments.at(
                request(
                        part -> progress.accept(Arguments.at(part, 3)),
                        CALL,
                        options,
                        procedure,
                        arguments.args(),
                        arguments.kwargs()),
                3);
    }

    /** Publishes an event, waits for the acknowledgement and returns the publication ID. */
    public long publish(String topic, Map<?, ?> options, Arguments arguments)
            throws IOException, InterruptedException {
        Map<String, @Nullable Object> acknowledged = Values.object(options);
        acknowledged.put("acknowledge", true);
        return id(
                request(
                        none -> {},
                        PUBLISH,
                        acknowledged,
                        topic,
                        arguments.args(),
                        arguments.kwargs()),
                2);
    }

    /** Subscribes with a handler that receives the details and the payload of each event. */
    public void subscribe(String topic, Map<?, ?> options, BiConsumer<Map<?, ?>, Arguments> handler)
            throws IOException, InterruptedException {
        request(
                event -> handler.accept(Values.object(event.get(3)), Arguments.at(event, 4)),
                SUBSCRIBE,
                options,
                topic);
    }

    /** Registers a procedure. The last argument runs after each response has been sent. */
    public void register(String procedure, Map<?, ?> options, Callee callee, Runnable onResponse)
            throws IOException, InterruptedException {
        request(
                invocation -> startInvocation(invocation, callee, onResponse),
                REGISTER,
                options,
                procedure);
    }

    /** Blocks until a future completes, and throws if the session ends first. */
    public void runUntil(CompletableFuture<?> done) throws InterruptedException {
        get(CompletableFuture.anyOf(done, ended), Duration.ZERO);
    }

    private List<?> request(Consumer<List<?>> handler, int type, Object... fields)
            throws IOException, InterruptedException {
        var request = new Request(new CompletableFuture<>(), handler);
        synchronized (this) { // request IDs must be sent in order
            requests.put(++lastRequestId, request);
            if (ended.isDone()) {
                get(ended, Duration.ZERO);
            }
            send(Stream.concat(Stream.of(type, lastRequestId), Stream.of(fields)).toArray());
        }
        return await(request.response);
    }

    private List<?> await(CompletableFuture<List<?>> response) throws InterruptedException {
        return get(response, timeout);
    }

    private static <T> T get(CompletableFuture<T> future, Duration limit)
            throws InterruptedException {
        try {
            return limit.isZero()
                    ? future.get()
                    : future.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure
                    ? failure
                    : new IllegalStateException(e);
        } catch (TimeoutException e) {
            throw new CommandException(
                    ExitCode.FAILURE,
                    "no response within " + limit.toMillis() + " ms",
                    "Use --timeout to wait longer.");
        }
    }

    private void send(Object... message) throws IOException {
        transport.send(Json.write(List.of(message)));
    }

    private void read(Credentials credentials) {
        try {
            while (true) {
                dispatch(Values.array(Json.read(transport.receive())), credentials);
            }
        } catch (IOException | InterruptedException e) {
            end(
                    new CommandException(
                            ExitCode.UNREACHABLE,
                            "the connection to the router was closed"
                                    + (e.getMessage() == null ? "" : ": " + e.getMessage())));
        } catch (CommandException | WampErrorException | ConfigException e) {
            end(e);
        } catch (InvalidJsonException | RuntimeException e) {
            end(CommandException.failure("the router sent an invalid message: " + e));
        }
    }

    private void end(RuntimeException reason) {
        ended.completeExceptionally(reason);
        welcome.completeExceptionally(reason);
        requests.values().forEach(request -> request.response.completeExceptionally(reason));
    }

    private void dispatch(List<?> message, Credentials credentials) throws IOException {
        switch ((int) id(message, 0)) {
            case WELCOME -> welcome.complete(message);
            case CHALLENGE ->
                    send(
                            AUTHENTICATE,
                            credentials.sign(Values.text(message.get(1)), message.get(2)),
                            Map.of());
            case ABORT -> throw reason(message);
            case GOODBYE -> {
                if (!isLeaving) {
                    send(GOODBYE, Map.of(), "wamp.close.goodbye_and_out");
                }
                throw new CommandException(
                        ExitCode.UNREACHABLE,
                        "the router closed the session: " + reason(message).getMessage());
            }
            case ERROR ->
                    take(message, 2)
                            .response
                            .completeExceptionally(
                                    new WampErrorException(
                                            Values.text(message.get(4)), Arguments.at(message, 5)));
            case SUBSCRIBED -> confirm(message, subscriptions);
            case REGISTERED -> confirm(message, registrations);
            case PUBLISHED -> take(message, 1).response.complete(message);
            case RESULT -> {
                if (Boolean.TRUE.equals(Values.get(message.get(2), "progress"))) {
                    Objects.requireNonNull(requests.get(id(message, 1)), "unknown request")
                            .handler
                            .accept(message);
                } else {
                    take(message, 1).response.complete(message);
                }
            }
            case EVENT -> subscriptions.getOrDefault(id(message, 1), event -> {}).accept(message);
            case INVOCATION ->
                    Objects.requireNonNull(
                                    registrations.get(id(message, 2)), "unknown registration")
                            .accept(message);
            case UNSUBSCRIBED, UNREGISTERED ->
                    throw new WampErrorException(
                            Values.text(Values.get(message.get(2), "reason")),
                            Arguments.of("revoked by the router"));
            default -> {} // such as INTERRUPT, which this client does not announce
        }
    }

    private static WampErrorException reason(List<?> message) {
        Object text = Values.get(message.get(1), "message");
        return new WampErrorException(
                Values.text(message.get(2)),
                text == null ? Arguments.at(message, 3) : Arguments.of(text));
    }

    private static long id(List<?> message, int index) {
        return ((Number) message.get(index)).longValue();
    }

    private Request take(List<?> message, int index) {
        return Objects.requireNonNull(requests.remove(id(message, index)), "unknown request");
    }

    /** Installs the handler before the next message is read, which may already need it. */
    private void confirm(List<?> message, Map<Long, Consumer<List<?>>> handlers) {
        Request request = take(message, 1);
        handlers.put(id(message, 2), request.handler);
        request.response.complete(message);
    }

    private void startInvocation(List<?> invocation, Callee callee, Runnable onResponse) {
        if (!invocationPermits.tryAcquire()) {
            respond(
                    invocation,
                    (details, arguments) -> {
                        throw new WampErrorException(
                                "wamp.error.unavailable",
                                Arguments.of("too many concurrent invocations"));
                    });
            return;
        }
        Thread.ofPlatform()
                .daemon()
                .start(
                        () -> {
                            try {
                                respond(invocation, callee);
                                onResponse.run();
                            } finally {
                                invocationPermits.release();
                            }
                        });
    }

    private void respond(List<?> invocation, Callee callee) {
        long request = id(invocation, 1);
        try {
            try {
                Arguments result =
                        callee.invoke(
                                Values.object(invocation.get(3)), Arguments.at(invocation, 4));
                send(YIELD, request, Map.of(), result.args(), result.kwargs());
            } catch (WampErrorException e) {
                send(
                        ERROR,
                        INVOCATION,
                        request,
                        Map.of(),
                        e.uri(),
                        e.arguments().args(),
                        e.arguments().kwargs());
            } catch (IOException | InterruptedException | RuntimeException e) {
                send(
                        ERROR,
                        INVOCATION,
                        request,
                        Map.of(),
                        "wamp.error.runtime_error",
                        List.of(String.valueOf(e.getMessage())));
            }
        } catch (IOException e) {
            end(
                    new CommandException(
                            ExitCode.UNREACHABLE, "cannot send a response: " + e.getMessage()));
        }
    }

    /**
     * Leaves the realm and waits briefly for the router's GOODBYE, so that it has processed all
     * earlier messages.
     */
    @Override
    public void close() throws IOException {
        isLeaving = true;
        try (transport) {
            if (!ended.isDone()) {
                send(GOODBYE, Map.of(), "wamp.close.normal");
                ended.handle((none, reason) -> true)
                        .completeOnTimeout(false, GOODBYE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            }
        } catch (IOException e) {
            // The connection is already closed, which has ended the session.
        }
    }
}
