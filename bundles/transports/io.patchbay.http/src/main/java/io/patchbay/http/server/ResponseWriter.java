package io.patchbay.http.server;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.http.message.GzipCompressor;
import io.patchbay.http.message.NettyResponseFactory;
import io.patchbay.http.message.RequestHead;
import io.patchbay.net.ChannelMemoryAccount;
import io.patchbay.net.Deadline;
import io.patchbay.net.http.OutgoingBody;
import io.patchbay.support.http.ProblemException;
import io.patchbay.support.plugin.PluginGuard;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.function.Consumer;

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

    /** The status of a response that is counted when it ends, or 0. */
    private int uncountedStatus;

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
        restartTimeout();
        keepAlive = keepOpen;
        int minBytes = listenerContext.limits().compressionMinBytes();
        if (minBytes == 0 || !GzipCompressor.isCompressible(response, minBytes)) {
            transmit(request, response, false);
        } else if (request.isHead() || !request.acceptsGzip()) {
            transmit(request, response.withHeader("vary", "accept-encoding"), false);
        } else {
            compress(request, response.withHeader("vary", "accept-encoding"));
        }
    }

    /**
     * Sends the response compressed. Large aggregated bodies are compressed on a virtual thread.
     */
    private void compress(RequestHead request, HttpResponse response) {
        if (response.stream().isPresent()) {
            transmit(request, GzipCompressor.withBody(response, response.body()), true);
        } else if (response.body().length <= MAX_INLINE_COMPRESSION_BYTES) {
            transmit(request, GzipCompressor.compress(response), false);
        } else {
            ChannelMemoryAccount memory = ChannelMemoryAccount.of(channel);
            memory.adjust(response.body().length);
            Runnable releaseMemory = memory.retain();
            Consumer<HttpResponse> onCompressed =
                    gzipped -> {
                        releaseMemory.run();
                        memory.adjust(-response.body().length);
                        transmit(request, gzipped, false);
                    };
            Thread.startVirtualThread(
                    () -> {
                        HttpResponse gzipped = GzipCompressor.compress(response);
                        channel.eventLoop().execute(() -> onCompressed.accept(gzipped));
                    });
        }
    }

    private void transmit(RequestHead request, HttpResponse response, boolean compressesStream) {
        try {
            if (response.stream().isPresent()) {
                stream(request, response, compressesStream);
            } else {
                send(request, response);
            }
        } catch (IllegalArgumentException e) {
            PluginGuard.logFailure(
                    LOG,
                    "HTTP route for "
                            + request.path()
                            + " returned an invalid response; sending status 500",
                    null,
                    e);
            OutgoingBody.discard(response);
            send(request, problem(HttpResponseStatus.INTERNAL_SERVER_ERROR));
        }
    }

    private void send(RequestHead request, HttpResponse source) {
        Map<String, String> defaultHeaders = listenerContext.settings().headers();
        var response = new NettyResponseFactory(request, source, defaultHeaders, keepAlive).full();
        int bytes = response.content().readableBytes();
        if (bytes > OutgoingBody.SLICE_BYTES) {
            uncountedStatus = response.status().code();
            HttpVersion version = response.protocolVersion();
            channel.write(new DefaultHttpResponse(version, response.status(), response.headers()));
            OutgoingBody.writeSlices(channel, response.content(), this::onWritten);
            onBodyEnd(LastHttpContent.EMPTY_LAST_CONTENT);
        } else {
            listenerContext.counters().responded(response.status().code());
            channel.writeAndFlush(response).addListener(sent -> onWriteComplete(sent, bytes));
        }
    }

    private void stream(RequestHead request, HttpResponse response, boolean compressesStream) {
        long length = NettyResponseFactory.length(response);
        boolean sendsBody =
                !request.isHead() && NettyResponseFactory.mayHaveBody(response.status());
        boolean keepOpen = keepAlive && (length >= 0 || !sendsBody || request.supportsChunked());
        Map<String, String> defaultHeaders = listenerContext.settings().headers();
        var head = new NettyResponseFactory(request, response, defaultHeaders, keepOpen).streamed();
        keepAlive = keepOpen;
        if (response.isEventStream()) { // it normally ends when the client leaves
            listenerContext.counters().responded(head.status().code());
        } else {
            uncountedStatus = head.status().code();
        }
        // A first chunk that is already at hand shares the system call and the packet of the head.
        channel.write(head);
        channel.eventLoop().execute(channel::flush);
        GzipCompressor compressor = compressesStream ? new GzipCompressor() : null;
        var body = new OutgoingBody(channel, this, length, sendsBody, compressor);
        stream = body;
        onProgress();
        try {
            response.stream().orElseThrow().subscribe(body);
        } catch (RuntimeException | Error e) {
            body.cancel();
            onBodyError(e);
        }
    }

    /** Abandons the response that is being written, if any. */
    void cancel() {
        if (uncountedStatus != 0) {
            uncountedStatus = 0;
            listenerContext.counters().responseAborted();
        }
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
        if (stream != null && !stream.isBlocked()) {
            deadline.clear();
        } else {
            restartTimeout();
        }
    }

    @Override
    public void onWritten(int bytes) {
        callback.onWritten(bytes);
        onProgress();
    }

    @Override
    public void onBodyEnd(LastHttpContent last) {
        stream = null;
        restartTimeout();
        channel.writeAndFlush(last).addListener(sent -> onWriteComplete(sent, 0));
    }

    @Override
    public void onBodyError(Throwable cause) {
        stream = null;
        uncountedStatus = 0;
        channel.flush();
        listenerContext.counters().responseAborted();
        callback.onFailed(cause);
    }

    private void onWriteComplete(Future<?> future, int bodyBytes) {
        if (future.isSuccess()) {
            if (uncountedStatus != 0) {
                listenerContext.counters().responded(uncountedStatus);
                uncountedStatus = 0;
            }
            callback.onWritten(bodyBytes);
            callback.onSent(keepAlive);
        } else if (future.cause() != null) {
            callback.onFailed(future.cause());
        }
    }

    private void restartTimeout() {
        deadline.set(listenerContext.limits().responseTimeout());
    }
}
