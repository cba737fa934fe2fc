package io.patchbay.http.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.http.message.GzipCompressor;
import io.patchbay.http.message.NettyResponseFactory;
import io.patchbay.http.message.RequestHead;
import io.patchbay.http.stream.Deadline;
import io.patchbay.http.stream.OutgoingBody;
import io.patchbay.net.ChannelMemoryAccount;
import io.patchbay.support.http.ProblemException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Flow;

/** Writes the responses of one connection, one at a time. Confined to the event loop. */
final class ResponseWriter implements OutgoingBody.Callback {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseWriter.class);

    /** Compressing larger bodies on the event loop would delay its other connections. */
    private static final int MAX_INLINE_COMPRESSION_BYTES = 32 * 1024;

    /** Receives the outcome of writing a response. Called on the event loop. */
    interface Callback {
        /** Bytes of the response body have been written to the socket. */
        void onWritten(int bytes);

        /** Called when the entire response has been written. */
        void onSent(boolean keepAlive);

        /** Called if the response could not be written completely. */
        void onFailed(Throwable cause);
    }

    private final Channel channel;
    private final ListenerContext listenerContext;
    private final Deadline deadline;
    private final Callback callback;
    private @Nullable OutgoingBody stream;
    private boolean keepAlive;

    ResponseWriter(
            Channel channel,
            ListenerContext listenerContext,
            Deadline deadline,
            Callback callback) {
        this.channel = channel;
        this.listenerContext = listenerContext;
        this.deadline = deadline;
        this.callback = callback;
    }

    static HttpResponse problem(HttpResponseStatus status) {
        return ProblemException.response(status.code(), status.reasonPhrase());
    }

    /** Sends the response, or a 500 response if it is invalid. */
    void respond(RequestHead request, HttpResponse response, boolean keepOpen) {
        deadline.set(listenerContext.limits().responseTimeout());
        int minBytes = listenerContext.limits().compressionMinBytes();
        if (minBytes == 0 || !GzipCompressor.isCompressible(response, minBytes)) {
            transmit(request, response, false, keepOpen);
        } else if (request.isHead() || !request.acceptsGzip()) {
            transmit(request, response.withHeader("vary", "accept-encoding"), false, keepOpen);
        } else {
            compress(request, response.withHeader("vary", "accept-encoding"), keepOpen);
        }
    }

    /**
     * Sends the response compressed. Large aggregated bodies are compressed on a virtual thread.
     */
    private void compress(RequestHead request, HttpResponse response, boolean keepOpen) {
        var headers = GzipCompressor.headers(response);
        if (response.stream().isPresent()) {
            var body = response.stream();
            transmit(
                    request,
                    new HttpResponse(response.status(), headers, response.body(), body),
                    true,
                    keepOpen);
        } else if (response.body().length <= MAX_INLINE_COMPRESSION_BYTES) {
            transmit(request, compressed(response, headers), false, keepOpen);
        } else {
            ChannelMemoryAccount memory = ChannelMemoryAccount.of(channel);
            memory.adjust(response.body().length);
            Runnable releaseMemory = memory.retain();
            Thread.startVirtualThread(
                    () -> {
                        HttpResponse gzipped = compressed(response, headers);
                        channel.eventLoop()
                                .execute(
                                        () -> {
                                            releaseMemory.run();
                                            memory.adjust(-response.body().length);
                                            transmit(request, gzipped, false, keepOpen);
                                        });
                    });
        }
    }

    private static HttpResponse compressed(
            HttpResponse response, Map<String, List<String>> headers) {
        return new HttpResponse(
                response.status(),
                headers,
                GzipCompressor.compress(response.body()),
                Optional.empty());
    }

    private void transmit(
            RequestHead request,
            HttpResponse response,
            boolean compressesStream,
            boolean keepOpen) {
        try {
            if (response.stream().isPresent()) {
                stream(request, response, response.stream().get(), compressesStream, keepOpen);
            } else {
                send(
                        NettyResponseFactory.full(
                                request, response, listenerContext.defaultHeaders(), keepOpen),
                        keepOpen);
            }
        } catch (IllegalArgumentException e) {
            LOG.error(
                    "HTTP route for {} returned an invalid response; sending status 500",
                    request.path(),
                    e);
            OutgoingBody.discard(response);
            HttpResponse errorResponse = problem(HttpResponseStatus.INTERNAL_SERVER_ERROR);
            send(
                    NettyResponseFactory.full(
                            request, errorResponse, listenerContext.defaultHeaders(), keepOpen),
                    keepOpen);
        }
    }

    private void send(DefaultFullHttpResponse response, boolean keepOpen) {
        listenerContext.counters().responded(response.status().code());
        keepAlive = keepOpen;
        int bytes = response.content().readableBytes();
        if (bytes > OutgoingBody.SLICE_BYTES) {
            channel.write(
                    new DefaultHttpResponse(
                            response.protocolVersion(), response.status(), response.headers()));
            OutgoingBody.writeSlices(channel, response.content(), this);
            onBodyEnd(LastHttpContent.EMPTY_LAST_CONTENT);
        } else {
            channel.writeAndFlush(response)
                    .addListener(
                            sent -> {
                                if (sent.isSuccess()) {
                                    callback.onWritten(bytes);
                                }
                                onWriteComplete((ChannelFuture) sent);
                            });
        }
    }

    private void stream(
            RequestHead request,
            HttpResponse response,
            Flow.Publisher<ByteBuffer> body,
            boolean compressesStream,
            boolean keepOpen) {
        long length = NettyResponseFactory.length(response);
        boolean sendsBody =
                !request.isHead() && NettyResponseFactory.mayHaveBody(response.status());
        keepAlive = keepOpen && (length >= 0 || !sendsBody || request.supportsChunked());
        DefaultHttpResponse head =
                NettyResponseFactory.streamed(
                        request, response, listenerContext.defaultHeaders(), keepAlive);
        listenerContext.counters().responded(head.status().code());
        channel.writeAndFlush(head);
        stream =
                new OutgoingBody(
                        channel,
                        this,
                        length,
                        sendsBody,
                        compressesStream ? new GzipCompressor() : null);
        try {
            body.subscribe(stream);
        } catch (RuntimeException | LinkageError e) {
            cancel();
            onBodyError(e);
        }
    }

    boolean isStreaming() {
        return stream != null;
    }

    /** Resumes a streamed body if the channel is writable, and updates the write timeout. */
    void onWritabilityChanged() {
        if (stream != null) {
            stream.requestIfWritable();
            onProgress();
        }
    }

    /** Cancels the streamed body, if any. */
    void cancel() {
        if (stream != null) {
            stream.cancel();
            stream = null;
        }
    }

    /**
     * Runs the timeout only while the client is not reading; the publisher may pause indefinitely.
     */
    @Override
    public void onProgress() {
        if (channel.isWritable()) {
            deadline.clear();
        } else {
            deadline.set(listenerContext.limits().responseTimeout());
        }
    }

    @Override
    public void onWritten(int bytes) {
        callback.onWritten(bytes);
        if (stream == null) {
            deadline.set(listenerContext.limits().responseTimeout());
        } else {
            onProgress();
        }
    }

    @Override
    public void onBodyEnd(LastHttpContent last) {
        stream = null;
        deadline.set(listenerContext.limits().responseTimeout());
        channel.writeAndFlush(last).addListener(sent -> onWriteComplete((ChannelFuture) sent));
    }

    @Override
    public void onBodyError(Throwable cause) {
        stream = null;
        listenerContext.counters().responseAborted();
        callback.onFailed(cause);
    }

    private void onWriteComplete(ChannelFuture future) {
        if (future.isSuccess()) {
            callback.onSent(keepAlive);
        } else if (future.cause() != null) {
            callback.onFailed(future.cause());
        }
    }
}
