package io.patchbay.gateway.rest;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Streams progressive results as server-sent events ({@code part}, {@code result} and {@code
 * error}) or as newline-delimited JSON. The first write commits the response. Writes must not be
 * concurrent.
 */
final class ProgressiveResponse {
    private static final String EVENT_STREAM = "text/event-stream";
    private static final String NDJSON = "application/x-ndjson";
    private static final int MAX_BUFFERED_BYTES = 1 << 20;

    private final BodyCodec bodyCodec;
    private final String type;
    private final ResponsePartQueue buffer;
    private final BodyWriter body;
    private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();

    private ProgressiveResponse(BodyCodec bodyCodec, String type, Uri realm) {
        var account = NodeMemory.SHARED.realm(realm).openUnsheddable("a streamed HTTP response");
        this.buffer = new ResponsePartQueue(MAX_BUFFERED_BYTES, account);
        this.body = buffer.body();
        this.bodyCodec = bodyCodec;
        this.type = type;
    }

    /**
     * Returns a response if the {@code Accept} header lists a streaming media type itself rather
     * than a wildcard, and null otherwise.
     */
    static @Nullable ProgressiveResponse ifRequested(
            HttpRequest request, BodyCodec bodyCodec, Uri realm) {
        String accept = String.join(",", request.header("accept"));
        String type = accept.contains(EVENT_STREAM) ? EVENT_STREAM : NDJSON;
        return accept.contains(type) ? new ProgressiveResponse(bodyCodec, type, realm) : null;
    }

    /** Returns a future that completes on the first write. */
    CompletableFuture<HttpResponse> response() {
        return response;
    }

    boolean isCommitted() {
        return response.isDone();
    }

    /**
     * Writes one event.
     *
     * @return {@code false} if the client has disconnected or reads too slowly, in which case the
     *     response is aborted
     */
    boolean write(String event, @Nullable Object value, DecodeBudget budget) {
        boolean isSse = type.equals(EVENT_STREAM);
        byte[] json = bodyCodec.encode("application/json", value, budget);
        byte[] prefix =
                (isSse ? "event: " + event + "\ndata: " : "").getBytes(StandardCharsets.UTF_8);
        byte[] suffix = (isSse ? "\n\n" : "\n").getBytes(StandardCharsets.UTF_8);
        var chunk = ByteBuffer.allocate(prefix.length + json.length + suffix.length);
        boolean accepted = buffer.write(chunk.put(prefix).put(json).put(suffix).array());
        if (!accepted) {
            body.fail(
                    new IllegalStateException(
                            "progressive response aborted: client disconnected or is reading too slowly"));
        }
        response.complete(
                HttpResponse.streamed(200, body)
                        .withHeader("content-type", type)
                        .withHeader("cache-control", "no-store"));
        return accepted;
    }

    void end() {
        body.end();
    }

    Optional<CompletionStage<?>> backPressure() {
        return buffer.backPressure();
    }
}
