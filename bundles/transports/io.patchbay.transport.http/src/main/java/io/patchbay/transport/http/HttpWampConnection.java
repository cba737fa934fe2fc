package io.patchbay.transport.http;

import io.netty.channel.EventLoop;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.net.Deadline;
import io.patchbay.net.EventLoops;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.TrafficCounters;
import io.patchbay.spi.transport.BatchReader;
import io.patchbay.spi.transport.SharedMessage;
import io.patchbay.spi.transport.SharingConnection;
import io.patchbay.spi.transport.Subprotocol;
import io.patchbay.support.concurrent.Turn;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.MalformedDocumentException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * A logical WAMP connection that spans HTTP requests. Send requests carry inbound messages, and one
 * receive request at a time carries outbound messages. The connection closes if no receive request
 * arrives within the reconnect timeout. Confined to the event loop.
 */
final class HttpWampConnection implements SharingConnection {
    /** The time that a client has to fetch pending messages after closing starts. */
    private static final Duration LINGER = Duration.ofSeconds(5);

    /** The number of bytes delivered before yielding to other connections. */
    private static final int MAX_BYTES_PER_ITERATION = 64 * 1024;

    /** The number of bytes that may be queued beyond the message limit while reading is paused. */
    private static final int MAX_BACKLOG_BYTES = 1 << 20;

    /** The estimated heap size of an idle connection and its peer. */
    private static final int CONNECTION_BYTES = 4096;

    /** An HTTP connection buffers about this much of a response, even if it is shared. */
    private static final int MAX_COPIED_BYTES = 128 * 1024;

    /** The part of the replay buffer that {@link #CONNECTION_BYTES} covers. */
    private static final int UNCHARGED_REPLAY_BYTES = 1024;

    private static final Duration MEMORY_RETRY_DELAY = Duration.ofMillis(100);

    private final MemoryBudget budget;
    private final NettyLoop loop;
    private final ConnectionInfo info;
    private final Subprotocol subprotocol;
    private final DeliveryStrategy deliveryMode;
    private final TrafficCounters.PerLoop traffic;
    private final Runnable onClosed;
    private final Deadline deadline;
    private final ReconnectTimeout reconnectTimeout;
    private final SequencedMessageQueue outbox = new SequencedMessageQueue();
    private final Deque<SendRequest> sendRequests = new ArrayDeque<>(2);
    private long queuedBytes;
    private HttpExchange download = HttpExchange.NONE;
    private long earlierDownloadBytes;
    private @Nullable ConnectionHandler handler;
    private @Nullable ReceiveRequest receiveRequest;
    private @Nullable CloseReason closeReason;
    private boolean reading = true;
    private final Turn delivery;
    private boolean flushScheduled;
    private boolean retryScheduled;
    private boolean closed;
    private volatile boolean trusted;
    private @Nullable MemoryAccount account;
    private @Nullable MemoryAccount replayAccount;
    private volatile Uri realm = Uri.of("(none)");

    /**
     * Creates a connection.
     *
     * @param onClosed run once when the connection has closed
     */
    HttpWampConnection(
            EventLoops loops,
            ConnectionInfo info,
            Subprotocol subprotocol,
            DeliveryStrategy deliveryMode,
            TrafficCounters traffic,
            Runnable onClosed) {
        EventLoop eventLoop = loops.workers().next();
        this.budget = loops.unauthenticatedBudget();
        this.loop = loops.loop(eventLoop);
        this.delivery = new Delivery();
        this.info = info;
        this.subprotocol = subprotocol;
        this.deliveryMode = deliveryMode;
        this.traffic = traffic.forLoop(loop);
        this.onClosed = onClosed;
        this.deadline = new Deadline(eventLoop, this::onTimeout);
        this.reconnectTimeout = new ReconnectTimeout(deliveryMode.reconnectTimeout());
    }

    /** Sets the handler once the router has accepted the connection. */
    void attach(ConnectionHandler newHandler) {
        handler = newHandler;
        awaitNextReceive();
        if (!trusted) {
            markUnauthenticated();
        }
    }

    /** Returns whether the client has authenticated. Thread-safe. */
    boolean isTrusted() {
        return trusted;
    }

    /** Returns the realm of the most recent session. Thread-safe. */
    Uri realm() {
        return realm;
    }

    @Override
    public void chargeTo(Uri newRealm, long session) {
        realm = newRealm;
    }

    @Override
    public long overheadBytes() {
        return (long) CONNECTION_BYTES + deliveryMode.replayBytes();
    }

    @Override
    public void abort() {
        loop.execute(this::closeNow);
    }

    @Override
    public void markAuthenticated() {
        trusted = true;
        closeAccount();
        download.markAuthenticated(realm);
    }

    @Override
    public void markUnauthenticated() {
        trusted = false;
        if (account == null && !closed) {
            account =
                    budget.open(
                            "the connection from " + info.remote(),
                            () -> loop.execute(this::closeNow));
            long buffered = outbox.pendingBytes() + queuedBytes;
            reserveMemory(
                    CONNECTION_BYTES
                            + DecodeBudget.sizeOf(info.cookies())
                            + info.headers().sizeBytes()
                            + buffered);
        }
    }

    @Override
    public boolean reserveMemory(long bytes) {
        return account == null || account.reserve(bytes);
    }

    @Override
    public Runnable retainMemory() {
        return account == null ? () -> {} : account.retain();
    }

    private void closeAccount() {
        if (account != null) {
            account.close();
            account = null;
        }
    }

    @Override
    public NettyLoop loop() {
        return loop;
    }

    @Override
    public ConnectionInfo info() {
        return info;
    }

    @Override
    public int maxMessageBytes() {
        return Integer.MAX_VALUE;
    }

    /** Returns false, because browsers send requests concurrently over several connections. */
    @Override
    public boolean isOrdered() {
        return false;
    }

    @Override
    public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        if (closeReason != null) {
            return;
        }
        byte[] message = Arrays.copyOf(head, headLength + tailLength);
        System.arraycopy(tail, tailOffset, message, headLength, tailLength);
        outbox.add(message);
        reserveMemory(message.length);
        traffic.sent(message.length);
        flushLater();
    }

    @Override
    public int maxCopiedBytes() {
        return MAX_COPIED_BYTES;
    }

    @Override
    public void send(SharedMessage message) {
        if (closeReason != null) {
            message.release();
            return;
        }
        outbox.add(message);
        message.budget().onWriteDeferred();
        traffic.sent(message.bytes().length);
        flushLater();
    }

    @Override
    public long pendingSharedBytes() {
        return outbox.pendingSharedBytes();
    }

    @Override
    public long pendingBytes() {
        return closed ? 0 : outbox.pendingBytes();
    }

    @Override
    public long writtenBytes() {
        return earlierDownloadBytes + download.writtenBytes();
    }

    @Override
    public void setReading(boolean enabled) {
        reading = enabled;
        delivery.runLater();
    }

    @Override
    public void close(CloseReason reason) {
        if (closeReason != null) {
            return;
        }
        closeReason = reason;
        reconnectTimeout.resetProgress(writtenBytes());
        reconnectTimeout.expireAtNextCheck();
        deadline.set(LINGER);
        delivery.runLater();
        flushLater();
    }

    /** Queues a send request. The response is completed once its messages have been delivered. */
    void handleSend(HttpRequest request, CompletableFuture<HttpResponse> response) {
        byte[] body = request.body();
        if (closeReason != null || !reserveMemory(2L * body.length)) {
            response.complete(TransportResponses.notFound());
            return;
        }
        traffic.received(body.length);
        try {
            boolean isText = subprotocol.serializer().isText();
            var batch =
                    subprotocol.isBatched() ? new BatchReader(body, 0, body.length, isText) : null;
            var send = new SendRequest(body, batch, response);
            sendRequests.addLast(send);
            request.exchange().onAbort(() -> loop.execute(() -> onSendAborted(send)));
            queuedBytes += body.length;
            if (queuedBytes - deliveryMode.endpoint().messageLimitBytes() > MAX_BACKLOG_BYTES) {
                onProtocolViolation("inbound queue limit exceeded by pending send requests");
            }
        } catch (MalformedDocumentException e) {
            onProtocolViolation(String.valueOf(e.getMessage()));
            response.complete(TransportResponses.error(400, "invalid_message"));
        }
        delivery.run();
    }

    /** The charge of an HTTP request ends with it, but its messages stay queued. */
    private void onSendAborted(SendRequest send) {
        if (!send.isAnswered()) {
            MemoryBudget payer = trusted ? NodeMemory.SHARED.realm(realm).input() : budget;
            send.chargeTo(payer.open("a queued message from " + info.remote(), this::abort));
        }
    }

    /** Delivers the messages in the realm's turn, because a tenant controls what each one costs. */
    private final class Delivery extends Turn {
        private int deliveredBytes;

        Delivery() {
            super(loop.incrementalTasks());
        }

        @Override
        protected Uri realm() {
            return realm;
        }

        @Override
        protected boolean hasWork() {
            return !sendRequests.isEmpty() && (closeReason != null || (reading && handler != null));
        }

        @Override
        protected boolean runNext() {
            if (closeReason != null) {
                rejectSendRequests();
                return false;
            }
            SendRequest next = sendRequests.getFirst();
            try {
                deliveredBytes += next.deliverNext(Objects.requireNonNull(handler));
                traffic.delivered(1);
            } catch (MalformedDocumentException e) {
                onProtocolViolation(String.valueOf(e.getMessage()));
            }
            if (next.isDone() && closeReason != CloseReason.PROTOCOL_VIOLATION) {
                sendRequests.removeFirst();
                queuedBytes -= next.length();
                next.respond(HttpResponse.of(deliveryMode.successStatus()));
            }
            boolean mayContinue = deliveredBytes < MAX_BYTES_PER_ITERATION;
            deliveredBytes = mayContinue ? deliveredBytes : 0;
            return mayContinue;
        }
    }

    /** Rejects all queued send requests. A protocol violation is attributed to the first one. */
    private void rejectSendRequests() {
        if (closeReason == CloseReason.PROTOCOL_VIOLATION && !sendRequests.isEmpty()) {
            sendRequests.removeFirst().respond(TransportResponses.error(400, "invalid_message"));
        }
        sendRequests.forEach(request -> request.respond(TransportResponses.notFound()));
        sendRequests.clear();
    }

    private void onProtocolViolation(String reason) {
        if (handler != null) {
            handler.onProtocolViolation(reason);
        }
        close(CloseReason.PROTOCOL_VIOLATION);
    }

    /** Handles a receive request, replacing the previous one. */
    void handleReceive(HttpRequest request, CompletableFuture<HttpResponse> response) {
        if (closed) {
            response.complete(TransportResponses.notFound());
            return;
        }
        ReceiveRequest previous = receiveRequest;
        receiveRequest = null;
        if (previous != null) {
            previous.onReplaced();
        }
        if (!tryResume(request)) {
            response.complete(TransportResponses.error(410, "messages_lost"));
            closeNow();
            return;
        }
        var context =
                new DeliveryStrategy.ReceiveContext(
                        subprotocol, outbox, loop, this::flushLater, response);
        ReceiveRequest opened = deliveryMode.receive(context);
        receiveRequest = opened;
        earlierDownloadBytes = writtenBytes();
        reconnectTimeout.resetProgress(earlierDownloadBytes);
        download = request.exchange();

        if (trusted) {
            download.markAuthenticated(realm);
        }
        request.exchange().onAbort(() -> loop.execute(() -> onReceiveAborted(opened)));
        if (closeReason == null) {
            deadline.set(deliveryMode.idleTimeout());
        }
        flush();
    }

    /**
     * Rewinds the outbox to just after the message identified by {@code Last-Event-ID}, if the
     * header is present.
     *
     * @return false if the ID is invalid or later messages have been evicted
     */
    private boolean tryResume(HttpRequest request) {
        String lastEventId = String.join(",", request.header("last-event-id"));
        try {
            return lastEventId.isEmpty() || outbox.rewind(Long.parseLong(lastEventId));
        } catch (NumberFormatException e) {
            return false;
        }
    }

    private void onReceiveAborted(ReceiveRequest aborted) {
        if (closed) {
            return;
        }
        if (receiveRequest == aborted) {
            reconnectTimeout.resetProgress(writtenBytes());
            awaitNextReceive();
        }
        if (aborted.onAborted(outbox)) {
            flushLater();
        } else {
            closeNow();
        }
    }

    private void awaitNextReceive() {
        receiveRequest = null;
        if (closeReason == null) {
            reconnectTimeout.restart();
            deadline.set(reconnectTimeout.checkInterval());
        }
    }

    private void flushLater() {
        if (!flushScheduled) {
            flushScheduled = true;
            loop.execute(this::flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        if (closed) {
            return;
        }
        boolean hadPending = !outbox.isEmpty();
        if (receiveRequest != null && !receiveRequest.send(outbox)) {
            awaitNextReceive();
        }
        chargeReplayBuffer();
        retrySharedMessageLater();
        if (outbox.isEmpty() && closeReason != null) {
            closeNow();
        } else if (outbox.isEmpty() && hadPending && handler != null) {
            handler.drained();
        }
    }

    /**
     * Charges the response that a long-poll client has yet to acknowledge. Without room for it, the
     * response cannot be repeated.
     */
    private void chargeReplayBuffer() {
        long bytes = outbox.ownReplayBytes() - deliveryMode.replayBytes();
        if (bytes <= UNCHARGED_REPLAY_BYTES) {
            closeReplayAccount();
            return;
        }
        if (replayAccount == null) {
            replayAccount =
                    NodeMemory.SHARED
                            .realm(realm)
                            .open(
                                    "the last response to " + info.remote(),
                                    () -> loop.execute(this::dropReplayBuffer));
        }
        long growth = bytes - replayAccount.bytes();
        if (growth <= 0) {
            replayAccount.shrinkTo(bytes);
        } else if (!replayAccount.tryReserve(growth, MemoryBudget.Use.TRAFFIC)) {
            dropReplayBuffer();
        }
    }

    private void dropReplayBuffer() {
        outbox.trimReplayBuffer(0);
        closeReplayAccount();
    }

    private void closeReplayAccount() {
        if (replayAccount != null) {
            replayAccount.close();
            replayAccount = null;
        }
    }

    /** Nothing signals that the budget has room for the next slice again. */
    private void retrySharedMessageLater() {
        if (receiveRequest != null && outbox.isNextShared() && !retryScheduled) {
            retryScheduled = true;
            Runnable retry =
                    () -> {
                        retryScheduled = false;
                        flush();
                    };
            loop.schedule(retry, MEMORY_RETRY_DELAY);
        }
    }

    private void onTimeout() {
        if (closeReason != null || receiveRequest == null) {
            if (closeReason != CloseReason.TOO_SLOW && reconnectTimeout.check(writtenBytes())) {
                deadline.set(reconnectTimeout.checkInterval());
            } else {
                closeNow();
            }
            return;
        }
        reconnectTimeout.resetProgress(writtenBytes());
        if (receiveRequest.onIdle()) {
            deadline.set(deliveryMode.idleTimeout());
        } else {
            awaitNextReceive();
        }
    }

    /** Ends the session, after which the connection closes. */
    void shutDown() {
        if (handler != null && closeReason == null) {
            handler.shutDown(WampError.SYSTEM_SHUTDOWN);
        }
    }

    /** Closes immediately, discarding pending messages. */
    void closeNow() {
        if (closed) {
            return;
        }
        closed = true;
        closeAccount();
        closeReplayAccount();
        outbox.clear();
        closeReason = closeReason == null ? CloseReason.NORMAL : closeReason;
        deadline.cancel();
        rejectSendRequests();
        if (receiveRequest != null) {
            receiveRequest.onClosed();
            receiveRequest = null;
        }
        if (handler != null) {
            handler.closed();
            handler = null;
        }
        onClosed.run();
    }
}
