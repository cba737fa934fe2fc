package io.patchbay.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.transport.netty.ChannelMemory;
import io.patchbay.transport.netty.ShutDown;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/**
 * The server's side of one HTTP connection: takes one request at a time, asks who answers it, and
 * begins with the next once the answer has left, so that answers come in order and a peer that does
 * not read is not read from. On the loop.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter
        implements Responder.Owner, Inbox.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    /** How long a peer that still sends may take to see the answer after which it is closed. */
    private static final Duration LINGER = Duration.ofSeconds(1);

    /** What ends only the request and not the connection. */
    private static final Set<HttpResponseStatus> HARMLESS =
            Set.of(HttpResponseStatus.NOT_FOUND, HttpResponseStatus.METHOD_NOT_ALLOWED);

    private enum Phase {
        /** Between requests. */
        IDLE,
        /** A request has begun. */
        RECEIVING,
        /** The answer is being made; a body that is streamed may still come. */
        ANSWERING,
        /** An answer is on its way. */
        WRITING,
        /** The answer has left; the rest of the request is dropped. */
        DRAINING,
        /** The last answer was given: what comes is dropped. */
        LEAVING
    }

    private final Channel channel;
    private final HttpService service;
    private final boolean tooMany;
    private final Deadline deadline;
    private final Responder responder;
    private final Inbox inbox;
    private final ChannelMemory memory;
    private long lingerEndNanos;
    private @Nullable ConnectionInfo info;
    private @Nullable Reception reception;
    private Phase phase = Phase.IDLE;
    private boolean last;
    private long asked;
    private int served;

    /**
     * @param tooMany whether all that it gets is 503
     */
    HttpConnection(Channel channel, HttpService service, boolean tooMany) {
        this.channel = channel;
        this.service = service;
        this.tooMany = tooMany;
        this.deadline = new Deadline(channel.eventLoop(), this::timeOut);
        this.responder = new Responder(channel, service, deadline, this);
        this.inbox = new Inbox(channel, this);
        this.memory = ChannelMemory.of(channel);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        deadline.set(service.limits().requestTimeout());
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        deadline.end();
        inbox.drop();
        if (reception != null) {
            reception.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        phase = Phase.LEAVING;
        giveUp("the client has left");
        deadline.end();
        inbox.drop();
        ctx.fireChannelInactive();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        if (phase == Phase.LEAVING
                && msg instanceof HttpContent
                && System.nanoTime() - lingerEndNanos < 0) {
            // Many clients read the response only after they have sent the whole body.
            deadline.set(LINGER);
        }
        if (phase == Phase.LEAVING || memory.isShed() || !(msg instanceof HttpObject part)) {
            ReferenceCountUtil.release(msg);
            return;
        }
        inbox.add(part);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (reception != null && responder.isStreaming() && !channel.isWritable()) {
            reception.chargeResponseBacklog();
        }
        responder.proceed();
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof ShutDown)) {
            ctx.fireUserEventTriggered(event);
        } else if (phase == Phase.IDLE) {
            ctx.close();
        } else {
            last = true;
        }
    }

    /** What is no request of HTTP/2 is found out by who makes one of HTTP/1.1 of it. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (reception == null
                && cause instanceof DecoderException
                && channel instanceof Http2StreamChannel) {
            reception = newReception(RequestHead.unknown());
            refuse(HttpResponseStatus.BAD_REQUEST);
        } else {
            onFailed(cause);
        }
    }

    @Override
    public void onFailed(Throwable why) {
        boolean isPeersFault =
                why instanceof IOException
                        || why instanceof DecoderException
                        || why instanceof Http2Exception;
        if (isPeersFault) {
            LOG.debug("{}: {}", channel.remoteAddress(), why.toString());
        } else {
            LOG.error("{}: closed after an error", channel.remoteAddress(), why);
        }
        channel.close();
    }

    /** Some bytes were read; they need not make a request yet. */
    void bytesArrived() {
        if (phase == Phase.IDLE) {
            phase = Phase.RECEIVING;
            deadline.set(service.limits().requestTimeout());
        }
    }

    @Override
    public boolean takes(HttpObject part) {
        return switch (phase) {
            case IDLE, RECEIVING, DRAINING -> true;
            case ANSWERING, WRITING -> reception().wants(part);
            case LEAVING -> false;
        };
    }

    @Override
    public void take(HttpObject part) {
        bytesArrived();
        if (part instanceof HttpRequest head) {
            reception = newReception(RequestHead.of(head));
            if (reception.memory().isDenied()) {
                reception.close();
                reception = null;
                abort();
                return;
            }
        }
        if (part.decoderResult().isFailure()) {
            refuse(statusOf(part.decoderResult().cause()));
            return;
        }
        if (part instanceof HttpRequest) {
            begin(reception());
        }
        if (part instanceof HttpContent content) {
            collect(reception(), content);
        }
    }

    private Reception newReception(RequestHead head) {
        if (reception != null) {
            reception.close();
        }
        return new Reception(service, head, channel.eventLoop(), memory, this::shed);
    }

    /** Ends the current request if the memory budget has shed it. */
    private void shed() {
        Reception current = reception;
        if (current == null || !current.memory().isShed()) {
            return;
        }
        if (phase == Phase.RECEIVING || phase == Phase.ANSWERING) {
            refuse(current.memory().shedStatus());
        }
        if (phase == Phase.LEAVING && current.memory().isMostlyBody()) {
            lingerEndNanos = System.nanoTime();
        } else {
            abort();
        }
    }

    /** Closes the connection or stream without waiting for the client to read. */
    private void abort() {
        phase = Phase.LEAVING;
        channel.unsafe().close(channel.newPromise());
    }

    private static HttpResponseStatus statusOf(Throwable failure) {
        return switch (failure) {
            case TooLongHttpLineException e -> HttpResponseStatus.REQUEST_URI_TOO_LONG;
            case TooLongHttpHeaderException e -> HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
            default -> HttpResponseStatus.BAD_REQUEST;
        };
    }

    private void begin(Reception begun) {
        if (tooMany) {
            begun.refuse(HttpResponseStatus.SERVICE_UNAVAILABLE);
        } else {
            begun.begin(info());
        }
        if (begun.refusal().isPresent()) {
            if (begun.head().hasBody()) {
                answer(begun);
            }
        } else if (begun.isStreamed()) {
            begun.stream(this::bodyWanted);
            answer(begun);
        } else {
            deadline.set(begun.bodyTimeout());
            invite(begun);
        }
    }

    /** Lets a client send its body that waits to be told so. */
    private void invite(Reception invited) {
        if (invited.invites()) {
            channel.writeAndFlush(
                    new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
    }

    /** The one who answers reads on in the body. */
    private void bodyWanted() {
        if (phase == Phase.ANSWERING || phase == Phase.WRITING) {
            if (reception().isReadingDeferredBody()) {
                deadline.set(reception().bodyTimeout());
            }
            received(reception());
            inbox.proceed();
        }
    }

    private void collect(Reception receiving, HttpContent content) {
        if (phase == Phase.DRAINING) {
            receiving.drop(content);
            if (receiving.isWhole()) {
                next();
            }
        } else if (phase == Phase.RECEIVING || receiving.wants(content)) {
            receiving.take(content).ifPresentOrElse(this::refuse, () -> received(receiving));
        }
    }

    private void received(Reception receiving) {
        if (phase == Phase.RECEIVING && receiving.isWhole()) {
            answer(receiving);
        } else if (phase == Phase.RECEIVING) {
            receiving.extendOnProgress(deadline);
        } else if (phase == Phase.ANSWERING && receiving.waitsForClient()) {
            if (receiving.isReadingDeferredBody()) {
                receiving.extendOnProgress(deadline);
            } else {
                deadline.set(receiving.bodyTimeout());
            }
            invite(receiving);
        } else if (phase == Phase.ANSWERING) {
            deadline.set(receiving.answerTimeout());
        }
    }

    /** The request is wrong in a way that leaves nothing to go on with. */
    private void refuse(HttpResponseStatus status) {
        if (phase == Phase.WRITING || phase == Phase.DRAINING) {
            channel.close();
        } else {
            asked++; // what the route says of a body that breaks off comes too late
            giveUp("refused with " + status);
            service.counters().refused(status.code());
            respond(Problem.of(status), false);
        }
    }

    private void answer(Reception whole) {
        phase = Phase.ANSWERING;
        deadline.set(whole.answerTimeout());
        if (whole.refusal().isPresent()) {
            HttpResponseStatus status = whole.refusal().get();
            service.counters().refused(status.code());
            respond(Problem.of(status), HARMLESS.contains(status));
            return;
        }
        try {
            if (whole.upgrade().isPresent()) {
                upgrade(whole, whole.upgrade().get());
            } else {
                ask(whole);
            }
        } catch (RuntimeException | LinkageError e) {
            fail(whole.head().path(), e);
        }
    }

    private void ask(Reception whole) {
        long question = ++asked;
        whole.handle()
                .whenComplete(
                        (response, failure) -> inLoop(() -> answered(question, response, failure)));
    }

    private void inLoop(Runnable task) {
        if (channel.eventLoop().inEventLoop()) {
            task.run();
        } else {
            channel.eventLoop().execute(task);
        }
    }

    private void answered(
            long question, @Nullable HttpResponse response, @Nullable Throwable failure) {
        if (question != asked || phase != Phase.ANSWERING) {
            if (response != null) {
                OutgoingBody.discard(response);
            }
        } else if (reception().memory().isDenied()) {
            if (response != null) {
                OutgoingBody.discard(response);
            }
            refuse(reception().memory().shedStatus());
        } else if (response != null) {
            respond(response, true);
        } else {
            fail(reception().head().path(), failure);
        }
    }

    private void fail(String path, @Nullable Throwable failure) {
        LOG.error("The route of {} failed", path, failure);
        if (phase == Phase.ANSWERING) {
            respond(Problem.of(HttpResponseStatus.INTERNAL_SERVER_ERROR), true);
        }
    }

    private void respond(HttpResponse response, boolean keepAlive) {
        if (!memory.admitsOutput(response.body().length)) {
            OutgoingBody.discard(response);
            abort();
            return;
        }
        Reception answered = reception();
        served++;
        last = last || served == service.limits().requestsMax();
        boolean keep = keepAlive && !last && answered.head().isKeepAlive() && answered.endsSoon();
        phase = Phase.WRITING;
        asked++;
        responder.respond(answered.head(), response, keep);
    }

    @Override
    public void onWritten(int bytes) {
        if (reception != null) {
            reception.written(bytes);
        }
    }

    @Override
    public void onSent(boolean keepAlive) {
        if (phase != Phase.WRITING) {
            return;
        }
        reception().answered();
        if (!keepAlive) {
            leave();
        } else if (reception().isWhole()) {
            next();
        } else {
            phase = Phase.DRAINING;
            deadline.set(service.limits().requestTimeout());
            inbox.proceed();
        }
    }

    private void next() {
        reception().close();
        reception = null;
        phase = Phase.IDLE;
        deadline.set(service.limits().idleTimeout());
        inbox.proceed();
    }

    /** A socket that is closed with input unread would destroy the answer on its way. */
    private void leave() {
        phase = Phase.LEAVING;
        inbox.drop();
        inbox.read(true);
        lingerEndNanos =
                System.nanoTime()
                        + (reception().isWhole() ? 0 : service.limits().requestTimeout().toNanos());
        if (channel instanceof DuplexChannel duplex
                && channel.pipeline().get(SslHandler.class) == null) {
            duplex.shutdownOutput();
            deadline.set(LINGER);
            return;
        }
        if (channel instanceof DuplexChannel && !reception().isWhole()) {
            deadline.set(LINGER);
            return;
        }
        if (channel instanceof Http2StreamChannel && !reception().isWhole()) {
            // RFC 9113 section 8.1: the answer counts, though the client is not heard out.
            channel.write(new DefaultHttp2ResetFrame(Http2Error.NO_ERROR));
        }
        channel.close();
    }

    private void upgrade(Reception whole, HttpUpgrade upgrade) {
        var answer = upgrade.answer(whole.request());
        if (answer instanceof HttpUpgrade.Refused refused) {
            respond(refused.response(), true);
        } else if (!inbox.isEmpty() || channel instanceof Http2StreamChannel) {
            respond(Problem.of(HttpResponseStatus.BAD_REQUEST), false);
        } else if (answer instanceof HttpUpgrade.Accepted accepted) {
            service.counters().upgraded();
            whole.answered();
            phase = Phase.LEAVING;
            Http1.leave(this, channel, accepted);
        }
    }

    private void timeOut() {
        if (phase != Phase.RECEIVING && phase != Phase.ANSWERING) {
            channel.close();
            return;
        }
        service.counters().timedOut();
        if (reception == null) {
            reception = newReception(RequestHead.unknown());
        }
        boolean isClientLate = phase == Phase.RECEIVING || reception.waitsForClient();
        refuse(
                isClientLate
                        ? HttpResponseStatus.REQUEST_TIMEOUT
                        : HttpResponseStatus.SERVICE_UNAVAILABLE);
    }

    /** Whoever makes the answer or reads the body is told that it is of no use any more. */
    private void giveUp(String why) {
        responder.cancel();
        if (reception != null) {
            reception.gone(new IOException(why));
        }
    }

    /** What is known of the client; asked for once, as it takes some work with TLS. */
    private ConnectionInfo info() {
        if (info == null) {
            info = service.describe().apply(channel);
        }
        return info;
    }

    private Reception reception() {
        if (reception == null) {
            throw new IllegalStateException("no request");
        }
        return reception;
    }
}
