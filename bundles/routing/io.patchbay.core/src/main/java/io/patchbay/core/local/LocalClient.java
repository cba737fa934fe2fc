package io.patchbay.core.local;

import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.client.WampClient;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.ClientInfo;
import io.patchbay.core.session.ResultEncoder;
import io.patchbay.core.session.RouterHost;
import io.patchbay.core.session.RouterSession;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.RealmMemory;
import io.patchbay.support.memory.SizeEstimator;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * The client side of an in-process session. Messages are passed as objects, without serialization.
 * Mutable state is confined to the session's event loop.
 */
final class LocalClient extends InProcessSession implements LocalSession {
    private static final Logger LOG = LoggerFactory.getLogger(LocalClient.class);
    private static final Uri RUNTIME_ERROR = Uri.of("wamp.error.runtime_error");

    /** Answers the requests that the router will not answer. */
    private static final Message.Error SESSION_CLOSED =
            new Message.Error(
                    0,
                    0,
                    Dict.EMPTY,
                    WampError.CANCELED,
                    Payload.of("the session has left its realm"));

    /** The estimated size of an invocation's futures and tasks. */
    private static final int INVOCATION_BYTES = 1024;

    private static final int LARGE_RESULT_BYTES = 256 << 10;

    private final WampClient client = new WampClient(session.loop()::execute);

    /** The router has one subscription per pattern, which several handlers may share. */
    private final Map<Long, List<Listener>> subscriptions = new HashMap<>();

    /**
     * The conditional publications that wait for the loop or because of back-pressure. Any thread
     * adds them, and bounds them.
     */
    private final Queue<Runnable> deferred = new ConcurrentLinkedQueue<>();

    /** Whether a task will take the next deferred publication, so that it needs none of its own. */
    private final AtomicBoolean isSendScheduled = new AtomicBoolean();

    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private final Realm realm;
    private final RealmMemory realmMemory;
    private int pauses;
    private volatile boolean hasEnded;
    private volatile @Nullable LongAdder lostEvents;

    /** Creates a client. Its requests are queued on the event loop behind the join. Thread-safe. */
    LocalClient(RouterHost host, EventLoopExecutor loop, Realm realm, ClientInfo info) {
        super(host, loop, realm, info);
        this.realm = realm;
        realmMemory = realm.policy().memory();
        client.open(session.id(), this::sendToRouter);
    }

    @Override
    public CompletionStage<Payload> call(Uri procedure, Dict options, Payload payload) {
        Dict callOptions = options.without("receive_progress");
        return submit(
                request ->
                        request.send(
                                payload,
                                id -> new Message.Call(id, callOptions, procedure, payload)),
                response -> ((Message.Result) response).payload());
    }

    @Override
    public Call startCall(
            Uri procedure, Dict options, Payload payload, ProgressHandler progressHandler) {
        var call = new OngoingCall(progressHandler);
        session.execute(() -> call.start(procedure, options, payload));
        return call;
    }

    /** A request whose future fails with a {@link WampException} if the router rejects it. */
    private class Request implements WampClient.ResponseHandler {
        final CompletableFuture<Message> response = new CompletableFuture<>();

        /** Runs the sender, and fails the request if that throws. Requires the event loop. */
        void start(Consumer<Request> sender) {
            if (hasEnded || !session.isOpen()) {
                onResponse(SESSION_CLOSED);
                return;
            }
            try {
                sender.accept(this);
            } catch (RuntimeException e) {
                response.completeExceptionally(e);
            }
        }

        /** Charges the rate limits first, so that a refused request uses no request ID. */
        void send(Payload payload, LongFunction<Message.Request> message) {
            chargeRates(payload);
            client.request(message, this);
        }

        /** Sends a SUBSCRIBE or REGISTER. */
        void send(WampClient.EntryHandler entry, LongFunction<Message.Request> message) {
            chargeRates(Payload.EMPTY);
            client.request(message, entry, this);
        }

        @Override
        public void onResponse(Message message) {
            if (message instanceof Message.Error error) {
                response.completeExceptionally(
                        new WampException(error.error(), error.payload().detach()));
            } else {
                response.complete(message.detach());
            }
        }
    }

    /**
     * A cancellable call with progressive results. All state except the result is confined to the
     * event loop.
     */
    private final class OngoingCall extends Request implements Call {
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
            LongFunction<Message.Request> message =
                    id -> {
                        request = id;
                        return new Message.Call(id, options, procedure, payload);
                    };
            start(call -> call.send(payload, message));
        }

        @Override
        public void onProgress(Message.Result progress) {
            try {
                progressHandler.onProgress(progress.details(), progress.payload().detach());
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

        @Override
        public CompletionStage<Result> result() {
            return result;
        }

        @Override
        public void cancel() {
            session.execute(this::interrupt);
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
        return submit(
                request ->
                        request.send(
                                payload,
                                id -> new Message.Publish(id, acknowledged, topic, payload)),
                LocalClient::publicationId);
    }

    @Override
    public CompletionStage<Long> publishIf(
            BooleanSupplier condition, Uri topic, Dict options, Payload payload) {
        Dict acknowledged = options.with("acknowledge", true);
        Consumer<Request> sender =
                request -> {
                    if (!condition.getAsBoolean()) {
                        throw new CancellationException();
                    }
                    request.send(
                            payload, id -> new Message.Publish(id, acknowledged, topic, payload));
                };
        var request = new Request();
        CompletionStage<Long> result = request.response.thenApply(LocalClient::publicationId);
        deferred.add(() -> request.start(sender));
        scheduleSend();
        return result;
    }

    private void scheduleSend() {
        if (!isSendScheduled.get() && !isSendScheduled.getAndSet(true)) {
            session.execute(
                    () -> {
                        isSendScheduled.set(false);
                        sendDeferred();
                    });
        }
    }

    private static long publicationId(Message response) {
        return ((Message.Published) response).publication();
    }

    /** Sends the deferred publications until the session is paused. They fail once it has ended. */
    private void sendDeferred() {
        IncrementalTaskQueue tasks = session.loopState().incrementalTasks();
        while ((pauses <= 0 || hasEnded) && !deferred.isEmpty()) {
            deferred.remove().run();
            if (!deferred.isEmpty() && !hasEnded && tasks.isTurnOver()) {
                scheduleSend();
                return;
            }
        }
    }

    @Override
    public CompletionStage<Handle> subscribe(Uri topic, Dict options, EventHandler handler) {
        var entry =
                new WampClient.EntryHandler() {
                    @Override
                    public void onEvent(Message.Event event) {
                        deliver(event);
                    }

                    @Override
                    public void onRevoked(Dict details) {
                        revoke(details.integer("subscription", 0));
                    }
                };
        return submit(
                request -> request.send(entry, id -> new Message.Subscribe(id, options, topic)),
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
            var request = new Request();
            CompletionStage<Void> released =
                    request.response.thenAccept(done -> removeListener(this));
            session.execute(() -> request.start(this::unsubscribe));
            return released;
        }

        private void unsubscribe(Request request) {
            boolean isShared = listeners(id).stream().anyMatch(other -> other != this);
            if (isShared) {
                request.onResponse(new Message.Unsubscribed(0, Dict.EMPTY));
            } else {
                chargeRates(Payload.EMPTY);
                client.unsubscribe(id, request);
            }
        }
    }

    private void removeListener(Listener listener) {
        listeners(listener.id).remove(listener);
        if (listeners(listener.id).isEmpty()) {
            subscriptions.remove(listener.id);
        }
    }

    private void revoke(long subscription) {
        List<Listener> revoked = listeners(subscription);
        subscriptions.remove(subscription);
        for (Listener listener : revoked) {
            try {
                listener.handler.onRevoked();
            } catch (RuntimeException e) {
                PluginGuard.logFailure(
                        LOG,
                        "Event handler of in-process session "
                                + id()
                                + " failed on a revocation; continuing",
                        null,
                        e);
            }
        }
    }

    private List<Listener> listeners(long subscription) {
        return subscriptions.getOrDefault(subscription, List.of());
    }

    @Override
    public CompletionStage<Handle> register(Uri procedure, Dict options, CallHandler handler) {
        var entry =
                new WampClient.EntryHandler() {
                    @Override
                    public void onInvocation(Message.Invocation invocation) {
                        invoke(handler, invocation);
                    }
                };
        return submit(
                request -> request.send(entry, id -> new Message.Register(id, options, procedure)),
                response -> registered(((Message.Registered) response).registration()));
    }

    private Handle registered(long registration) {
        return new Handle() {
            @Override
            public long id() {
                return registration;
            }

            @Override
            public CompletionStage<Void> release() {
                Consumer<Request> unregister =
                        request -> {
                            chargeRates(Payload.EMPTY);
                            client.unregister(registration, request);
                        };
                return submit(unregister, Function.identity()).thenAccept(done -> {});
            }
        };
    }

    /**
     * @param sender passes the request to the client, on the event loop
     * @param onResponse maps the response on the event loop, before any later message is handled
     */
    private <T> CompletionStage<T> submit(
            Consumer<Request> sender, Function<Message, T> onResponse) {
        var request = new Request();
        CompletionStage<T> result = request.response.thenApply(onResponse);
        session.execute(() -> request.start(sender));
        return result;
    }

    private boolean sendToRouter(Message.ToRouter message) {
        if (session.isOpen()) {
            route(message);
        }
        return true;
    }

    @Override
    public void execute(Runnable task) {
        session.execute(task);
    }

    @Override
    public void chargeRequest() {
        chargeRates(Payload.EMPTY);
    }

    /** Refuses a request that exceeds a rate limit, because this client cannot be paused. */
    private void chargeRates(Payload payload) {
        if (!session.quota().isRateLimited()) {
            return;
        }
        String refusal = session.quota().acquireRequest(size(payload));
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
        session.traffic().sent(countedBytes(message));
        client.receive(message);
        return true;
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
    private void invoke(CallHandler handler, Message.Invocation invocation) {
        long request = invocation.request();
        Dict details = invocation.details();
        Payload payload = invocation.payload().detach();
        long bytes = INVOCATION_BYTES + invocation.heapSize();
        session.memory().charge(bytes);
        // Deferred because the dealer records the invocation only after this method returns.
        session.execute(() -> invoke(request, bytes, handler, details, payload));
    }

    private void invoke(
            long request, long bytes, CallHandler handler, Dict details, Payload payload) {
        try {
            CompletionStage<Payload> response = handler.onCall(details, payload);
            client.addInvocation(request, options -> response.toCompletableFuture().cancel(false));
            response.thenApply(result -> encodeIfLarge(details, result))
                    .whenComplete(
                            (result, failure) -> queueResponse(request, bytes, result, failure));
        } catch (RuntimeException e) {
            respond(request, bytes, null, e);
        }
    }

    /**
     * Encodes a large result, such as a listing of the management API, on the thread that has
     * produced it. The caller's event loop would have to measure and encode it in a single step.
     */
    private @Nullable Payload encodeIfLarge(Dict details, @Nullable Payload result) {
        if (result == null || result.format() != null || result.heapSize() < LARGE_RESULT_BYTES) {
            return result;
        }
        RouterSession caller = realm.session(details.integer("caller", 0));
        if (caller == null || caller.output().format() == null) {
            return result;
        }
        Payload encoded =
                ResultEncoder.encode(
                        caller,
                        result.count(),
                        writer -> result.writeTo(writer, null),
                        Payload::detach);
        return encoded == null ? result : encoded; // the caller's queue reports the limit
    }

    /** Charges the response while it waits for the loop, because its handler no longer does. */
    private void queueResponse(
            long request, long bytes, @Nullable Payload result, @Nullable Throwable failure) {
        Payload payload =
                WampException.unwrap(failure) instanceof WampException error
                        ? error.payload()
                        : result;
        MemoryAccount memory = realmMemory.input().openUnsheddable("a queued response");
        memory.reserve(payload == null ? 0 : payload.heapSize());
        session.execute(
                () -> {
                    memory.close();
                    respond(request, bytes, result, failure);
                });
    }

    private void respond(
            long invocation,
            long chargedBytes,
            @Nullable Payload result,
            @Nullable Throwable failure) {
        session.memory().release(chargedBytes);
        client.removeInvocation(invocation);
        if (!session.isOpen()) {
            return;
        }
        if (result == null) {
            client.send(error(invocation, failure));
        } else {
            client.send(new Message.Yield(invocation, Dict.EMPTY, result));
        }
    }

    private static Message.Error error(long invocation, @Nullable Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (cause instanceof WampException wamp) {
            return WampClient.invocationError(invocation, wamp.error(), wamp.payload());
        }
        if (cause instanceof CancellationException) {
            return WampClient.invocationError(invocation, WampError.CANCELED, Payload.EMPTY);
        }
        if (cause instanceof DecodeLimitException limit) {
            return error(invocation, WampException.of(limit));
        }
        PluginGuard.logFailure(
                LOG,
                "In-process procedure failed; returning wamp.error.runtime_error to the caller",
                null,
                cause);
        return WampClient.invocationError(
                invocation, RUNTIME_ERROR, Payload.of("the procedure failed"));
    }

    @Override
    public long pendingBytes() {
        return 0;
    }

    @Override
    public Optional<CompletionStage<?>> backPressure(long request) {
        return client.findRequest(request) instanceof OngoingCall call
                ? call.progressHandler.backPressure()
                : Optional.empty();
    }

    /** Defers only conditional publications, because nothing bounds the other requests. */
    @Override
    public void pause() {
        pauses++;
    }

    @Override
    public void resume() {
        if (--pauses <= 0 && !deferred.isEmpty()) {
            scheduleSend();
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
    public void countLostEvents(LongAdder counter) {
        lostEvents = counter;
    }

    @Override
    public void onEventLost() {
        LongAdder counter = lostEvents;
        if (counter != null) {
            counter.increment();
        }
    }

    @Override
    public boolean isOpen() {
        return !hasEnded;
    }

    @Override
    public CompletionStage<Void> whenClosed() {
        return closed.minimalCompletionStage();
    }

    @Override
    public boolean reserveMemory(long bytes) {
        return !hasEnded && session.tryChargeState(bytes);
    }

    @Override
    public void releaseMemory(long bytes) {
        if (!hasEnded) {
            session.memory().release(bytes);
        }
    }

    @Override
    public void close() {
        session.execute(
                () -> {
                    member.flush();
                    end();
                });
    }

    private void end() {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        member.end();
        client.close().forEach(request -> request.onResponse(SESSION_CLOSED));
        sendDeferred();
        subscriptions.clear();
        releaseLoop();
        closed.complete(null);
    }
}
