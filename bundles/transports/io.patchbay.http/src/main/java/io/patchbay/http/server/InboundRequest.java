package io.patchbay.http.server;

import static java.util.Objects.requireNonNull;

import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.http.message.RequestHead;
import io.patchbay.http.spi.HttpUpgrade;
import io.patchbay.http.stream.DownloadLimiter;
import io.patchbay.http.stream.RequestBodyAggregator;
import io.patchbay.http.stream.RequestMemoryAccount;
import io.patchbay.net.ChannelMemoryAccount;
import io.patchbay.net.Deadline;
import io.patchbay.net.http.IncomingBody;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.plugin.PluginGuard;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The state of the current request: its handler and the body received so far. Confined to the event
 * loop.
 */
final class InboundRequest {
    private static final Logger LOG = LoggerFactory.getLogger(InboundRequest.class);
    private static final RateLimitedLog LIMITED_LOG = new RateLimitedLog(LOG, 1, 5);

    private static final HttpResponseStatus HOST_NOT_ALLOWED =
            new HttpResponseStatus(
                    HttpResponseStatus.MISDIRECTED_REQUEST.code(),
                    "Local clients may not request this host. Add it to the listener's"
                            + " allowed.hosts. A proxy on this machine also belongs in proxy.trusted");

    /** The largest unread body that is drained to keep the connection alive. */
    private static final int MAX_DRAIN_BYTES = 64 * 1024;

    /** Each time this much of a body has arrived, the body timeout restarts. */
    private static final int MIN_PROGRESS_BYTES = 16 * 1024;

    /** A route that queues more than this for a slow client charges the excess itself. */
    private static final int RESPONSE_BACKLOG_BYTES = 1 << 20;

    private final ListenerContext listenerContext;
    private final RequestHead head;
    private final RequestBodyAggregator body;
    private final ServerExchange exchange;
    private final EventLoop loop;
    private final RequestMemoryAccount memory;
    private @Nullable AccessLogEntry accessLogEntry = AccessLogEntry.start();
    private Runnable onBodyWanted = () -> {};
    private @Nullable CompletableFuture<byte[]> deferredBody;
    private @Nullable CompletableFuture<Boolean> handlerDone;

    private final AtomicInteger chargedBacklog = new AtomicInteger();
    private Runnable endDownload = () -> {};
    private @Nullable HttpResponseStatus rejection;
    private @Nullable HttpRequest request;
    private @Nullable RequestHandling handling;
    private @Nullable HttpUpgrade upgrade;
    private @Nullable IncomingBody stream;
    private boolean isComplete;
    private boolean continueSent;
    private long bodyLengthAtDeadlineReset;

    InboundRequest(
            ListenerContext listenerContext,
            RequestHead head,
            EventLoop loop,
            ChannelMemoryAccount channelMemory,
            Runnable onShed) {
        this.listenerContext = listenerContext;
        this.head = head;
        this.loop = loop;

        EventLoopExecutor owner = listenerContext.loops().loop(loop);
        MemoryBudget budget = listenerContext.loops().unauthenticatedBudget();
        this.memory = new RequestMemoryAccount(budget, head, () -> owner.execute(onShed));
        long contentLength = head.head().decoderResult().isSuccess() ? head.contentLength() : 0;
        this.body = new RequestBodyAggregator(listenerContext.budget(), memory, contentLength);
        this.exchange =
                new ServerExchange(
                        owner,
                        head,
                        listenerContext.routeTable(),
                        memory,
                        channelMemory,
                        this::readBody);
    }

    RequestMemoryAccount memory() {
        return memory;
    }

    /** Calls the handler. The request stays charged while it runs, even if the client leaves. */
    CompletionStage<HttpResponse> handle() {
        CompletionStage<HttpResponse> response =
                PluginGuard.guard(HttpHandler.class, requireNonNull(handling).handler())
                        .handle(request());
        var done = new CompletableFuture<Boolean>();
        handlerDone = done;
        response.whenComplete((result, failure) -> done.complete(true));
        return response;
    }

    /** Charges what a streamed response will hold. Returns false if it must be refused. */
    boolean admits(HttpResponse response, long connectionBytes) {
        if (response.stream().orElse(null) instanceof BodyWriter writer) {
            writer.onBacklog(this::chargeBacklog);
        } else if (!head.isHead() && DownloadLimiter.isDownload(response)) {
            boolean isGet = head.head().method().equals(HttpMethod.GET);
            Optional<Runnable> admitted =
                    DownloadLimiter.admit(memory, connectionBytes, isGet, response);
            admitted.ifPresent(end -> endDownload = end);
            return admitted.isPresent();
        }
        return true;
    }

    /** Charges the largest backlog so far, because a charge takes a lock. Thread-safe. */
    private void chargeBacklog(int bytes) {
        int backlog = Math.min(bytes, RESPONSE_BACKLOG_BYTES);
        int growth = backlog - chargedBacklog.getAndAccumulate(backlog, Math::max);
        if (growth > 0) {
            memory.reserve(growth);
        }
    }

    /** Releases the request's memory once its handler has completed or timed out. */
    @SuppressWarnings("FutureReturnValueIgnored") // releasing cannot fail
    void close() {
        writeAccessLog();
        endDownload.run();
        endDownload = () -> {};
        if (handlerDone != null && !handlerDone.isDone()) {
            handlerDone
                    .completeOnTimeout(false, responseTimeout().toMillis(), TimeUnit.MILLISECONDS)
                    .thenRun(memory.retain());
        }
        memory.close();
    }

    private void readBody(CompletableFuture<byte[]> result) {
        if (isComplete) {
            result.complete(body.take());
        } else {
            deferredBody = result;
            body.allocateAtOnce();
            onBodyWanted.run();
        }
    }

    /** Returns whether the handler is waiting for the whole body. */
    boolean isReadingDeferredBody() {
        return deferredBody != null;
    }

    /** Validates the request head and selects a route or upgrade, or records a rejection. */
    void route() {
        if (listenerContext.overLimit()) {
            rejection = HttpResponseStatus.SERVICE_UNAVAILABLE;
            return;
        }
        try {
            rejection =
                    head.rejection(listenerContext.limits().headersMax())
                            .or(this::checkHost)
                            .or(this::selectHandler)
                            .orElse(null);
        } catch (RuntimeException e) {
            PluginGuard.logFailure(
                    LOG,
                    "HTTP route failed to select a handler for "
                            + head.path()
                            + "; responding with 500",
                    null,
                    e);
            rejection = HttpResponseStatus.INTERNAL_SERVER_ERROR;
        }
    }

    /** Returns the error status if the request was rejected. */
    Optional<HttpResponseStatus> rejection() {
        return Optional.ofNullable(rejection);
    }

    private Optional<HttpResponseStatus> checkHost() {
        ConnectionSettings settings = listenerContext.settings();
        Optional<String> host =
                head.findDisallowedHost(
                        listenerContext.connectionInfo().get(),
                        settings.forwardedHeaders(),
                        settings.allowedHosts(),
                        listenerContext.isBoundToLoopback());
        if (host.isPresent()) {
            LIMITED_LOG
                    .atWarn(host.get())
                    .log(
                            "Listener {} refused a local request for host {}. Add the host to allowed.hosts, or a proxy on this machine to proxy.trusted",
                            settings.listenerName(),
                            host.get());
        }
        return host.map(name -> HOST_NOT_ALLOWED);
    }

    private Optional<HttpResponseStatus> selectHandler() {
        RouteTable routeTable = listenerContext.routeTable();
        Optional<HttpRoute> route = routeTable.route(head.path());
        if (route.isEmpty() || head.isUpgradeRequest()) {
            upgrade = routeTable.upgrade(head.path()).orElse(null);
        }
        if (upgrade == null && route.isEmpty()) {
            return Optional.of(
                    exchange.isDuringDeployment()
                            ? HttpResponseStatus.SERVICE_UNAVAILABLE
                            : HttpResponseStatus.NOT_FOUND);
        }
        // Routes see HEAD as GET.
        String method = upgrade == null && head.isHead() ? "GET" : head.head().method().name();
        ConnectionInfo peer = listenerContext.connectionInfo().get();
        request =
                head.toRequest(
                        method, peer, listenerContext.settings().forwardedHeaders(), exchange);
        if (upgrade == null) {
            handling = routeTable.applyFallback(route.orElseThrow(), request).handling(request);
        }
        return head.contentLength() > bodyLimit()
                ? Optional.of(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE)
                : Optional.empty();
    }

    /** Returns whether the handler consumes the body as a stream. */
    boolean isStreamed() {
        return handling != null && handling.isStreamed() && head.hasBody();
    }

    /** Exposes the body to the handler as a stream. */
    void startStreaming(Runnable onDemand) {
        stream = new IncomingBody(loop, onDemand, bodyLimit());
        exchange.setBodyStream(stream);
        onBodyWanted = onDemand;
    }

    /** Buffers or publishes a body chunk. Returns an error status if a limit is exceeded. */
    Optional<HttpResponseStatus> addContent(HttpContent content) {
        if (stream == null || deferredBody != null) {
            if (body.length() + content.content().readableBytes() > bodyLimit()) {
                return Optional.of(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE);
            }
            if (!body.append(content.content())) {
                return Optional.of(memory.shedStatus());
            }
        } else if (!stream.push(content.content())) {
            return Optional.of(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE);
        }
        if (content instanceof LastHttpContent) {
            isComplete = true;
            CompletableFuture<byte[]> waiting = deferredBody;
            deferredBody = null;
            if (waiting != null) {
                waiting.complete(body.take());
            } else if (stream != null) {
                stream.complete();
            }
        }
        return Optional.empty();
    }

    /** Discards a chunk, recording only whether it ends the body. */
    void discard(HttpContent content) {
        isComplete = isComplete || content instanceof LastHttpContent;
    }

    /** Returns whether the next object can be consumed while the request is being handled. */
    boolean canAccept(Object next) {
        boolean isEmptyEnd = next instanceof LastHttpContent end && !end.content().isReadable();
        return waitsForClient() || (stream != null && !isComplete && isEmptyEnd);
    }

    /** Returns whether the handler is waiting for more of the body. */
    boolean waitsForClient() {
        return stream != null && !isComplete && (stream.hasDemand() || deferredBody != null);
    }

    /** Returns whether {@code 100 Continue} should be sent now; true at most once. */
    boolean claimContinue() {
        boolean shouldSend = !continueSent && !isComplete && head.expectsContinue();
        continueSent = continueSent || shouldSend;
        return shouldSend;
    }

    /**
     * Returns whether the request is complete, or its body is small and is sent unconditionally.
     */
    boolean isDrainable() {
        return isComplete
                || !head.hasBody()
                || (!head.expectsContinue()
                        && head.contentLength() > 0
                        && head.contentLength() <= MAX_DRAIN_BYTES);
    }

    RequestHead head() {
        return head;
    }

    boolean isBodyComplete() {
        return isComplete;
    }

    Optional<HttpUpgrade> upgrade() {
        return Optional.ofNullable(upgrade);
    }

    /** Returns the request for the handler, including the body if it was aggregated. */
    HttpRequest request() {
        return body.length() == 0
                ? requireNonNull(request)
                : requireNonNull(request).withBody(body.take());
    }

    void resetDeadlineOnProgress(Deadline deadline) {
        if (body.length() - bodyLengthAtDeadlineReset >= MIN_PROGRESS_BYTES) {
            bodyLengthAtDeadlineReset = body.length();
            deadline.set(bodyTimeout());
        }
    }

    void onBytesWritten(int bytes) {
        exchange.written(bytes);
    }

    Duration bodyTimeout() {
        Duration timeout = listenerContext.limits().requestTimeout();
        return handling == null ? timeout : handling.bodyTimeout().orElse(timeout);
    }

    Duration responseTimeout() {
        Duration timeout = listenerContext.limits().responseTimeout();
        return handling == null ? timeout : handling.responseTimeout().orElse(timeout);
    }

    private long bodyLimit() {
        int defaultLimit = listenerContext.limits().bodyBytes();
        return handling == null ? defaultLimit : handling.bodyLimitBytes().orElse(defaultLimit);
    }

    /** Completes the exchange and releases the body after the response was sent. */
    void complete() {
        writeAccessLog();
        exchange.complete();
        dropBody();
    }

    /** Aborts the exchange after a client disconnect or an abandoned request. */
    void abort(Throwable cause) {
        if (stream != null) {
            stream.fail(cause);
        }
        exchange.abort();
        if (deferredBody != null) {
            deferredBody.completeExceptionally(cause);
        }
        dropBody();
    }

    /** Records the response status for the access log. */
    void setStatus(int status) {
        if (accessLogEntry != null) {
            accessLogEntry.setStatus(status);
        }
    }

    private void writeAccessLog() {
        if (accessLogEntry != null) {
            ConnectionInfo client =
                    request == null
                            ? head.client(
                                    listenerContext.connectionInfo().get(),
                                    listenerContext.settings().forwardedHeaders())
                            : request.connection();
            accessLogEntry.write(head, client, exchange);
            accessLogEntry = null;
        }
    }

    private void dropBody() {
        body.release();
        if (handlerDone == null || handlerDone.isDone()) {
            memory.releaseBody();
        }
    }
}
