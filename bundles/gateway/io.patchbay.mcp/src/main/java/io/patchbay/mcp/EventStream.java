package io.patchbay.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.wamp.format.LetterCase;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;

/** A response of server-sent events, each of which is a JSON-RPC message. */
final class EventStream {
    static final String MEDIA_TYPE = "text/event-stream";

    /** The unread bytes from which on no further notification is written. */
    static final int BUFFER_BYTES = 16 * 1024;

    private static final byte[] PREFIX = "event: message\ndata: ".getBytes(UTF_8);
    private static final byte[] SUFFIX = "\n\n".getBytes(UTF_8);
    private static final byte[] COMMENT = ":\n\n".getBytes(UTF_8);

    /** Has no limit of its own, because a result may be larger than the buffer. */
    private final BodyWriter body = new BodyWriter(Integer.MAX_VALUE);

    static boolean isAcceptedBy(HttpRequest request) {
        String accepted = LetterCase.lower(String.join(",", request.header("accept")));
        return accepted.isEmpty() || accepted.contains(MEDIA_TYPE) || accepted.contains("*/*");
    }

    HttpResponse response() {
        return HttpResponse.streamed(200, body)
                .withHeader("content-type", MEDIA_TYPE)
                .withHeader("x-accel-buffering", "no");
    }

    boolean isFull() {
        return body.waitingBytes() >= BUFFER_BYTES;
    }

    CompletionStage<Void> whenDrained() {
        return body.whenDrained();
    }

    /** Writes an event, and returns false if the stream has ended. */
    boolean write(byte[] json) {
        var event = ByteBuffer.allocate(PREFIX.length + json.length + SUFFIX.length);
        return body.write(event.put(PREFIX).put(json).put(SUFFIX).array());
    }

    /** Keeps proxies from closing a silent stream, and reveals a dead connection. */
    void heartbeat() {
        if (body.waitingBytes() == 0) {
            body.write(COMMENT);
        }
    }

    void end() {
        body.end();
    }
}
