package io.patchbay.http.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.http.message.RequestHead;
import io.patchbay.http.spi.HttpUpgrade;
import io.patchbay.net.ChannelMemoryAccount;
import io.patchbay.net.Deadline;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.ReadLimiter;
import io.patchbay.net.ShutdownEvent;
import io.patchbay.net.http.InboundHttpQueue;
import io.patchbay.net.http.OutgoingBody;
import io.patchbay.net.outbound.UpgradedConnection;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.concurrent.Turn;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;

/**
 * The server side of an HTTP connection. It routes one request at a time and starts the next only
 * after the response has been written. This keeps pipelined responses in order and applies
 * back-pressure to a client that does not read. Confined to the event loop.
 */
final class HttpServerConnection extends ChannelInboundHandlerAdapter
        implements ResponseWriter.Callback, InboundHttpQueue.Handler {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServerConnection.class);

    /** The time that a client that is still sending has to read the final response. */
    private static final Duration LINGER = Duration.ofSeconds(1);

    /** Rejection statuses after which the connection can stay open. */
    private static final Set<HttpResponseStatus> KEEP_ALIVE_REJECTIONS =
            Set.of(HttpResponseStatus.NOT_FOUND, HttpResponseStatus.METHOD_NOT_ALLOWED);

    /** All requests share one realm's part of the time, because their realm is not yet known. */
    private static final Uri HTTP_REALM = Uri.of("(http)");

    private static final int SMALL_READ_BYTES = 8 * 1024;

    /** The limit of reads until the version of HTTP is known. */
    static final IntSupplier INITIAL_READ_LIMIT = () -> SMALL_READ_BYTES;

    private enum Phase {
        /** Between requests. */
        IDLE,
        /** A request is being received. */
        RECEIVING,
        /** The route is handling the request; a streamed body may still be arriving. */
        HANDLING,
        /** The response is being written. */
        WRITING,
        /** The response has been sent; the rest of the request body is discarded. */
        DRAINING,
        /** The final response has been sent; all input is discarded. */
        CLOSING
    }

    private final Channel channel;
    private final ListenerContext listenerContext;
    private final Deadline deadline;
    private final ResponseWriter responseWriter;
    private final InboundHttpQueue inboundQueue;
    private final ChannelMemoryAccount memory;
    private final IncrementalTaskQueue turns;
    private final IntSupplier readLimit = this::readLimit;
    private long lingerEndNanos;
    private boolean awaitsTurn;
    private boolean hasTurn;

    private @Nullable InboundRequest currentRequest;
    private Phase phase = Phase.IDLE;
    private boolean closeAfterResponse;
    private long generation;

    HttpServerConnection(Channel channel, ListenerContext listenerContext) {
        this.channel = channel;
        this.listenerContext = listenerContext;
        this.deadline = new Deadline(channel.eventLoop(), this::onTimeout);
        this.responseWriter = new ResponseWriter(channel, listenerContext, deadline, this);
        this.inboundQueue = new InboundHttpQueue(channel, this);
        this.memory = ChannelMemoryAccount.of(channel);
        this.turns = listenerContext.loops().loop(channel.eventLoop()).incrementalTasks();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        deadline.set(listenerContext.limits().requestTimeout());
        ReadLimiter.attach(channel, readLimit);
    }

    /**
     * Leaves a body in the socket until its handler asks for it. Reads stay small while it is then
     * aggregated, because the connection remains charged for its last read.
     */
    private int readLimit() {
        InboundRequest handled = phase == Phase.HANDLING ? currentRequest : null;
        boolean isSmall =
                phase == Phase.IDLE
                        || (handled != null
                                && (!handled.waitsForClient() || handled.isReadingDeferredBody()));
        return isSmall ? SMALL_READ_BYTES : Integer.MAX_VALUE;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        ReadLimiter.detach(channel, readLimit);
        deadline.cancel();
        inboundQueue.clear();
        if (currentRequest != null) {
            currentRequest.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        phase = Phase.CLOSING;
        abortRequest("The client closed the connection");
        deadline.cancel();
        inboundQueue.clear();
        ctx.fireChannelInactive();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        if (phase == Phase.CLOSING
                && msg instanceof HttpContent
                && System.nanoTime() - lingerEndNanos < 0) {
            // Many clients read the response only after they have sent the whole body.
            deadline.set(LINGER);
        }
        if (phase == Phase.CLOSING || memory.isShed() || !(msg instanceof HttpObject part)) {
            ReferenceCountUtil.release(msg);
            return;
        }
        inboundQueue.add(part);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof ShutdownEvent)) {
            ctx.fireUserEventTriggered(event);
        } else if (phase == Phase.IDLE) {
            ctx.close();
        } else {
            closeAfterResponse = true;
        }
    }

    /** Responds with 400 if the codec cannot convert an HTTP/2 request to HTTP/1.1 objects. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (currentRequest == null
                && cause instanceof DecoderException
                && channel instanceof Http2StreamChannel) {
            rejectMalformedHead();
        } else {
            onFailed(cause);
        }
    }

    private void rejectMalformedHead() {
        currentRequest = newRequest(RequestHead.placeholder());
        reject(HttpResponseStatus.BAD_REQUEST);
    }

    @Override
    public void onFailed(Throwable cause) {
        if (cause instanceof Http2Exception) {
            NettyChannels.logPeerFailure("HTTP/2", channel, cause);
        } else {
            NettyChannels.logFailure("HTTP", channel, cause);
        }
        closeWithError(cause instanceof Http2Exception e ? e.error() : Http2Error.INTERNAL_ERROR);
    }

    /**
     * Closes the connection, or resets the HTTP/2 stream with an error code. Closing a stream sends
     * CANCEL, which Netty does not count towards the limit on resets (CVE-2025-55163).
     */
    private void closeWithError(Http2Error error) {
        if (channel instanceof Http2StreamChannel) {
            channel.writeAndFlush(new DefaultHttp2ResetFrame(error));
        }
        channel.close();
    }

    /** Starts the request timeout when the first bytes of a request arrive. */
    void onBytesRead() {
        if (phase == Phase.IDLE) {
            phase = Phase.RECEIVING;
            deadline.set(listenerContext.limits().requestTimeout());
        }
    }

    @Override
    public boolean canHandle(HttpObject part) {
        return switch (phase) {
            case IDLE, RECEIVING -> mayRunNow();
            case DRAINING -> true;
            case HANDLING, WRITING -> currentRequest().canAccept(part);
            case CLOSING -> false;
        };
    }

    /**
     * Returns whether input may be handled now, and otherwise waits for a turn. While connections
     * wait, each gets one request per turn, so that a new one is not stuck behind pipelines.
     */
    private boolean mayRunNow() {
        if (!hasTurn
                && !awaitsTurn
                && (turns.hasTasks(HTTP_REALM) || !turns.mayRunNow(HTTP_REALM))) {
            awaitsTurn = true;
            Turn.resumeInput(turns, HTTP_REALM, this::takeTurn);
        }
        return !awaitsTurn;
    }

    private void takeTurn() {
        awaitsTurn = false;
        hasTurn = true;
        try {
            if (!inboundQueue.isEmpty()) { // otherwise the channel is closed or has been upgraded
                inboundQueue.drain();
            }
        } catch (RuntimeException e) {
            onFailed(e);
        } finally {
            hasTurn = false;
        }
    }

    @Override
    public void handle(HttpObject part) {
        turns.runInTurn(HTTP_REALM, () -> handleInTurn(part));
    }

    private void handleInTurn(HttpObject part) {
        onBytesRead();
        if (part instanceof HttpRequest head) {
            currentRequest = newRequest(RequestHead.of(head));
            if (currentRequest.memory().isDenied()) {
                currentRequest.close();
                currentRequest = null;
                abort();
                return;
            }
        } else if (currentRequest == null) {
            // The codec takes HTTP/2 headers without a method for trailers.
            rejectMalformedHead();
            return;
        }
        if (part.decoderResult().isFailure()) {
            reject(statusOf(part.decoderResult().cause()));
            return;
        }
        if (part instanceof HttpRequest) {
            beginRequest(currentRequest());
        }
        if (part instanceof HttpContent content) {
            handleContent(currentRequest(), content);
        }
    }

    private InboundRequest newRequest(RequestHead head) {
        if (currentRequest != null) {
            currentRequest.close();
        }
        return new InboundRequest(listenerContext, head, channel.eventLoop(), memory, this::shed);
    }

    /** Ends the current request if the memory budget has shed it. */
    private void shed() {
        InboundRequest current = currentRequest;
        if (current == null || !current.memory().isShed()) {
            return;
        }
        if (phase == Phase.RECEIVING || phase == Phase.HANDLING) {
            reject(current.memory().shedStatus());
        }
        if (phase == Phase.CLOSING && current.memory().isMostlyBody()) {
            lingerEndNanos = System.nanoTime();
        } else {
            abort();
        }
    }

    /** Closes the connection or stream without waiting for the client to read. */
    private void abort() {
        phase = Phase.CLOSING;
        channel.unsafe().close(channel.newPromise());
    }

    private static HttpResponseStatus statusOf(Throwable failure) {
        return switch (failure) {
            case TooLongHttpLineException e -> HttpResponseStatus.REQUEST_URI_TOO_LONG;
            case TooLongHttpHeaderException e -> HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
            default -> HttpResponseStatus.BAD_REQUEST;
        };
    }

    private void beginRequest(InboundRequest request) {
        request.route();
        if (request.rejection().isPresent()) {
            if (request.head().hasBody()) {
                dispatch(request);
            }
        } else if (request.isStreamed()) {
            request.startStreaming(this::onBodyDemand);
            dispatch(request);
        } else {
            deadline.set(request.bodyTimeout());
            sendContinueIfExpected(request);
        }
    }

    /** Sends {@code 100 Continue} if the client is waiting for it. */
    private void sendContinueIfExpected(InboundRequest request) {
        if (request.claimContinue()) {
            channel.writeAndFlush(
                    new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
    }

    /** Resumes reading when the handler requests more of a streamed body. */
    private void onBodyDemand() {
        if (phase == Phase.HANDLING || phase == Phase.WRITING) {
            if (currentRequest().isReadingDeferredBody()) {
                deadline.set(currentRequest().bodyTimeout());
            }
            onBodyProgress(currentRequest());
            inboundQueue.drain();
        }
    }

    private void handleContent(InboundRequest request, HttpContent content) {
        if (phase == Phase.DRAINING) {
            request.discard(content);
            if (request.isBodyComplete()) {
                awaitNextRequest();
            }
        } else if (phase == Phase.RECEIVING || request.canAccept(content)) {
            request.addContent(content)
                    .ifPresentOrElse(this::reject, () -> onBodyProgress(request));
        }
    }

    private void onBodyProgress(InboundRequest request) {
        if (phase == Phase.RECEIVING && request.isBodyComplete()) {
            dispatch(request);
        } else if (phase == Phase.RECEIVING) {
            request.resetDeadlineOnProgress(deadline);
        } else if (phase == Phase.HANDLING && request.waitsForClient()) {
            if (request.isReadingDeferredBody()) {
                request.resetDeadlineOnProgress(deadline);
            } else {
                deadline.set(request.bodyTimeout());
            }
            sendContinueIfExpected(request);
        } else if (phase == Phase.HANDLING) {
            deadline.set(request.responseTimeout());
        }
    }

    /** Rejects the request after an unrecoverable error and closes the connection. */
    private void reject(HttpResponseStatus status) {
        if (phase == Phase.WRITING || phase == Phase.DRAINING) {
            closeWithError(Http2Error.PROTOCOL_ERROR);
        } else {
            generation++; // ignore the route's response to the aborted body
            abortRequest("Request rejected with status " + status);
            listenerContext.counters().rejected(status.code());
            respond(ResponseWriter.problem(status), false);
        }
    }

    private void dispatch(InboundRequest request) {
        phase = Phase.HANDLING;
        hasTurn = false;
        deadline.set(request.responseTimeout());
        if (request.rejection().isPresent()) {
            HttpResponseStatus status = request.rejection().get();
            listenerContext.counters().rejected(status.code());
            respond(ResponseWriter.problem(status), KEEP_ALIVE_REJECTIONS.contains(status));
            return;
        }
        try {
            if (request.upgrade().isPresent()) {
                upgrade(request, request.upgrade().get());
            } else {
                invokeHandler(request);
            }
        } catch (RuntimeException | Error e) {
            fail(request.head().path(), e);
        }
    }

    private void invokeHandler(InboundRequest request) {
        long requestGeneration = ++generation;
        request.handle()
                .whenComplete(
                        (response, failure) -> {
                            Runnable complete =
                                    () -> onHandlerComplete(requestGeneration, response, failure);
                            NettyChannels.runOnEventLoop(channel, complete);
                        });
    }

    private void onHandlerComplete(
            long requestGeneration, @Nullable HttpResponse response, @Nullable Throwable failure) {
        if (requestGeneration != generation || phase != Phase.HANDLING) {
            OutgoingBody.discard(response);
        } else if (currentRequest().memory().isDenied()) {
            OutgoingBody.discard(response);
            reject(currentRequest().memory().shedStatus());
        } else if (response != null && !currentRequest().admits(response, ownBytes())) {
            OutgoingBody.discard(response);
            reject(HttpResponseStatus.SERVICE_UNAVAILABLE);
        } else if (response != null) {
            UpgradedConnection.of(response)
                    .ifPresentOrElse(
                            upstream -> tunnel(response, upstream), () -> respond(response, true));
        } else {
            fail(currentRequest().head().path(), failure);
        }
    }

    /** Returns the size of the connection, or this stream's share of it. */
    private long ownBytes() {
        Http2FrameCodec codec =
                channel instanceof Http2StreamChannel
                        ? channel.parent().pipeline().get(Http2FrameCodec.class)
                        : null;
        int streams = codec == null ? 1 : codec.connection().numActiveStreams();
        return memory.overheadBytes() / Math.max(1, streams);
    }

    private void fail(String path, @Nullable Throwable failure) {
        PluginGuard.logFailure(
                LOG,
                "HTTP route failed to handle a request for " + path + "; responding with 500",
                null,
                failure);
        if (phase == Phase.HANDLING) {
            respond(ResponseWriter.problem(HttpResponseStatus.INTERNAL_SERVER_ERROR), true);
        }
    }

    private void respond(HttpResponse response, boolean keepAlive) {
        if (!memory.admitsOutput(response.body().length)) {
            OutgoingBody.discard(response);
            abort();
            return;
        }
        InboundRequest request = currentRequest();
        request.setStatus(response.status());
        // The idle connections of refused clients would keep all others out.
        boolean isTurnedAway =
                response.status() == 503 && listenerContext.loops().connectionLimiter().isCrowded();
        boolean keepOpen =
                keepAlive
                        && !isTurnedAway
                        && !closeAfterResponse
                        && request.head().isKeepAlive()
                        && request.isDrainable();
        phase = Phase.WRITING;
        generation++;
        responseWriter.respond(request.head(), response, keepOpen);
    }

    @Override
    public void onWritten(int bytes) {
        if (currentRequest != null) {
            currentRequest.onBytesWritten(bytes);
        }
    }

    @Override
    public void onSent(boolean keepAlive) {
        if (phase != Phase.WRITING) {
            return;
        }
        currentRequest().complete();
        if (!keepAlive) {
            closeGracefully();
        } else if (currentRequest().isBodyComplete()) {
            awaitNextRequest();
        } else {
            phase = Phase.DRAINING;
            deadline.set(listenerContext.limits().requestTimeout());
            inboundQueue.drain();
        }
    }

    private void awaitNextRequest() {
        currentRequest().close();
        currentRequest = null;
        phase = Phase.IDLE;
        deadline.set(listenerContext.limits().idleTimeout());
        inboundQueue.drain();
    }

    /**
     * Performs a lingering close: closing a socket with unread input could discard the response in
     * flight.
     */
    private void closeGracefully() {
        phase = Phase.CLOSING;
        inboundQueue.clear();
        inboundQueue.setAutoRead(true);
        boolean isBodyComplete = currentRequest().isBodyComplete();
        Duration linger =
                isBodyComplete ? Duration.ZERO : listenerContext.limits().requestTimeout();
        lingerEndNanos = System.nanoTime() + linger.toNanos();
        if (channel instanceof DuplexChannel duplex
                && channel.pipeline().get(SslHandler.class) == null) {
            duplex.shutdownOutput();
            deadline.set(LINGER);
            return;
        }
        if (channel instanceof DuplexChannel && !isBodyComplete) {
            deadline.set(LINGER);
            return;
        }
        if (channel instanceof Http2StreamChannel && !isBodyComplete) {
            // RFC 9113 section 8.1: stop the request body without invalidating the response.
            channel.write(new DefaultHttp2ResetFrame(Http2Error.NO_ERROR));
        }
        channel.close();
    }

    private void upgrade(InboundRequest request, HttpUpgrade upgrade) {
        var result = upgrade.handle(request.request());
        if (result instanceof HttpUpgrade.Rejected rejected) {
            respond(rejected.response(), true);
        } else if (!inboundQueue.isEmpty() || channel instanceof Http2StreamChannel) {
            respond(ResponseWriter.problem(HttpResponseStatus.BAD_REQUEST), false);
        } else if (result instanceof HttpUpgrade.Accepted accepted) {
            var headers = new DefaultHttpHeaders();
            accepted.headers().forEach(headers::set);
            switchProtocols(headers, accepted.handler());
        }
    }

    /** Relays a 101 response of an upstream server and connects the client to that server. */
    private void tunnel(HttpResponse response, UpgradedConnection upstream) {
        if (!inboundQueue.isEmpty()
                || channel instanceof Http2StreamChannel
                || !currentRequest().isBodyComplete()) {
            OutgoingBody.discard(response);
            respond(ResponseWriter.problem(HttpResponseStatus.BAD_REQUEST), false);
            return;
        }
        var headers = new DefaultHttpHeaders();
        try {
            response.headers().forEach((name, values) -> headers.add(name, values));
        } catch (IllegalArgumentException e) {
            OutgoingBody.discard(response);
            fail(currentRequest().head().path(), e);
            return;
        }
        switchProtocols(headers, upstream.connect(channel));
    }

    private void switchProtocols(HttpHeaders headers, ChannelHandler handler) {
        listenerContext.counters().upgraded();
        currentRequest().setStatus(HttpResponseStatus.SWITCHING_PROTOCOLS.code());
        currentRequest().complete();
        phase = Phase.CLOSING;
        Http1Pipeline.switchProtocols(this, channel, headers, handler);
    }

    private void onTimeout() {
        if (phase != Phase.RECEIVING && phase != Phase.HANDLING) {
            channel.close();
            return;
        }
        listenerContext.counters().timedOut();
        if (currentRequest == null) {
            currentRequest = newRequest(RequestHead.placeholder());
        }
        boolean isClientLate = phase == Phase.RECEIVING || currentRequest.waitsForClient();
        reject(
                isClientLate
                        ? HttpResponseStatus.REQUEST_TIMEOUT
                        : HttpResponseStatus.SERVICE_UNAVAILABLE);
    }

    /** Cancels the response stream and notifies the handler and the request body's subscriber. */
    private void abortRequest(String reason) {
        responseWriter.cancel();
        if (currentRequest != null) {
            currentRequest.abort(new IOException(reason));
        }
    }

    private InboundRequest currentRequest() {
        return Objects.requireNonNull(currentRequest, "No request in progress");
    }
}
