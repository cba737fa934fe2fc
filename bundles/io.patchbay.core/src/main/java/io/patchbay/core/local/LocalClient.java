package io.patchbay.core.local;

import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.RouterHost;
import io.patchbay.support.memory.SizeEstimator;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * The client side of an in-process session. Messages are passed as objects, without serialization.
 * Mutable state is confined to the session's event loop.
 */
final class LocalClient extends InProcessSession implements LocalSession {
    private static final Logger LOG = LoggerFactory.getLogger(LocalClient.class);
    private static final Uri RUNTIME_ERROR = Uri.of("wamp.error.runtime_error");

    /** The estimated size of an invocation's futures and tasks. */
    private static final int INVOCATION_BYTES = 1024;

    private final Map<Long, CompletableFuture<Message>> requests = new HashMap<>();
    private final Map<Long, OngoingCall> calls = new HashMap<>();
    private final Map<Long, List<Listener>> subscriptions = new HashMap<>();
    private final Map<Long, CallHandler> registrations = new HashMap<>();
    private final Map<Long, CompletionStage<Payload>> invocations = new HashMap<>();

    /**
     * The conditional publications that wait because of back-pressure. Their caller bounds them.
     */
    private final Queue<Runnable> deferred = new ArrayDeque<>(0);

    private int pauses;
    private long lastRequest;
    private volatile boolean hasEnded;

    /** Creates a client. Its requests are queued on the event loop behind the join. Thread-safe. */
    LocalClient(RouterHost host, EventLoopExecutor loop, Realm realm, ClientInfo client) {
        super(host, loop, realm, client);
    }

    @Override
    public CompletionStage<Payload> call(Uri procedure, Dict options, Payload payload) {
        Dict callOptions = options.without("receive_progress");
        return request(
                id -> new Message.Call(id, callOptions, procedure, payload),
                response -> ((Message.Result) response).payload());
    }

    @Override
    public Call startCall(
            Uri procedure, Dict options, Payload payload, ProgressHandler progressHandler) {
        var call = new OngoingCall(progressHandler);
        session.loop().execute(() -> call.start(procedure, options, payload));
        return call;
    }

    /**
     * A cancellable call with progressive results. All state except the result is confined to the
     * event loop.
     */
    private final class OngoingCall implements Call {

        private final CompletableFuture<Message> response = new CompletableFuture<>();
        private final CompletionStage<Result> result = response.thenApply(OngoingCall::result);
        private final ProgressHandler progressHandler;
        private long request;

        OngoingCall(ProgressHandler progressHandler) {
            this.progressHandler = progressHandler;
        }

        private static Result result(Message response) {
            Message.Result finalResult = (Message.Result) response;
            return new Result(finalResult.details(), finalResult.payload());
        }

        void start(Uri procedure, Dict options, Payload payload) {
            LongFunction<Message> message =
                    id -> {
                        request = id;
                        calls.put(id, this);
                        return new Message.Call(id, options, procedure, payload);
                    };
            send(message, response);
            response.whenComplete((done, failure) -> calls.remove(request));
        }

        @Override
        public CompletionStage<Result> result() {
            return result;
        }

        @Override
        public void cancel() {
            session.loop().execute(this::interrupt);
        }

        private void interrupt() {
            if (!response.isDone()) {
                member.abandonCall(request);
            }
        }
    }

    @Override
    public CompletionStage<Long> publish(Uri topic, Dict options, Payload payload) {
        Dict acknowledged = options.with("acknowledge", true);
        return request(
                id -> new Message.Publish(id, acknowledged, topic, payload),
                LocalClient::publicationId);
    }

    @Override
    public CompletionStage<Long> publishIf(
            BooleanSupplier condition, Uri topic, Dict options, Payload payload) {
        Dict acknowledged = options.with("acknowledge", true);
        LongFunction<Message> message =
                id -> {
                    if (!condition.getAsBoolean()) {
                        throw new CancellationException();
                    }
                    return new Message.Publish(id, acknowledged, topic, payload);
                };
        var response = new CompletableFuture<Message>();
        CompletionStage<Long> result = response.thenApply(LocalClient::publicationId);
        session.loop()
                .execute(
                        () -> {
                            deferred.add(() -> send(message, response));
                            sendDeferred();
                        });
        return result;
    }

    private static long publicationId(Message response) {
        return ((Message.Published) response).publication();
    }

    /** Sends the deferred publications until the session is paused. They fail once it has ended. */
    private void sendDeferred() {
        while ((pauses <= 0 || hasEnded) && !deferred.isEmpty()) {
            deferred.remove().run();
        }
    }

    @Override
    public CompletionStage<Handle> subscribe(Uri topic, Dict options, EventHandler handler) {
        return request(
                id -> new Message.Subscribe(id, options, topic),
                response -> subscribed((Message.Subscribed) response, handler));
    }

    private Handle subscribed(Message.Subscribed response, EventHandler handler) {
        var listener = new Listener(response.subscription(), handler);
        subscriptions.computeIfAbsent(listener.id, key -> new ArrayList<>(1)).add(listener);
        return listener;
    }

    /** One handler of a subscription. Releasing the last handler unsubscribes. */
    private final class Listener implements Handle {
        private final long id;
        private final EventHandler handler;

        Listener(long id, EventHandler handler) {
            this.id = id;
            this.handler = handler;
        }

        @Override
        public long id() {
            return id;
        }

        @Override
        public CompletionStage<Void> release() {
            var response = new CompletableFuture<Message>();
            CompletionStage<Void> released = response.thenAccept(done -> removeListener(this));
            session.loop().execute(() -> unsubscribe(this, response));
            return released;
        }
    }

    private void unsubscribe(Listener listener, CompletableFuture<Message> response) {
        boolean isShared = listeners(listener.id).stream().anyMatch(other -> other != listener);
        if (isShared) {
            response.complete(new Message.Unsubscribed(0, Dict.EMPTY));
        } else {
            send(id -> new Message.Unsubscribe(id, listener.id), response);
        }
    }

    private void removeListener(Listener listener) {
        listeners(listener.id).remove(listener);
        if (listeners(listener.id).isEmpty()) {
            subscriptions.remove(listener.id);
        }
    }

    private List<Listener> listeners(long subscription) {
        return subscriptions.getOrDefault(subscription, List.of());
    }

    @Override
    public CompletionStage<Handle> register(Uri procedure, Dict options, CallHandler handler) {
        return request(
                id -> new Message.Register(id, options, procedure),
                response -> registered((Message.Registered) response, handler));
    }

    private Handle registered(Message.Registered response, CallHandler handler) {
        long registration = response.registration();
        registrations.put(registration, handler);
        return new Handle() {
            @Override
            public long id() {
                return registration;
            }

            @Override
            public CompletionStage<Void> release() {
                return request(id -> new Message.Unregister(id, registration), Function.identity())
                        .thenAccept(done -> registrations.remove(registration));
            }
        };
    }

    /**
     * @param onResponse maps the response on the event loop, before any later message is handled
     */
    private <T> CompletionStage<T> request(
            LongFunction<Message> message, Function<Message, T> onResponse) {
        var response = new CompletableFuture<Message>();
        CompletionStage<T> result = response.thenApply(onResponse);
        session.loop().execute(() -> send(message, response));
        return result;
    }

    private void send(LongFunction<Message> message, CompletableFuture<Message> response) {
        if (!session.isOpen()) {
            response.completeExceptionally(sessionClosed());
            return;
        }
        long request = Ids.next(lastRequest);
        try {
            Message created = message.apply(request);
            chargeRates(created);
            lastRequest = request;
            requests.put(request, response);
            member.handle(created);
        } catch (RuntimeException e) {
            requests.remove(request);
            response.completeExceptionally(e);
        }
    }

    /** Refuses a request that exceeds a rate limit, because this client cannot be paused. */
    private void chargeRates(Message request) {
        if (!session.quota().isRateLimited()) {
            return;
        }
        int bytes = request instanceof Message.WithPayload carrier ? size(carrier.payload()) : 0;
        String refusal = session.quota().acquireRequest(bytes);
        if (refusal != null) {
            session.counters().rejected(WampException.QUOTA_EXCEEDED);
            throw new WampException(WampException.QUOTA_EXCEEDED, Payload.of(refusal));
        }
    }

    private static int size(Payload payload) {
        return (int) Math.min(SizeEstimator.encodedSize(payload), Integer.MAX_VALUE);
    }

    @Override
    public boolean send(ToClient message) {
        switch (message) {
            case Message.Result m when m.details().bool("progress", false) -> deliver(m);
            case Message.Result m -> complete(m.request(), m.detach());
            case Message.Error m -> fail(m);
            case Message.Published m -> complete(m.request(), m);
            case Message.Subscribed m -> complete(m.request(), m);
            case Message.Unsubscribed m -> complete(m.request(), m);
            case Message.Registered m -> complete(m.request(), m);
            case Message.Unregistered m -> complete(m.request(), m);
            case Message.Event m -> deliver(m);
            case Message.Invocation m -> invoke(m);
            case Message.Interrupt m -> interrupt(m.request());
            default -> {} // only relevant to network clients
        }
        return true;
    }

    private void complete(long request, Message response) {
        CompletableFuture<Message> future = requests.remove(request);
        if (future != null) {
            future.complete(response);
        }
    }

    private void fail(Message.Error error) {
        CompletableFuture<Message> future = requests.remove(error.request());
        if (future != null) {
            future.completeExceptionally(
                    new WampException(error.error(), error.payload().detach()));
        }
    }

    private void deliver(Message.Result result) {
        OngoingCall call = calls.get(result.request());
        if (call == null) {
            return;
        }
        try {
            call.progressHandler.onProgress(result.details(), result.payload().detach());
        } catch (RuntimeException e) {
            PluginGuard.logFailure(
                    LOG,
                    "Progress handler of in-process session "
                            + id()
                            + " failed; the call continues",
                    null,
                    e);
        }
    }

    private void deliver(Message.Event event) {
        Payload payload = event.payload().detach();
        for (Listener listener : listeners(event.subscription())) {
            try {
                listener.handler.onEvent(event.publication(), event.details(), payload);
            } catch (RuntimeException e) {
                PluginGuard.logFailure(
                        LOG,
                        "Event handler of in-process session "
                                + id()
                                + " failed; skipping the event",
                        null,
                        e);
            }
        }
    }

    /**
     * Charges an invocation until its handler has completed, even if the caller has left. The
     * dealer rejects further calls when the session's memory budget is exhausted, which bounds any
     * queue behind the handler.
     */
    private void invoke(Message.Invocation invocation) {
        CallHandler handler = registrations.get(invocation.registration());
        long request = invocation.request();
        Dict details = invocation.details();
        Payload payload = invocation.payload().detach();
        long bytes = INVOCATION_BYTES + DecodeBudget.sizeOf(details.asMap()) + payload.heapSize();
        session.memory().charge(bytes);
        // Deferred because the dealer records the invocation only after this method returns.
        session.loop().execute(() -> invoke(request, bytes, handler, details, payload));
    }

    private void invoke(
            long request,
            long bytes,
            @Nullable CallHandler handler,
            Dict details,
            Payload payload) {
        try {
            if (handler == null) {
                throw new WampException(WampError.NO_SUCH_PROCEDURE, Payload.EMPTY);
            }
            CompletionStage<Payload> response = handler.onCall(details, payload);
            invocations.put(request, response);
            response.whenComplete(
                    (result, failure) ->
                            session.loop().execute(() -> respond(request, bytes, result, failure)));
        } catch (RuntimeException e) {
            respond(request, bytes, null, e);
        }
    }

    private void interrupt(long invocation) {
        CompletionStage<Payload> response = invocations.get(invocation);
        if (response != null) {
            response.toCompletableFuture().cancel(false);
        }
    }

    private void respond(
            long invocation,
            long chargedBytes,
            @Nullable Payload result,
            @Nullable Throwable failure) {
        session.memory().release(chargedBytes);
        invocations.remove(invocation);
        if (!session.isOpen()) {
            return;
        }
        if (result == null) {
            member.handle(error(invocation, failure));
        } else {
            member.handle(new Message.Yield(invocation, Dict.EMPTY, result));
        }
    }

    private static Message.Error error(long invocation, @Nullable Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (cause instanceof WampException wamp) {
            return error(invocation, wamp.error(), wamp.payload());
        }
        if (cause instanceof CancellationException) {
            return error(invocation, WampError.CANCELED, Payload.EMPTY);
        }
        if (cause instanceof DecodeLimitException) {
            return error(
                    invocation,
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    Payload.of("the decoded arguments are too large"));
        }
        PluginGuard.logFailure(
                LOG,
                "In-process procedure failed; returning wamp.error.runtime_error to the caller",
                null,
                cause);
        return error(invocation, RUNTIME_ERROR, Payload.of("the procedure failed"));
    }

    private static Message.Error error(long invocation, Uri error, Payload payload) {
        return new Message.Error(Message.INVOCATION, invocation, Dict.EMPTY, error, payload);
    }

    @Override
    public long pendingBytes() {
        return 0;
    }

    @Override
    public Optional<CompletionStage<?>> backPressure(long request) {
        OngoingCall call = calls.get(request);
        return call == null ? Optional.empty() : call.progressHandler.backPressure();
    }

    /** Defers only conditional publications, because nothing bounds the other requests. */
    @Override
    public void pause() {
        pauses++;
    }

    @Override
    public void resume() {
        if (--pauses <= 0 && !deferred.isEmpty()) {
            session.loop().execute(this::sendDeferred);
        }
    }

    @Override
    public void shutDown(Uri reason, Dict details) {
        end();
    }

    @Override
    public void failed(RuntimeException e) {
        PluginGuard.logFailure(
                LOG, "Closing in-process session " + id() + " after an internal error", null, e);
        end();
    }

    @Override
    public void closeSlowConsumer() {
        end();
    }

    @Override
    public boolean isOpen() {
        return !hasEnded;
    }

    @Override
    public void close() {
        session.loop().execute(this::end);
    }

    /** Not a constant, whose stack trace would retain the bundle that first opened a session. */
    private static WampException sessionClosed() {
        return new WampException(WampError.CANCELED, Payload.of("the session has left its realm"));
    }

    private void end() {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        member.end();
        requests.values().forEach(future -> future.completeExceptionally(sessionClosed()));
        requests.clear();
        sendDeferred();
        subscriptions.clear();
        registrations.clear();
        releaseLoop();
    }
}
