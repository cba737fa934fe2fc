package io.patchbay.mcp;

import io.modelcontextprotocol.json.TypeRef;
import io.modelcontextprotocol.spec.McpSchema.ErrorCodes;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCMessage;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCRequest;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCResponse;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCResponse.JSONRPCError;
import io.modelcontextprotocol.spec.McpStreamableServerSession;
import io.modelcontextprotocol.spec.McpStreamableServerSession.McpStreamableServerSessionStream;
import io.modelcontextprotocol.spec.McpStreamableServerTransport;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The SDK's transport for one request. The response is a JSON document, or an event stream if a
 * notification precedes it. Confined to the session's loop.
 */
final class RunningRequest implements McpStreamableServerTransport {
    private static final Logger LOG = LoggerFactory.getLogger(RunningRequest.class);

    private final JSONRPCRequest request;
    private final HttpRequest http;
    private final McpMetrics metrics;
    private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Disposable.Swap handler = Disposables.swap();
    private @Nullable EventStream stream;

    RunningRequest(JSONRPCRequest request, HttpRequest http, McpMetrics metrics) {
        this.request = request;
        this.http = http;
        this.metrics = metrics;
    }

    CompletionStage<HttpResponse> response() {
        return response;
    }

    CompletionStage<Void> whenEnded() {
        return ended;
    }

    void start(
            McpStreamableServerSession protocol,
            long bytes,
            LocalSession wamp,
            EventLoopExecutor loop) {
        if (ended.isDone()) {
            return;
        }
        McpStreamableServerSessionStream responses = protocol.responseStream(this);
        ended.thenRun(responses::close); // or the SDK would retain that of a canceled request
        handler.update(
                responses
                        .handle(request)
                        .contextWrite(Context.of(LocalSession.class, wamp, HttpRequest.class, http))
                        .subscribe(done -> {}, this::onInternalError, this::finish));
        http.exchange().onAbort(() -> loop.execute(() -> continueWithoutClient(wamp, bytes)));
    }

    /** In MCP, a disconnection is not a cancellation. The session now pays for the request. */
    private void continueWithoutClient(LocalSession wamp, long messageBytes) {
        long bytes =
                messageBytes
                        + DecodeBudget.sizeOf(http.headers())
                        + DecodeBudget.sizeOf(http.query());
        if (wamp.reserveMemory(bytes)) {
            ended.thenRun(() -> wamp.releaseMemory(bytes));
        } else {
            cancel();
        }
    }

    /** Stops the handler and ends the response without a result. */
    void cancel() {
        handler.dispose();
        finish();
    }

    /** Stops the handler and sends an error, because the client still waits for a response. */
    void abort() {
        handler.dispose();
        send(error("the session has ended"));
        finish();
    }

    private void onInternalError(Throwable failure) {
        LOG.error(
                "Cannot send the response of an MCP request to {}; ending it",
                http.path(),
                failure);
        fail(new HttpRejection(500, ErrorCodes.INTERNAL_ERROR, "internal error"));
    }

    void fail(Throwable failure) {
        response.completeExceptionally(failure);
        finish();
    }

    @Override
    public Mono<Void> sendMessage(JSONRPCMessage message, @Nullable String messageId) {
        return sendMessage(message);
    }

    @Override
    public Mono<Void> sendMessage(JSONRPCMessage message) {
        return Mono.fromRunnable(
                () -> {
                    if (message instanceof JSONRPCResponse last) {
                        sendResponse(last);
                    } else if (stream != null && stream.isFull()) {
                        metrics.dropped.increment();
                    } else {
                        stream().write(McpJson.write(message));
                    }
                });
    }

    private void sendResponse(JSONRPCResponse message) {
        byte[] json;
        try (DecodeBudget budget = http.exchange().openDecodeBudget()) {
            json = McpJson.write(message, budget);
        } catch (DecodeLimitException e) {
            metrics.dropped.increment();
            send(error(e.isTemporary() ? "no memory for the result" : "the result is too large"));
            return;
        }
        if (http.exchange().reserveMemory(json.length)) {
            send(json);
        } else {
            metrics.dropped.increment();
            send(error("no memory for the result"));
        }
    }

    private byte[] error(String text) {
        var error = new JSONRPCError(ErrorCodes.INTERNAL_ERROR, text);
        return McpJson.write(JSONRPCResponse.error(request.id(), error));
    }

    private void send(byte[] json) {
        if (stream == null) {
            response.complete(HttpResponse.of(200, McpJson.MEDIA_TYPE, json));
        } else {
            stream.write(json);
        }
    }

    private EventStream stream() {
        if (stream == null) {
            stream = new EventStream();
            response.complete(stream.response());
        }
        return stream;
    }

    @Override
    public <T> T unmarshalFrom(Object data, TypeRef<T> type) {
        return McpJson.MAPPER.convertValue(data, type);
    }

    /** Does nothing, because the outcome of the handler decides how the response ends. */
    @Override
    public Mono<Void> closeGracefully() {
        return Mono.empty();
    }

    private void finish() {
        if (stream != null || !response.isDone()) {
            stream().end();
        }
        ended.complete(null);
    }
}
