package io.patchbay.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.transport.netty.ChannelMemory;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Flow;

/** Sends the answers of one connection, one at a time. On the loop. */
final class Responder implements OutgoingBody.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(Responder.class);

    /** Longer bodies would keep the other connections of the loop waiting. */
    private static final int COMPRESSED_INLINE_BYTES = 32 * 1024;

    /** Who is told what became of an answer. On the loop. */
    interface Owner {
        /** Bytes of the response body have been written to the socket. */
        void onWritten(int bytes);

        /** All of it has left. */
        void onSent(boolean keepAlive);

        /** It could not be sent whole. */
        void onFailed(Throwable why);
    }

    private final Channel channel;
    private final HttpService service;
    private final Deadline deadline;
    private final Owner owner;
    private @Nullable OutgoingBody stream;
    private boolean keepAlive;

    Responder(Channel channel, HttpService service, Deadline deadline, Owner owner) {
        this.channel = channel;
        this.service = service;
        this.deadline = deadline;
        this.owner = owner;
    }

    /** Sends an answer, or 500 if it is none. */
    void respond(RequestHead request, HttpResponse response, boolean keep) {
        deadline.set(service.limits().answerTimeout());
        int minBytes = service.limits().compressionBytes();
        if (minBytes == 0 || !Compression.suits(response, minBytes)) {
            transmit(request, response, null, keep);
        } else if (request.isHead() || !request.takesGzip()) {
            transmit(request, response.with("vary", "accept-encoding"), null, keep);
        } else {
            compress(request, response.with("vary", "accept-encoding"), keep);
        }
    }

    /** What takes long is done by another thread. */
    private void compress(RequestHead request, HttpResponse response, boolean keep) {
        var headers = Compression.headers(response);
        if (response.stream().isPresent()) {
            var body = response.stream();
            transmit(
                    request,
                    new HttpResponse(response.status(), headers, response.body(), body),
                    new Compression(),
                    keep);
        } else if (response.body().length <= COMPRESSED_INLINE_BYTES) {
            transmit(request, compressed(response, headers), null, keep);
        } else {
            ChannelMemory memory = ChannelMemory.of(channel);
            memory.adjust(response.body().length);
            Runnable releaseMemory = memory.retain();
            Thread.startVirtualThread(
                    () -> {
                        HttpResponse smaller = compressed(response, headers);
                        channel.eventLoop()
                                .execute(
                                        () -> {
                                            releaseMemory.run();
                                            memory.adjust(-response.body().length);
                                            transmit(request, smaller, null, keep);
                                        });
                    });
        }
    }

    private static HttpResponse compressed(
            HttpResponse response, Map<String, List<String>> headers) {
        return new HttpResponse(
                response.status(), headers, Compression.whole(response.body()), Optional.empty());
    }

    private void transmit(
            RequestHead request,
            HttpResponse response,
            @Nullable Compression compression,
            boolean keep) {
        try {
            if (response.stream().isPresent()) {
                stream(request, response, response.stream().get(), compression, keep);
            } else {
                send(ResponseHead.whole(request, response, service.headers(), keep), keep);
            }
        } catch (IllegalArgumentException e) {
            LOG.error("The route of {} gave no valid answer", request.path(), e);
            OutgoingBody.discard(response);
            HttpResponse instead = Problem.of(HttpResponseStatus.INTERNAL_SERVER_ERROR);
            send(ResponseHead.whole(request, instead, service.headers(), keep), keep);
        }
    }

    private void send(DefaultFullHttpResponse whole, boolean keep) {
        service.counters().responded(whole.status().code());
        keepAlive = keep;
        int bytes = whole.content().readableBytes();
        if (bytes > OutgoingBody.SLICE_BYTES) {
            channel.write(
                    new DefaultHttpResponse(
                            whole.protocolVersion(), whole.status(), whole.headers()));
            OutgoingBody.writeSlices(channel, whole.content(), this);
            onEnd(LastHttpContent.EMPTY_LAST_CONTENT);
        } else {
            channel.writeAndFlush(whole)
                    .addListener(
                            sent -> {
                                if (sent.isSuccess()) {
                                    owner.onWritten(bytes);
                                }
                                written((ChannelFuture) sent);
                            });
        }
    }

    private void stream(
            RequestHead request,
            HttpResponse response,
            Flow.Publisher<ByteBuffer> body,
            @Nullable Compression compression,
            boolean keep) {
        long length = ResponseHead.length(response);
        boolean sendsBody = !request.isHead() && ResponseHead.mayHaveBody(response.status());
        keepAlive = keep && (length >= 0 || !sendsBody || request.knowsChunks());
        DefaultHttpResponse head =
                ResponseHead.streamed(request, response, service.headers(), keepAlive);
        service.counters().responded(head.status().code());
        channel.writeAndFlush(head);
        stream = new OutgoingBody(channel, this, length, sendsBody, compression);
        try {
            body.subscribe(stream);
        } catch (RuntimeException | LinkageError e) {
            onBroken(e);
        }
    }

    boolean isStreaming() {
        return stream != null;
    }

    /** The client has read something. */
    void proceed() {
        if (stream != null) {
            stream.proceed();
            onProgress();
        }
    }

    /** Nobody reads the answer any more. */
    void cancel() {
        if (stream != null) {
            stream.cancel();
            stream = null;
        }
    }

    /** A body may pause for as long as it likes, its reader may not. */
    @Override
    public void onProgress() {
        if (channel.isWritable()) {
            deadline.clear();
        } else {
            deadline.set(service.limits().answerTimeout());
        }
    }

    @Override
    public void onWritten(int bytes) {
        owner.onWritten(bytes);
        if (stream == null) {
            deadline.set(service.limits().answerTimeout());
        } else {
            onProgress();
        }
    }

    @Override
    public void onEnd(LastHttpContent last) {
        stream = null;
        deadline.set(service.limits().answerTimeout());
        channel.writeAndFlush(last).addListener(sent -> written((ChannelFuture) sent));
    }

    @Override
    public void onBroken(Throwable why) {
        stream = null;
        service.counters().broken();
        owner.onFailed(why);
    }

    private void written(ChannelFuture answer) {
        if (answer.isSuccess()) {
            owner.onSent(keepAlive);
        } else if (answer.cause() != null) {
            owner.onFailed(answer.cause());
        }
    }
}
