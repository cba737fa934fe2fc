package io.patchbay.http;

import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpIntake;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.Loop;
import io.patchbay.transport.netty.ChannelMemory;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** The request that is under way: who answers it, and what of it is there. On the loop. */
final class Reception {
    private static final Logger LOG = LoggerFactory.getLogger(Reception.class);

    /** What is left of a refused request is read up to here, to keep the connection. */
    private static final int DRAINED_BYTES = 64 * 1024;

    /** Each time this much of a body has arrived, the body timeout restarts. */
    private static final int PROGRESS_BYTES_MIN = 16 * 1024;

    /** The output that a route may queue for a client that does not read a streamed response. */
    private static final int RESPONSE_BACKLOG_BYTES = 1 << 20;

    private final HttpService service;
    private final RequestHead head;
    private final RequestBody body;
    private final Exchange exchange;
    private final EventLoop loop;
    private final RequestMemory memory;
    private Runnable onBodyWanted = () -> {};
    private @Nullable CompletableFuture<byte[]> deferredBody;
    private @Nullable CompletableFuture<Boolean> handlerDone;
    private boolean isBacklogCharged;
    private @Nullable HttpResponseStatus refusal;
    private @Nullable HttpRequest request;
    private @Nullable HttpIntake intake;
    private @Nullable HttpUpgrade upgrade;
    private @Nullable IncomingBody stream;
    private boolean isWhole;
    private boolean isInvited;
    private long lengthAtExtension;

    Reception(
            HttpService service,
            RequestHead head,
            EventLoop loop,
            ChannelMemory channelMemory,
            Runnable onShed) {
        this.service = service;
        this.head = head;
        this.loop = loop;
        Loop owner = service.loops().loop(loop);
        this.memory =
                new RequestMemory(
                        service.loops().unauthenticatedBudget(), head, () -> owner.execute(onShed));
        this.body =
                new RequestBody(
                        service.budget(),
                        memory,
                        head.head().decoderResult().isSuccess() ? head.contentLength() : 0);
        this.exchange = new Exchange(owner, head.isHead(), memory, channelMemory, this::readBody);
    }

    RequestMemory memory() {
        return memory;
    }

    /** Calls the handler. The request stays charged while it runs, even if the client leaves. */
    CompletionStage<HttpResponse> handle() {
        CompletionStage<HttpResponse> response = handler().handle(request());
        var done = new CompletableFuture<Boolean>();
        handlerDone = done;
        response.whenComplete((result, failure) -> done.complete(true));
        return response;
    }

    /** Charges the output that accumulates while the client does not read. */
    void chargeResponseBacklog() {
        if (!isBacklogCharged) {
            isBacklogCharged = true;
            memory.reserve(RESPONSE_BACKLOG_BYTES);
        }
    }

    /** Releases the request's memory once its handler has completed or timed out. */
    @SuppressWarnings("FutureReturnValueIgnored") // releasing cannot fail
    void close() {
        if (handlerDone != null && !handlerDone.isDone()) {
            handlerDone
                    .completeOnTimeout(false, answerTimeout().toMillis(), TimeUnit.MILLISECONDS)
                    .thenRun(memory.retain());
        }
        memory.close();
    }

    private void readBody(CompletableFuture<byte[]> result) {
        if (isWhole) {
            result.complete(body.take());
        } else {
            deferredBody = result;
            onBodyWanted.run();
        }
    }

    /** Returns whether the handler is waiting for the whole body. */
    boolean isReadingDeferredBody() {
        return deferredBody != null;
    }

    /** Finds out who answers. */
    void begin(ConnectionInfo connection) {
        try {
            refusal =
                    head.refusal(service.limits().headersMax())
                            .or(() -> choose(connection))
                            .orElse(null);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("The route of {} failed", head.path(), e);
            refusal = HttpResponseStatus.INTERNAL_SERVER_ERROR;
        }
    }

    /** Nobody is to answer. */
    void refuse(HttpResponseStatus status) {
        refusal = status;
    }

    /** The reason for which nobody answers. */
    Optional<HttpResponseStatus> refusal() {
        return Optional.ofNullable(refusal);
    }

    private Optional<HttpResponseStatus> choose(ConnectionInfo connection) {
        Optional<HttpRoute> route = service.mounts().route(head.path());
        Optional<HttpUpgrade> taker =
                route.isEmpty() || head.wantsUpgrade()
                        ? service.mounts().upgrade(head.path())
                        : Optional.empty();
        if (taker.isPresent()) {
            upgrade = taker.get();
            request = head.forUpgrade(connection, service.forwarding(), exchange);
        } else if (route.isPresent()) {
            request = head.forRoute(connection, service.forwarding(), exchange);
            intake = route.get().intake(request);
        } else {
            return Optional.of(HttpResponseStatus.NOT_FOUND);
        }
        return head.contentLength() > bodyLimit()
                ? Optional.of(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE)
                : Optional.empty();
    }

    /** Whether the one who answers reads the body himself. */
    boolean isStreamed() {
        return intake != null && intake.isStreamed() && head.hasBody();
    }

    /** Lets the one who answers read the body. */
    void stream(Runnable onWanted) {
        stream = new IncomingBody(loop, onWanted, bodyLimit());
        exchange.stream(stream);
        onBodyWanted = onWanted;
    }

    /** Takes a part of the body in. Returns the reason if that is not possible. */
    Optional<HttpResponseStatus> take(HttpContent content) {
        Optional<HttpResponseStatus> refusal =
                stream == null || deferredBody != null ? keep(content) : push(content);
        if (refusal.isEmpty() && content instanceof LastHttpContent) {
            isWhole = true;
            CompletableFuture<byte[]> waiting = deferredBody;
            deferredBody = null;
            if (waiting != null) {
                waiting.complete(body.take());
            } else if (stream != null) {
                stream.finish();
            }
        }
        return refusal;
    }

    private Optional<HttpResponseStatus> push(HttpContent content) {
        return stream != null && !stream.push(content.content())
                ? Optional.of(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE)
                : Optional.empty();
    }

    private Optional<HttpResponseStatus> keep(HttpContent content) {
        if (body.length() + content.content().readableBytes() > bodyLimit()) {
            return Optional.of(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE);
        }
        return body.append(content.content()) ? Optional.empty() : Optional.of(memory.shedStatus());
    }

    /** A part that nobody wants any more. */
    void drop(HttpContent content) {
        isWhole = isWhole || content instanceof LastHttpContent;
    }

    /** Whether the next part may be taken while the request is being answered. */
    boolean wants(Object next) {
        return stream != null
                && !isWhole
                && (stream.isWanted()
                        || deferredBody != null
                        || (next instanceof LastHttpContent end && !end.content().isReadable()));
    }

    /** Whether the one who answers waits for more of the body. */
    boolean waitsForClient() {
        return stream != null && !isWhole && (stream.isWanted() || deferredBody != null);
    }

    /** Whether the client waits to be told that its body is wanted; says so once. */
    boolean invites() {
        boolean invites = !isInvited && !isWhole && head.expectsContinue();
        isInvited = isInvited || invites;
        return invites;
    }

    /** Whether all of it came, or the little that is missing surely will. */
    boolean endsSoon() {
        return isWhole
                || !head.hasBody()
                || (!head.expectsContinue()
                        && head.contentLength() > 0
                        && head.contentLength() <= DRAINED_BYTES);
    }

    RequestHead head() {
        return head;
    }

    boolean isWhole() {
        return isWhole;
    }

    Optional<HttpUpgrade> upgrade() {
        return Optional.ofNullable(upgrade);
    }

    HttpHandler handler() {
        return there(intake).handler();
    }

    /** What the one who answers gets: the body too if it is whole. */
    HttpRequest request() {
        return body.length() == 0 ? there(request) : there(request).with(body.take());
    }

    void extendOnProgress(Deadline deadline) {
        if (body.length() - lengthAtExtension >= PROGRESS_BYTES_MIN) {
            lengthAtExtension = body.length();
            deadline.set(bodyTimeout());
        }
    }

    void written(int bytes) {
        exchange.written(bytes);
    }

    Duration bodyTimeout() {
        return intake == null
                ? service.limits().requestTimeout()
                : intake.bodyTimeout().orElse(service.limits().requestTimeout());
    }

    Duration answerTimeout() {
        return intake == null
                ? service.limits().answerTimeout()
                : intake.answerTimeout().orElse(service.limits().answerTimeout());
    }

    private long bodyLimit() {
        int usual = service.limits().bodyBytes();
        return intake == null ? usual : intake.bodyLimitBytes().orElse(usual);
    }

    /** The client has its answer. */
    void answered() {
        exchange.answered();
        dropBody();
    }

    /** The client has left, or was given up. */
    void gone(Throwable why) {
        if (stream != null) {
            stream.fail(why);
        }
        exchange.gone();
        if (deferredBody != null) {
            deferredBody.completeExceptionally(why);
        }
        dropBody();
    }

    private void dropBody() {
        body.drop();
        if (handlerDone == null || handlerDone.isDone()) {
            memory.releaseBody();
        }
    }

    private static <T> T there(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("nobody answers it");
        }
        return part;
    }
}
