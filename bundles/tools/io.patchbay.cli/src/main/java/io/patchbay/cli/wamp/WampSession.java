package io.patchbay.cli.wamp;

import io.patchbay.api.config.ConfigException;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.client.WampClient;
import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.format.Format;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;

import javax.net.ssl.SSLContext;

/**
 * A blocking WAMP client session. Thread-safe. Events and progressive results are handled in order
 * on the session's reader thread, and invocations on their own threads. A request fails with {@link
 * WampErrorException} if the router rejects it, and with {@link CommandException} after a timeout
 * or the loss of the session.
 */
public final class WampSession implements AutoCloseable {
    static final Format JSON = new JsonSerializer();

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

    private record Target(URI url, Optional<SSLContext> tls, String realm) {}

    private final Target target;
    private final WampTransport transport;
    private final Duration timeout;
    private final Credentials credentials;

    /** Guarded by its own lock. */
    private final WampClient client = new WampClient(Runnable::run);

    /** Guarded by its own lock. */
    private final MessageCodec encoder = new CodecCache().of(JSON);

    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final Semaphore invocationPermits = new Semaphore(MAX_INVOCATIONS);
    private final CompletableFuture<Message> welcome = new CompletableFuture<>();

    /** Fails with the reason for which the session has ended. */
    private final CompletableFuture<Message> ended = new CompletableFuture<>();

    /**
     * Handles invocations, concurrently. Throws {@link WampErrorException} to respond with an
     * error.
     */
    @FunctionalInterface
    public interface Callee {
        Arguments invoke(Map<?, ?> details, Arguments arguments)
                throws IOException, InterruptedException;
    }

    private WampSession(
            Target target, WampTransport transport, Credentials credentials, Duration timeout) {
        this.target = target;
        this.transport = transport;
        this.credentials = credentials;
        this.timeout = timeout;
    }

    private static Object features(String... names) {
        return WampClient.role(List.of(names));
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
        var session =
                new WampSession(
                        new Target(url, tls, realm),
                        WampTransport.connect(url, tls),
                        credentials,
                        timeout);
        var details = new HashMap<>(credentials.hello());
        details.put("roles", ROLES);
        details.put("x_close_reason", true); // RawSocket has no close frame that could tell it
        details.put("agent", "patchbay-cli/" + Environment.version());
        try {
            var hello = new Message.Hello(Uri.of(realm), Dict.copyOf(details));
            session.runLocked(
                    () -> session.client.join(hello, session::send, session.new Handshake()));
            Thread.ofPlatform().daemon().name("wamp-reader").start(session::read);
            session.await(session.welcome);
            return session;
        } catch (IOException | InterruptedException | RuntimeException e) {
            session.transport.close();
            throw e;
        }
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    /** Opens another session with the same router, realm and credentials. */
    WampSession reopen() throws IOException, InterruptedException {
        return open(target.url, target.tls, target.realm, credentials, timeout);
    }

    private final class Handshake implements WampClient.SessionHandler {
        @Override
        public String onChallenge(Message.Challenge challenge) {
            return credentials.sign(challenge.method(), challenge.extra().asMap());
        }

        @Override
        public void onWelcome(Message.Welcome message) {
            welcome.complete(message);
        }

        @Override
        public void onAbort(Message.Abort abort) {
            throw reason(abort.reason(), abort.details(), abort.payload());
        }

        @Override
        public void onGoodbye(Message.Goodbye goodbye) {
            String text = reason(goodbye.reason(), goodbye.details(), Payload.EMPTY).getMessage();
            throw new CommandException(
                    ExitCode.UNREACHABLE, "the router closed the session: " + text);
        }
    }

    private static WampErrorException reason(Uri uri, Dict details, Payload payload) {
        Object text = details.get("message");
        return new WampErrorException(
                uri.toString(), text == null ? Arguments.from(payload) : Arguments.of(text));
    }

    /** The response to a request, and the handler of the entry that the request may create. */
    private static class Request implements WampClient.ResponseHandler, WampClient.EntryHandler {
        private final CompletableFuture<Message> response = new CompletableFuture<>();

        @Override
        public void onResponse(Message message) {
            if (message instanceof Message.Error error) {
                response.completeExceptionally(
                        new WampErrorException(
                                error.error().toString(), Arguments.from(error.payload())));
            } else {
                response.complete(message);
            }
        }

        @Override
        public void onRevoked(Dict details) {
            throw new WampErrorException(
                    details.string("reason", ""), Arguments.of("revoked by the router"));
        }
    }

    public Arguments call(
            String procedure, Map<?, ?> options, Arguments arguments, Consumer<Arguments> progress)
            throws IOException, InterruptedException {
        var request =
                new Request() {
                    @Override
                    public void onProgress(Message.Result result) {
                        progress.accept(Arguments.from(result.payload()));
                    }
                };
        Payload payload = arguments.toPayload();
        LongFunction<Message.Request> call =
                id -> new Message.Call(id, Dict.copyOf(options), Uri.of(procedure), payload);
        var result = (Message.Result) await(() -> client.request(call, request), request);
        return Arguments.from(result.payload());
    }

    /** Publishes an event, waits for the acknowledgement and returns the publication ID. */
    public long publish(String topic, Map<?, ?> options, Arguments arguments)
            throws IOException, InterruptedException {
        Dict acknowledged = Dict.copyOf(options).with("acknowledge", true);
        LongFunction<Message.Request> publish =
                id -> new Message.Publish(id, acknowledged, Uri.of(topic), arguments.toPayload());
        var request = new Request();
        Message response = await(() -> client.request(publish, request), request);
        return ((Message.Published) response).publication();
    }

    /** Subscribes with a handler that receives the details and the payload of each event. */
    public void subscribe(String topic, Map<?, ?> options, BiConsumer<Map<?, ?>, Arguments> handler)
            throws IOException, InterruptedException {
        var request =
                new Request() {
                    @Override
                    public void onEvent(Message.Event event) {
                        handler.accept(event.details().asMap(), Arguments.from(event.payload()));
                    }
                };
        LongFunction<Message.Request> subscribe =
                id -> new Message.Subscribe(id, Dict.copyOf(options), Uri.of(topic));
        await(() -> client.request(subscribe, request, request), request);
    }

    /** Registers a procedure. The last argument runs after each response has been sent. */
    public void register(String procedure, Map<?, ?> options, Callee callee, Runnable onResponse)
            throws IOException, InterruptedException {
        var request =
                new Request() {
                    @Override
                    public void onInvocation(Message.Invocation invocation) {
                        startInvocation(invocation, callee, onResponse);
                    }
                };
        LongFunction<Message.Request> register =
                id -> new Message.Register(id, Dict.copyOf(options), Uri.of(procedure));
        await(() -> client.request(register, request, request), request);
    }

    /** Blocks until a future completes, and throws if the session ends first. */
    public void runUntil(CompletableFuture<?> done) throws InterruptedException {
        get(CompletableFuture.anyOf(done, ended), Duration.ZERO);
    }

    /** Sends a request and waits for its response. */
    private Message await(Runnable sender, Request request)
            throws IOException, InterruptedException {
        runLocked(sender);
        return await(request.response);
    }

    private void runLocked(Runnable action) throws IOException {
        try {
            synchronized (client) {
                action.run();
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private Message await(CompletableFuture<Message> response) throws InterruptedException {
        return (Message) get(CompletableFuture.anyOf(response, ended), timeout);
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

    private boolean send(Message.ToRouter message) {
        synchronized (encoder) {
            try {
                encoder.encode(message);
                transport.send(encoder.toBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        }
        return true;
    }

    private void read() {
        MessageCodec decoder = new CodecCache().of(JSON);
        try {
            while (true) {
                byte[] bytes = transport.receive(); // a new array, so payloads need no copy
                Message message = decoder.decodeTrusted(bytes, 0, bytes.length);
                runLocked(() -> client.receive(message));
            }
        } catch (IOException | InterruptedException e) {
            String detail = e.getMessage() == null ? "" : ": " + e.getMessage();
            ended.completeExceptionally(
                    new CommandException(
                            ExitCode.UNREACHABLE,
                            "the connection to the router was closed" + detail));
        } catch (CommandException | WampErrorException | ConfigException e) {
            ended.completeExceptionally(e);
        } catch (RuntimeException e) {
            ended.completeExceptionally(
                    CommandException.failure("the router sent an invalid message: " + e));
        }
    }

    private void startInvocation(
            Message.Invocation invocation, Callee callee, Runnable onResponse) {
        if (!invocationPermits.tryAcquire()) {
            Payload reason = Payload.of("too many concurrent invocations");
            send(WampClient.invocationError(invocation.request(), WampError.UNAVAILABLE, reason));
            return;
        }
        Thread.ofPlatform()
                .daemon()
                .start(
                        () -> {
                            try {
                                respond(invocation, callee);
                                onResponse.run();
                            } catch (UncheckedIOException e) {
                                String message = "cannot send a response: " + e.getMessage();
                                ended.completeExceptionally(
                                        new CommandException(ExitCode.UNREACHABLE, message));
                            } finally {
                                invocationPermits.release();
                            }
                        });
    }

    /** Responds outside the client's lock, so that a slow connection does not stop the reader. */
    private void respond(Message.Invocation invocation, Callee callee) {
        long request = invocation.request();
        try {
            Arguments result =
                    callee.invoke(
                            invocation.details().asMap(), Arguments.from(invocation.payload()));
            send(new Message.Yield(request, Dict.EMPTY, result.toPayload()));
        } catch (WampErrorException e) {
            send(WampClient.invocationError(request, Uri.of(e.uri()), e.arguments().toPayload()));
        } catch (IOException | InterruptedException | RuntimeException e) {
            Payload reason = Payload.of(String.valueOf(e.getMessage()));
            send(WampClient.invocationError(request, Uri.of("wamp.error.runtime_error"), reason));
        }
    }

    /**
     * Leaves the realm and waits briefly for the router's GOODBYE, so that it has processed all
     * earlier messages.
     */
    @Override
    public void close() throws IOException {
        if (isClosed.getAndSet(true)) {
            return;
        }
        try (transport) {
            if (!ended.isDone()) {
                runLocked(() -> client.leave(Uri.of("wamp.close.normal")));
                ended.handle((none, reason) -> true)
                        .completeOnTimeout(false, GOODBYE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            }
        } catch (IOException e) {
            // The connection is already closed, which has ended the session.
        }
    }
}
