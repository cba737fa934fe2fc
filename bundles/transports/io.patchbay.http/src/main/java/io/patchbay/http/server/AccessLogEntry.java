package io.patchbay.http.server;

import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.http.message.RequestHead;
import io.patchbay.support.log.LogFields;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The access log line of one request. Confined to the event loop. */
final class AccessLogEntry {
    private static final Logger LOG = LoggerFactory.getLogger("io.patchbay.access");

    /** The status that nginx logs for a client that disconnects before the response. */
    private static final int CLIENT_CLOSED_REQUEST = 499;

    /** The connection ID in a long-poll or SSE path, which is a bearer credential. */
    private static final Pattern CONNECTION_ID =
            Pattern.compile("/[\\w-]{22}(?=/(?:send|receive|close)$)");

    private final long startNanos = System.nanoTime();
    private int status = CLIENT_CLOSED_REQUEST;

    private AccessLogEntry() {}

    /** Starts an entry, or returns {@code null} if the access log is disabled. */
    static @Nullable AccessLogEntry start() {
        return LOG.isInfoEnabled() ? new AccessLogEntry() : null;
    }

    void setStatus(int status) {
        this.status = status;
    }

    /** Writes the line. It omits the query, which may contain credentials. */
    void write(RequestHead head, ConnectionInfo client, HttpExchange exchange) {
        long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNanos);
        LogFields.add(
                        LOG.atInfo(),
                        "request_id",
                        exchange.requestId(),
                        "listener",
                        client.listener(),
                        "address",
                        LogFields.address(client),
                        "method",
                        head.head().method(),
                        "host",
                        head.head().headers().get("host"),
                        "path",
                        CONNECTION_ID.matcher(head.path()).replaceFirst("/***"),
                        "status",
                        status,
                        "bytes",
                        exchange.writtenBytes(),
                        "duration_ms",
                        (double) micros / 1000,
                        "user_agent",
                        head.head().headers().get("user-agent"))
                .log("HTTP request");
    }
}
