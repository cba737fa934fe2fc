package io.patchbay.management.wamp;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Exchanges management calls with one node. Messages take turns in small frames, so that an upload
 * neither delays other calls nor is copied into the channel's queue. Confined to the channel's
 * event loop, except for {@link #call}; encoding and decoding run on other threads.
 */
final class CallChannel implements ConnectionHandler {

    private static final Logger LOG = LoggerFactory.getLogger(CallChannel.class);

    /** Half of the smallest {@code message.limit}. */
    private static final int FRAME_BYTES = 32 << 10;

    /** The memory for one message, which fits the largest upload. */
    private static final long MAX_MESSAGE_BYTES = 64 << 20;

    private static final int PART_OVERHEAD_BYTES = 32;
    private static final String ERROR = "error";
    private static final String ARGS = "args";
    private static final String KWARGS = "kwargs";

    private final ClusterChannel channel;
    private final String node;
    private final Function<Dict, CompletionStage<Payload>> server;
    private final Consumer<CallChannel> onClosed;
    private final AtomicLong lastId = new AtomicLong();
    private final Map<Long, PendingCall> pending = new ConcurrentHashMap<>();
    private final Map<Key, Inbound> inbound = new HashMap<>();
    private final Queue<Outbound> outbound = new ArrayDeque<>();
    private volatile boolean isClosed;

    private record Key(boolean isRequest, long id) {}

    private record PendingCall(CompletableFuture<Payload> response, CompletionStage<?> done) {}

    /**
     * @param server runs a request of the other node
     */
    CallChannel(
            ClusterChannel channel,
            String node,
            Function<Dict, CompletionStage<Payload>> server,
            Consumer<CallChannel> onClosed) {
        this.channel = channel;
        this.node = node;
        this.server = server;
        this.onClosed = onClosed;
    }

    /**
     * Sends a request. Thread-safe.
     *
     * @param realm the realm that is charged for the request and the response
     * @param done must complete when the response is no longer awaited or used
     */
    CompletionStage<Payload> call(Uri realm, Map<String, Object> request, CompletionStage<?> done) {
        var key = new Key(true, lastId.incrementAndGet());
        var response = new CompletableFuture<Payload>();
        pending.put(key.id, new PendingCall(response, done));
        done.thenRun(() -> abandon(key));
        if (isClosed) {
            response.completeExceptionally(disconnected());
        }
        Thread.startVirtualThread(
                () -> {
                    try {
                        send(key, realm, request);
                    } catch (RuntimeException e) {
                        response.completeExceptionally(toError(e));
                    }
                });
        return response;
    }

    /** Withdraws a request that has not left, so that it does not take effect much later. */
    private void abandon(Key key) {
        pending.remove(key.id);
        channel.loop()
                .execute(
                        () -> {
                            for (Outbound message : List.copyOf(outbound)) {
                                if (message.key.equals(key)
                                        && message.part == 0
                                        && message.offset == 0) {
                                    outbound.remove(message);
                                    message.budget.close();
                                }
                            }
                        });
    }

    private static DecodeBudget openBudget(Uri realm) {
        return NodeMemory.SHARED
                .realm(realm)
                .openDecodeBudget("a forwarded management call", MAX_MESSAGE_BYTES);
    }

    private void send(Key key, Uri realm, Map<String, Object> content) {
        DecodeBudget budget = openBudget(realm);
        try {
            if (!key.isRequest) {
                budget.charge(DecodeBudget.sizeOf(content)); // a request is charged by its caller
            }
            var message = new Outbound(key, realm, CallCodec.encode(content, budget), budget);
            channel.loop().execute(() -> enqueue(message));
        } catch (RuntimeException e) {
            budget.close();
            throw e;
        }
    }

    private void enqueue(Outbound message) {
        if (isClosed || (message.key.isRequest && !pending.containsKey(message.key.id))) {
            message.budget.close();
        } else {
            outbound.add(message);
            drained();
        }
    }

    @Override
    public void drained() {
        while (!outbound.isEmpty() && channel.pendingBytes() < FRAME_BYTES) {
            Outbound message = outbound.remove();
            byte[] frame = message.nextFrame().encode();
            if (message.part < message.parts.size()) {
                outbound.add(message);
            } else {
                message.budget.close();
            }
            channel.send(frame, frame.length, frame, 0, 0);
        }
    }

    @Override
    public void receive(byte[] data, int offset, int length) {
        UnknownData.decode(
                        ByteBuffer.wrap(data, offset, length), CallFrame::read, channel::onSkipped)
                .ifPresent(this::onFrame);
    }

    private void onFrame(CallFrame frame) {
        var key = new Key(frame.isRequest(), frame.id());
        Inbound message =
                inbound.computeIfAbsent(key, absent -> new Inbound(Uri.of(frame.realm())));
        if (message.add(frame)) {
            inbound.remove(key);
            Thread.startVirtualThread(
                    key.isRequest ? () -> serve(key.id, message) : () -> complete(key.id, message));
        }
    }

    private void serve(long id, Inbound request) {
        var key = new Key(false, id);
        CompletableFuture.completedStage(request)
                .thenApply(Inbound::decode)
                .thenCompose(server)
                .thenAcceptAsync(
                        result -> send(key, request.realm, toMessage(result, request.budget)),
                        Thread::startVirtualThread)
                .exceptionally(
                        failure -> {
                            WampException error = toError(failure);
                            request.budget.close(); // it may be exhausted
                            Map<String, Object> message =
                                    toMessage(error.payload(), request.budget);
                            message.put(ERROR, error.error().toString());
                            send(key, request.realm, message);
                            return null;
                        })
                .whenComplete((sent, failure) -> request.budget.close());
    }

    private static Map<String, Object> toMessage(Payload payload, DecodeBudget budget) {
        DecodedPayload values = payload.decode(budget);
        return new TreeMap<>(Map.of(ARGS, values.args(), KWARGS, values.kwargs()));
    }

    private void complete(long id, Inbound response) {
        PendingCall call = pending.get(id);
        if (call == null) {
            response.budget.close();
            return;
        }
        try {
            Dict message = response.decode();
            List<?> args = message.get(ARGS) instanceof List<?> list ? list : List.of();
            Payload payload = Payload.of(new ArrayList<Object>(args), message.dict(KWARGS).asMap());
            String error = message.string(ERROR);
            if (error == null) {
                call.response.complete(payload);
            } else {
                call.response.completeExceptionally(new WampException(Uri.of(error), payload));
            }
        } catch (RuntimeException e) {
            call.response.completeExceptionally(toError(e));
        } finally {
            call.done.thenRun(response.budget::close);
        }
    }

    private WampException toError(Throwable failure) {
        return switch (WampException.unwrap(failure)) {
            case WampException error -> error;
            case DecodeLimitException limit -> WampException.of(limit);
            case null, default -> {
                LOG.warn("Failed to exchange a management call with node {}", node, failure);
                yield ManagementError.exception(
                        ManagementError.INTERNAL_ERROR, "the call could not be forwarded");
            }
        };
    }

    private WampException disconnected() {
        return ManagementError.exception(
                WampError.UNAVAILABLE,
                "node " + node + " disconnected before it answered; the outcome is unknown");
    }

    @Override
    public void onProtocolViolation(String message) {
        // Never called on cluster channels.
    }

    @Override
    public void shutDown(Uri reason) {
        channel.close(CloseReason.NORMAL);
    }

    @Override
    public void closed() {
        isClosed = true;
        onClosed.accept(this);
        inbound.values().forEach(message -> message.budget.close());
        inbound.clear();
        outbound.forEach(message -> message.budget.close());
        outbound.clear();
        pending.values().forEach(call -> call.response.completeExceptionally(disconnected()));
    }

    private static final class Outbound {
        final Key key;
        final Uri realm;
        final List<byte[]> parts;
        final DecodeBudget budget;
        int part;
        int offset;

        Outbound(Key key, Uri realm, List<byte[]> parts, DecodeBudget budget) {
            this.key = key;
            this.realm = realm;
            this.parts = parts;
            this.budget = budget;
        }

        CallFrame nextFrame() {
            byte[] bytes = parts.get(part);
            int length = Math.min(FRAME_BYTES, bytes.length - offset);
            var frame =
                    new CallFrame(
                            key.isRequest,
                            key.id,
                            realm.toString(),
                            parts.size() - part - 1,
                            bytes.length,
                            ByteBuffer.wrap(bytes, offset, length));
            offset += length;
            if (offset == bytes.length) {
                part++;
                offset = 0;
            }
            return frame;
        }
    }

    private static final class Inbound {
        final Uri realm;
        final DecodeBudget budget;
        private final List<byte[]> parts = new ArrayList<>();
        private int offset;

        /** Set if the message does not fit. Its remaining frames are then discarded. */
        private @Nullable DecodeLimitException refusal;

        Inbound(Uri realm) {
            this.realm = realm;
            this.budget = openBudget(realm);
        }

        /** Returns whether the message is complete. */
        boolean add(CallFrame frame) {
            if (offset == 0 && refusal == null) {
                allocate(frame.partBytes());
            }
            int length = frame.data().remaining();
            if (refusal == null) {
                frame.data().get(parts.getLast(), offset, length);
            }
            offset += length;
            if (offset < frame.partBytes()) {
                return false;
            }
            offset = 0;
            return frame.partsLeft() == 0;
        }

        private void allocate(int bytes) {
            try {
                budget.charge(PART_OVERHEAD_BYTES + Integer.toUnsignedLong(bytes));
                parts.add(new byte[bytes]);
            } catch (DecodeLimitException e) {
                refusal = e;
                parts.clear();
                budget.close();
            }
        }

        Dict decode() {
            if (refusal != null) {
                throw refusal;
            }
            return CallCodec.decode(parts, budget);
        }
    }
}
