package io.patchbay.http.wamp;

import io.netty.channel.EventLoop;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.serializer.BatchReader;
import io.patchbay.api.serializer.Subprotocol;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.Peer;
import io.patchbay.http.Deadline;
import io.patchbay.transport.netty.MemoryBudget;
import io.patchbay.transport.netty.NettyLoop;
import io.patchbay.transport.netty.Traffic;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.DecodeBudget;
import io.patchbay.wamp.codec.MalformedDocument;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A connection that lives between requests: some bring messages, one at a time waits for those that
 * go to the client. It ends when no request has waited for too long. On its loop.
 */
final class RequestConnection implements Connection {
    /** How long a client may take to ask for what was sent before the connection was closed. */
    private static final Duration LINGER = Duration.ofSeconds(5);

    /** What is delivered before others have their turn. */
    private static final int TURN_BYTES = 64 * 1024;

    /** What may wait beyond one request while reading is off. */
    private static final int BACKLOG_BYTES_MAX = 1 << 20;

    /** A client that downloads this much per timeout is still busy with its last response. */
    private static final int PROGRESS_BYTES_MIN = 32 * 1024;

    /** The estimated heap size of an idle connection and its peer. */
    private static final int CONNECTION_BYTES = 4096;

    private final MemoryBudget budget;
    private final NettyLoop loop;
    private final ConnectionInfo info;
    private final Subprotocol subprotocol;
    private final Downstream downstream;
    private final EndpointSettings settings;
    private final Traffic.OfLoop traffic;
    private final Runnable onEnd;
    private final Deadline deadline;
    private final Outbox outbox = new Outbox();
    private final Deque<Upload> uploads = new ArrayDeque<>(2);
    private long uploadBytes;
    private HttpExchange download = HttpExchange.NONE;
    private long earlierDownloadBytes;
    private long writtenAtCheck;
    private @Nullable Peer peer;
    private @Nullable Receiver receiver;
    private @Nullable CloseReason closing;
    private boolean reading = true;
    private boolean delivering;
    private boolean flushing;
    private boolean ended;
    private volatile boolean trusted;
    private MemoryBudget.@Nullable Account account;

    /**
     * @param onEnd run once when no request can reach it any more
     */
    RequestConnection(
            EventLoop eventLoop,
            NettyLoop loop,
            ConnectionInfo info,
            Subprotocol subprotocol,
            Downstream downstream,
            EndpointSettings settings,
            Traffic traffic,
            MemoryBudget budget,
            Runnable onEnd) {
        this.budget = budget;
        this.loop = loop;
        this.info = info;
        this.subprotocol = subprotocol;
        this.downstream = downstream;
        this.settings = settings;
        this.traffic = traffic.of(loop);
        this.onEnd = onEnd;
        this.deadline = new Deadline(eventLoop, this::deadlinePassed);
    }

    /** The router has accepted the connection. */
    void attach(Peer accepted) {
        peer = accepted;
        deadline.set(settings.reconnectTimeout());
        if (!trusted) {
            distrust();
        }
    }

    /** Returns whether the client has authenticated. Thread-safe. */
    boolean isTrusted() {
        return trusted;
    }

    @Override
    public void trust() {
        trusted = true;
        closeAccount();
        download.trust();
    }

    @Override
    public void distrust() {
        trusted = false;
        if (account == null && !ended) {
            account = budget.open(() -> loop.execute(this::end));
            reserveMemory(
                    CONNECTION_BYTES
                            + DecodeBudget.sizeOf(info.cookies())
                            + outbox.waitingBytes()
                            + uploadBytes);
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

    /** Browsers send requests over several connections at once. */
    @Override
    public boolean isOrdered() {
        return false;
    }

    @Override
    public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        if (closing != null) {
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
    public long pendingBytes() {
        return ended ? 0 : outbox.waitingBytes();
    }

    @Override
    public long writtenBytes() {
        return earlierDownloadBytes + download.writtenBytes();
    }

    @Override
    public void setReading(boolean on) {
        reading = on;
        if (on && !uploads.isEmpty()) {
            deliverLater();
        }
    }

    @Override
    public void close(CloseReason reason) {
        if (closing != null) {
            return;
        }
        closing = reason;
        writtenAtCheck = writtenBytes();
        deadline.set(LINGER);
        deliverLater();
        flushLater();
    }

    /** A request that brings messages; it is answered once they are delivered. */
    void take(byte[] body, CompletableFuture<HttpResponse> answer) {
        if (closing != null || !reserveMemory(2L * body.length)) {
            answer.complete(Answers.notFound());
            return;
        }
        traffic.received(body.length);
        try {
            boolean isText = subprotocol.serializer().isText();
            var batch =
                    subprotocol.isBatched() ? new BatchReader(body, 0, body.length, isText) : null;
            uploads.addLast(new Upload(body, batch, answer));
            uploadBytes += body.length;
            if (uploadBytes - settings.messageLimitBytes() > BACKLOG_BYTES_MAX) {
                violated("more was sent than may wait");
            }
        } catch (MalformedDocument e) {
            violated(String.valueOf(e.getMessage()));
            answer.complete(Answers.error(400, "invalid_message"));
        }
        if (!delivering) {
            deliver();
        }
    }

    private void deliverLater() {
        if (!delivering) {
            delivering = true;
            loop.execute(this::deliver);
        }
    }

    private void deliver() {
        delivering = false;
        int left = TURN_BYTES;
        while (reading && closing == null && peer != null && !uploads.isEmpty()) {
            if (left <= 0) {
                deliverLater();
                return;
            }
            Upload next = uploads.getFirst();
            try {
                left -= next.deliver(peer);
                traffic.delivered(1);
            } catch (MalformedDocument e) {
                violated(String.valueOf(e.getMessage()));
            }
            if (next.isDone() && closing != CloseReason.PROTOCOL_VIOLATION) {
                uploads.removeFirst();
                uploadBytes -= next.length();
                next.answer(HttpResponse.of(downstream.success()));
            }
        }
        if (closing != null) {
            refuseUploads();
        }
    }

    /** The first of them is to blame, if one is. */
    private void refuseUploads() {
        if (closing == CloseReason.PROTOCOL_VIOLATION && !uploads.isEmpty()) {
            uploads.removeFirst().answer(Answers.error(400, "invalid_message"));
        }
        uploads.forEach(upload -> upload.answer(Answers.notFound()));
        uploads.clear();
    }

    private void violated(String what) {
        if (peer != null) {
            peer.violated(what);
        }
        close(CloseReason.PROTOCOL_VIOLATION);
    }

    /** A request for messages, which takes the place of the one before. */
    void receive(HttpRequest request, CompletableFuture<HttpResponse> answer) {
        if (ended) {
            answer.complete(Answers.notFound());
            return;
        }
        Receiver former = receiver;
        receiver = null;
        if (former != null) {
            former.replaced();
        }
        Optional<Receiver> begun =
                downstream.receive(
                        new Downstream.Asked(
                                request, subprotocol, outbox, loop, this::flushLater, answer));
        if (begun.isEmpty()) {
            answer.complete(Answers.error(410, "messages_lost"));
            end();
            return;
        }
        receiver = begun.get();
        earlierDownloadBytes = writtenBytes();
        writtenAtCheck = earlierDownloadBytes;
        download = request.exchange();

        if (trusted) {
            download.trust();
        }
        request.exchange().onGone(() -> loop.execute(() -> lost(begun.get())));
        if (closing == null) {
            deadline.set(downstream.patience());
        }
        flush();
    }

    private void lost(Receiver gone) {
        if (ended) {
            return;
        }
        if (receiver == gone) {
            writtenAtCheck = writtenBytes();
            asksNoMore();
        }
        if (gone.lost(outbox)) {
            flushLater();
        } else {
            end();
        }
    }

    private void asksNoMore() {

        receiver = null;
        if (closing == null) {
            deadline.set(settings.reconnectTimeout());
        }
    }

    private void flushLater() {
        if (!flushing) {
            flushing = true;
            loop.execute(this::flush);
        }
    }

    private void flush() {
        flushing = false;
        if (ended) {
            return;
        }
        boolean waited = !outbox.isEmpty();
        if (receiver != null && !receiver.send(outbox)) {
            asksNoMore();
        }
        if (outbox.isEmpty() && closing != null) {
            end();
        } else if (outbox.isEmpty() && waited && peer != null) {
            peer.drained();
        }
    }

    private void deadlinePassed() {
        long written = writtenBytes();
        boolean downloading = written - writtenAtCheck >= PROGRESS_BYTES_MIN;
        writtenAtCheck = written;
        if (closing != null || receiver == null) {
            if (downloading && closing != CloseReason.TOO_SLOW) {
                deadline.set(settings.reconnectTimeout());
            } else {
                end();
            }
        } else if (receiver.idle()) {
            deadline.set(downstream.patience());
        } else {
            asksNoMore();
        }
    }

    /** Has the session end with GOODBYE, and the connection after it. */
    void shutDown() {
        if (peer != null && closing == null) {
            peer.shutDown(WampError.SYSTEM_SHUTDOWN);
        }
    }

    /** Ends it at once: what waits is lost. */
    void end() {
        if (ended) {
            return;
        }
        ended = true;
        closeAccount();
        closing = closing == null ? CloseReason.NORMAL : closing;
        deadline.end();
        refuseUploads();
        if (receiver != null) {
            receiver.ended();
            receiver = null;
        }
        if (peer != null) {
            peer.closed();
            peer = null;
        }
        onEnd.run();
    }
}
