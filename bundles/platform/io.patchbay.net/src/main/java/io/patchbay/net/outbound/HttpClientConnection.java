package io.patchbay.net.outbound;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;
import io.patchbay.net.Deadline;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.ReadLimiter;
import io.patchbay.net.RemainingInput;
import io.patchbay.net.http.InboundHttpQueue;
import io.patchbay.net.http.IncomingBody;
import io.patchbay.net.http.OutgoingBody;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * The client side of an HTTP/1.1 connection. Sends a request while concurrently receiving the
 * response, with back-pressure from the response's subscriber. The timeout of a request measures
 * silence; see {@link #restartTimeout}. Confined to the event loop unless noted otherwise.
 */
final class HttpClientConnection extends ChannelInboundHandlerAdapter
        implements OutgoingBody.Callback, InboundHttpQueue.Handler {
    /** Shorter than typical server keep-alive timeouts, such as five seconds. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(4);

    /** A new connection looks the name up again, so this bounds the delay of a DNS change. */
    private static final Duration MAX_AGE = Duration.ofMinutes(1);

    /** One read is what a slow download holds in this connection. */
    static final int READ_BYTES = 8 * 1024;

    private static final byte[] EMPTY = {};

    private final Channel channel;
    private final NettyLoop loop;
    private final long openedNanos;
    private final IntSupplier readLimit = this::readLimit;
    private final ClientConnectionPool.Key key;
    private final ClientConnectionPool pool;
    private final Consumer<HttpClientCall> retry;
    private final InboundHttpQueue inboundQueue;
    private final ResponseDecoder decoder = new ResponseDecoder();
    private final Deadline deadline;
    private @Nullable HttpClientCall call;
    private @Nullable OutgoingBody requestBody;
    private @Nullable IncomingBody responseBody;
    private @Nullable Throwable ioError;
    private @Nullable RemainingInput remainingInput;
    private boolean isRequestSent;
    private boolean isInterim;
    private boolean isKeepAlive;
    private boolean endsWithClose;
    private int completedRequests;

    /**
     * Whether the end of the input has been decoded. The channel is closed before that, while the
     * decoder has yet to end a body that has no length.
     */
    private boolean isInputEnded;

    /**
     * Creates the handler.
     *
     * @param retry resends a call on a new connection if this one cannot complete it
     */
    HttpClientConnection(
            Channel channel,
            NettyLoop loop,
            ClientConnectionPool.Key key,
            ClientConnectionPool pool,
            Consumer<HttpClientCall> retry) {
        this.channel = channel;
        this.loop = loop;
        this.openedNanos = loop.nanoTime();
        this.key = key;
        this.pool = pool;
        this.retry = retry;
        this.inboundQueue = new InboundHttpQueue(channel, this);
        this.deadline = new Deadline(channel.eventLoop(), this::onTimeout);
    }

    /** Installs the handlers on the active channel, and sends the first request. */
    void install(HttpClientCall firstCall) {
        // A server may respond early, stop reading and close. Keep reading the response after a
        // write failure.
        channel.config().setOption(ChannelOption.AUTO_CLOSE, false);
        channel.pipeline().addLast(new HttpRequestEncoder(), decoder, this);
        ReadLimiter.attach(channel, readLimit);
        if (firstCall.response().isDone()) {
            channel.close(); // canceled while connecting
        } else {
            send(firstCall);
        }
    }

    /**
     * Sends the next request. May be called by any thread that took this connection from the pool.
     */
    void begin(HttpClientCall next) {
        // A task that another task schedules runs only after the loop has polled its sockets. Bytes
        // that already wait in this one then close the connection, and never pass for the response.
        EventLoop executor = channel.eventLoop();
        executor.execute(() -> executor.schedule(() -> sendOrRetry(next), 0, TimeUnit.NANOSECONDS));
    }

    private void sendOrRetry(HttpClientCall next) {
        if (next.response().isDone()) {
            release(); // canceled while waiting
        } else if (channel.isActive() && decoder.isReusable()) {
            send(next);
        } else {
            retry.accept(next);
        }
    }

    private void send(HttpClientCall next) {
        call = next;
        responseBody = null;
        requestBody = null;
        isRequestSent = false;
        restartTimeout();
        next.response()
                .whenComplete(
                        (response, failure) -> {
                            if (failure instanceof CancellationException) {
                                channel.eventLoop().execute(() -> cancel(next));
                            }
                        });
        var head = next.head(key.route());
        decoder.expectResponseTo(head.method());
        channel.write(head);
        if (next.request().stream().isEmpty()) {
            ByteBuf body = Unpooled.wrappedBuffer(next.request().body());
            OutgoingBody.writeSlices(channel, body, this::onWritten);
            onBodyEnd(LastHttpContent.EMPTY_LAST_CONTENT);
        } else {
            channel.flush();
            requestBody = new OutgoingBody(channel, this, next.request().length(), true, null);
            onProgress();
            next.request().stream().get().subscribe(requestBody);
        }
    }

    /**
     * Restarts the timeout after progress in either direction. It does not run while the subscriber
     * is slow, nor while the source of the request body is awaited before the response, because the
     * listener times those waits. During the response, nothing else would end an exchange in which
     * both sides are silent.
     */
    private void restartTimeout() {
        if (call == null) {
            return;
        }
        if (responseBody == null ? isAwaitingSource() : !inboundQueue.isEmpty()) {
            deadline.clear();
        } else {
            deadline.set(call.timeout());
        }
    }

    private boolean isAwaitingSource() {
        return requestBody != null && requestBody.isAwaitingSource();
    }

    private int readLimit() {
        if (remainingInput == null && !channel.config().isAutoRead() && !inboundQueue.isEmpty()) {
            remainingInput = loop.remainingInput(channel).orElse(null);
        }
        if (remainingInput == null) {
            return READ_BYTES;
        }
        inboundQueue.keepPaused();
        RemainingInput.stopPolling(channel); // TLS would repeat the empty read without end
        return 0;
    }

    private void cancel(HttpClientCall canceledCall) {
        if (call == canceledCall) {
            channel.close();
        }
    }

    @Override
    public void onProgress() {
        restartTimeout();
    }

    @Override
    public void onWritten(int bytes) {
        onProgress();
    }

    @Override
    public void onBodyEnd(LastHttpContent last) {
        onProgress();
        channel.writeAndFlush(last).addListener(sent -> isRequestSent = sent.isSuccess());
    }

    @Override
    public void onBodyError(Throwable cause) {
        String message = "the request body failed: " + cause.getMessage();
        abort(new OutboundException(Reason.REQUEST_BODY, message, cause, false));
    }

    private void abort(OutboundException cause) {
        fail(cause);
        channel.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HttpResponse head && call != null && head.status().code() == 101) {
            switchProtocols(call, head);
        } else if (message instanceof HttpObject part && call != null) {
            inboundQueue.add(part);
            restartTimeout();
        } else {
            ReferenceCountUtil.release(message);
            channel.close(); // bytes that belong to no response
        }
    }

    /**
     * Hands the channel to an {@link UpgradedConnection} if the request asked for this protocol.
     */
    private void switchProtocols(HttpClientCall upgradeCall, HttpResponse head) {
        String requested = upgradeCall.headers().get(HttpHeaderNames.UPGRADE);
        if (requested == null
                || head.decoderResult().isFailure()
                || !requested.equalsIgnoreCase(head.headers().get(HttpHeaderNames.UPGRADE))) {
            abort(
                    new OutboundException(
                            Reason.WRONG_PROTOCOL,
                            "the server switched to a protocol that was not requested"));
            return;
        }
        call = null;
        deadline.cancel();
        ReadLimiter.detach(channel, readLimit);
        var upgraded = new UpgradedConnection(channel, upgradeCall.timeout());
        channel.pipeline().remove(this);
        channel.pipeline().remove(HttpRequestEncoder.class);
        // The decoder is still running. It passes on the bytes that follow the response unchanged.
        channel.eventLoop()
                .execute(
                        () -> {
                            if (channel.pipeline().context(decoder) != null) {
                                channel.pipeline().remove(decoder);
                            }
                        });
        var response =
                new io.patchbay.api.http.HttpResponse(
                        101, headers(head), EMPTY, Optional.of(upgraded));
        if (!upgradeCall.response().complete(response)) {
            channel.close();
        }
    }

    @Override
    public boolean canHandle(HttpObject part) {
        boolean isEmpty = part instanceof HttpContent content && !content.content().isReadable();
        return responseBody == null
                || isEmpty
                || responseBody.hasDemand()
                || responseBody.isCanceled();
    }

    @Override
    public void handle(HttpObject part) {
        if (part.decoderResult().isFailure()) {
            Throwable cause = part.decoderResult().cause();
            if (cause instanceof PrematureChannelClosureException) {
                abort(explainDisconnect());
            } else {
                String message =
                        "the server sent no valid HTTP response; check the port, and whether it requires TLS";
                abort(new OutboundException(Reason.WRONG_PROTOCOL, message, cause, false));
            }
            return;
        }
        if (part instanceof HttpResponse head) {
            isInterim = head.status().codeClass() == HttpStatusClass.INFORMATIONAL;
            if (!isInterim) {
                onResponseHead(head);
            }
        }
        if (part instanceof HttpContent content && !isInterim && responseBody != null) {
            IncomingBody body = responseBody;
            body.push(content.content());
            if (content instanceof LastHttpContent && endsWithClose && ioError != null) {
                abort(explainDisconnect()); // the decoder takes a reset for the end of the body
            } else if (content instanceof LastHttpContent) {
                // pool the connection first, so that the subscriber can reuse it immediately
                onResponseComplete();
                body.complete();
            }
        }
    }

    private void onResponseHead(HttpResponse head) {
        isKeepAlive = HttpUtil.isKeepAlive(head);
        endsWithClose =
                !HttpUtil.isContentLengthSet(head) && !HttpUtil.isTransferEncodingChunked(head);
        var body = new IncomingBody(channel.eventLoop(), this::onDemandChanged, Long.MAX_VALUE);
        responseBody = body;
        var response =
                new io.patchbay.api.http.HttpResponse(
                        head.status().code(), headers(head), EMPTY, Optional.of(body));
        if (call != null) {
            call.response().complete(response);
        }
    }

    private static Map<String, List<String>> headers(HttpResponse head) {
        var headers = new LinkedHashMap<String, List<String>>();
        for (Map.Entry<String, String> header : head.headers()) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            headers.computeIfAbsent(name, key -> new ArrayList<>(1)).add(header.getValue());
        }
        return headers;
    }

    /** Handles new demand for the response body, or its cancellation. */
    private void onDemandChanged() {
        if (responseBody != null && responseBody.isCanceled()) {
            inboundQueue.clear();
            channel.close();
        } else if (responseBody != null) {
            boolean wasPaused = !inboundQueue.isEmpty();
            inboundQueue.drain();
            while (remainingInput != null && inboundQueue.isEmpty() && channel.isActive()) {
                if (!remainingInput.read(channel, READ_BYTES)) {
                    break;
                }
            }
            if (wasPaused) {
                restartTimeout();
            }
            handleDisconnect();
        }
    }

    /** Returns the connection to the pool if it is reusable, and closes it otherwise. */
    private void onResponseComplete() {
        call = null;
        completedRequests++;
        if (!isRequestSent && requestBody != null) {
            requestBody.cancel();
        }
        boolean isReusable =
                isRequestSent
                        && isKeepAlive
                        && decoder.isReusable()
                        && remainingInput == null
                        && loop.nanoTime() - openedNanos < MAX_AGE.toNanos();
        if (isReusable) {
            release();
        } else {
            inboundQueue.clear();
            channel.close();
        }
    }

    private void release() {
        deadline.set(IDLE_TIMEOUT);
        if (!channel.isActive() || !pool.add(key, this)) {
            channel.close();
        }
    }

    private void onTimeout() {
        if (call == null) {
            if (pool.remove(key, this)) {
                channel.close();
            }
        } else if (isAwaitingSource()) {
            abort(new OutboundException(Reason.REQUEST_BODY, "the request body has stalled"));
        } else {
            abort(call.timedOut());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!NettyChannels.isPeerFailure(cause)) {
            fail(cause);
        } else if (ioError == null) {
            ioError = cause;
        }
        channel.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        deadline.cancel();
        pool.remove(key, this);
        isInputEnded = true;
        handleDisconnect();
    }

    /**
     * Retries or fails the call once the channel is closed and all queued input has been processed.
     */
    private void handleDisconnect() {
        if (call == null || !isInputEnded || !inboundQueue.isEmpty()) {
            return;
        }
        HttpClientCall pendingCall = call;
        boolean mayBeStale =
                completedRequests > 0
                        && responseBody == null
                        && pendingCall.request().isRetryable();
        if (mayBeStale && !pendingCall.response().isDone()) {
            call = null;
            retry.accept(pendingCall);
        } else {
            fail(explainDisconnect());
        }
    }

    private OutboundException explainDisconnect() {
        String message = "the server closed the connection before the response was complete";
        Throwable cause = ioError == null ? new IOException(message) : ioError;
        if (isAwaitingSource()) {
            // Servers close the connections of slow uploads.
            return new OutboundException(Reason.REQUEST_BODY, message, cause, false);
        }
        if (completedRequests > 0 || responseBody != null) {
            return new OutboundException(Reason.CLOSED, message, cause, false);
        }
        if (key.route().trust() != null) {
            return key.route().tls().explain(cause, false);
        }
        String hint =
                "the server closed the connection without a response; check whether the port requires TLS";
        return new OutboundException(Reason.CLOSED, hint, cause, false);
    }

    private void fail(Throwable cause) {
        HttpClientCall failedCall = call;
        call = null;
        inboundQueue.clear();
        if (requestBody != null) {
            requestBody.cancel();
        }
        if (responseBody != null) {
            responseBody.fail(cause);
        }
        if (failedCall != null) {
            failedCall.response().completeExceptionally(cause);
        }
    }

    /** Closes the channel. Thread-safe. */
    void close() {
        channel.close();
    }
}
