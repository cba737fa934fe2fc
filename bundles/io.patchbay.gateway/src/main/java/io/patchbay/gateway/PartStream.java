package io.patchbay.gateway;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.transport.BurstBudget;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An answer that comes in parts: as server-sent events, {@code part}, {@code result} and {@code
 * error}, or as lines of JSON. Begins with the first part. Parts come one after another.
 */
final class PartStream {
    private static final int WAITING_BYTES = 1 << 20;

    private final Bodies bodies;
    private final boolean isEvents;
    private final StreamBuffer buffer = new StreamBuffer(WAITING_BYTES, BurstBudget.SHARED);
    private final BodyWriter body = buffer.body();
    private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();

    PartStream(Bodies bodies, String type) {
        this.bodies = bodies;
        this.isEvents = type.equals(MediaType.EVENTS);
    }

    /** Complete once the first part is there. */
    CompletableFuture<HttpResponse> response() {
        return response;
    }

    boolean hasBegun() {
        return response.isDone();
    }

    /** False if the client does not read it, or not fast enough: then the answer breaks off. */
    boolean write(String event, @Nullable Object value) {
        byte[] json = bodies.write("application/json", value);
        var piece = new ByteArrayOutputStream(json.length + 32);
        if (isEvents) {
            piece.writeBytes(("event: " + event + "\ndata: ").getBytes(StandardCharsets.UTF_8));
        }
        piece.writeBytes(json);
        piece.writeBytes((isEvents ? "\n\n" : "\n").getBytes(StandardCharsets.UTF_8));
        boolean isRead = buffer.write(piece.toByteArray());
        if (!isRead) {
            body.fail(new IllegalStateException("the client reads too slowly"));
        }
        response.complete(
                HttpResponse.streamed(200, body)
                        .with("content-type", isEvents ? MediaType.EVENTS : MediaType.LINES)
                        .with("cache-control", "no-store"));
        return isRead;
    }

    void end() {
        body.end();
    }

    Optional<CompletionStage<?>> backPressure() {
        return buffer.backPressure();
    }
}
