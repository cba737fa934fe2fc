package io.patchbay.bridge.kafka;

import io.patchbay.support.memory.MemoryPolicy;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Limits the size of the responses that a Kafka client reads, and remembers why one was rejected,
 * because the client only reconnects. Thread-safe.
 *
 * <p>The limit belongs to a thread, and the threads that a client starts inherit it.
 */
public final class ResponseLimit {
    /** Longer than the delay between two connection attempts, so a lasting error is continuous. */
    private static final long ERROR_NANOS = TimeUnit.SECONDS.toNanos(15);

    static final InheritableThreadLocal<ResponseLimit> CURRENT = new InheritableThreadLocal<>();

    private final long maxBytes;
    private final String remedy;
    private volatile String error = "";
    private volatile long errorNanos;

    /**
     * Creates a limit.
     *
     * @param remedy what an operator can do about a response that is too large
     */
    ResponseLimit(long maxBytes, String remedy) {
        this.maxBytes = maxBytes;
        this.remedy = remedy;
    }

    /** Creates the limit for clients that fetch no records. */
    static ResponseLimit forMetadata() {
        return new ResponseLimit(
                MemoryPolicy.KAFKA_FETCH.intBytes(),
                "check that it is a Kafka listener, or raise the heap size");
    }

    /** Returns the limit of the calling thread. */
    public static ResponseLimit current() {
        ResponseLimit limit = CURRENT.get();
        return limit == null ? forMetadata() : limit;
    }

    /** Throws if the first four bytes of a response are not an acceptable length. */
    public void check(int length) throws IOException {
        if (length < 0 || length > maxBytes) {
            String cause = "a Kafka endpoint " + describe(length);
            errorNanos = System.nanoTime();
            error = cause;
            throw new IOException(cause);
        }
    }

    private String describe(int firstBytes) {
        String otherPort = "; check the port in endpoints and in the broker's advertised.listeners";
        return switch (firstBytes >>> Short.SIZE) {
            case 0x1503, 0x1603 -> "answered with TLS; set \"tls\": true";
            case 'H' << 8 | 'T' -> "answered with HTTP" + otherPort;
            case 'S' << 8 | 'S' -> "answered with SSH" + otherPort;
            case 0x2002, 0x2003 -> "answered with MQTT" + otherPort;
            default ->
                    "announced a response of %d bytes, more than the limit of %d; %s"
                            .formatted(Integer.toUnsignedLong(firstBytes), maxBytes, remedy);
        };
    }

    /** Returns why a response was rejected in the last few seconds, if one was. */
    Optional<String> recentError() {
        return Optional.of(error)
                .filter(cause -> !cause.isEmpty() && System.nanoTime() - errorNanos < ERROR_NANOS);
    }
}
