package io.patchbay.bridge.kafka;

import io.patchbay.support.memory.MemoryPolicy;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * Limits the responses that a Kafka client reads: the size of each, and their sum over all brokers.
 * Remembers why one was rejected, because the client only reconnects. Thread-safe.
 *
 * <p>The limit belongs to a thread, and the threads that a client starts inherit it.
 */
public final class ResponseLimit {
    /** Longer than the delay between two connection attempts, so a lasting error is continuous. */
    private static final long ERROR_NANOS = TimeUnit.SECONDS.toNanos(15);

    static final InheritableThreadLocal<ResponseLimit> CURRENT = new InheritableThreadLocal<>();

    /** The size of a response that has no records and little metadata, such as for SASL. */
    private static final int SMALL_BYTES = 64 * 1024;

    private final long maxBytes;
    private final LongSupplier bufferedBytes;
    private final IntPredicate admission;
    private long reservedBytes;
    private final String remedy;
    private volatile String error = "";
    private volatile long errorNanos;

    /**
     * Creates a limit.
     *
     * @param bufferedBytes the size of the complete responses that the client still holds
     * @param admission reserves the memory for a response of a given size from the node
     * @param remedy what an operator can do about a response that is too large
     */
    ResponseLimit(
            long maxBytes, LongSupplier bufferedBytes, IntPredicate admission, String remedy) {
        this.admission = admission;
        this.bufferedBytes = bufferedBytes;
        this.maxBytes = maxBytes;
        this.remedy = remedy;
    }

    /** Creates the limit for clients that fetch no records. */
    static ResponseLimit forMetadata() {
        return new ResponseLimit(
                MemoryPolicy.KAFKA_FETCH.intBytes(),
                () -> 0,
                length -> true,
                "check that it is a Kafka listener, or raise the heap size");
    }

    /** Returns the limit of the calling thread. */
    public static ResponseLimit current() {
        ResponseLimit limit = CURRENT.get();
        return limit == null ? forMetadata() : limit;
    }

    /**
     * Reserves memory for a response, unless other responses must be released first. Small ones
     * have a higher threshold, so that a consumer with a full buffer stays in its group.
     *
     * @throws IOException if the length is not acceptable
     */
    public synchronized boolean tryReserve(int length) throws IOException {
        check(length, maxBytes, remedy);
        long threshold = length <= SMALL_BYTES ? 3 * maxBytes : maxBytes;
        if (reservedBytes + bufferedBytes.getAsLong() >= threshold || !admission.test(length)) {
            return false;
        }
        reservedBytes += length;
        return true;
    }

    /** Returns the size of the responses that are being read. */
    synchronized long reservedBytes() {
        return reservedBytes;
    }

    /** Ends a reservation, once the response is complete or its connection is closed. */
    public synchronized void release(int length) {
        reservedBytes -= length;
    }

    /** Throws if the length of a response during SASL is not acceptable. */
    public void checkAuthentication(int length) throws IOException {
        check(length, SMALL_BYTES, "check that it is a Kafka listener with SASL");
    }

    private void check(int length, long limit, String hint) throws IOException {
        if (length < 0 || length > limit) {
            throw new IOException(recordError(describe(length, limit, hint)));
        }
    }

    /** Remembers what an endpoint did wrong, and returns the error. */
    private String recordError(String behavior) {
        String cause = "a Kafka endpoint " + behavior;
        errorNanos = System.nanoTime();
        error = cause;
        return cause;
    }

    private static String describe(int firstBytes, long limit, String hint) {
        String otherPort = "; check the port in endpoints and in the broker's advertised.listeners";
        return switch (firstBytes >>> Short.SIZE) {
            case 0x1503, 0x1603 -> "answered with TLS; set \"tls\": true";
            case 'H' << 8 | 'T' -> "answered with HTTP" + otherPort;
            case 'S' << 8 | 'S' -> "answered with SSH" + otherPort;
            case 0x2002, 0x2003 -> "answered with MQTT" + otherPort;
            default ->
                    "announced a response of %d bytes, more than the limit of %d; %s"
                            .formatted(Integer.toUnsignedLong(firstBytes), limit, hint);
        };
    }

    /** Returns why a response was rejected in the last few seconds, if one was. */
    Optional<String> recentError() {
        return Optional.of(error)
                .filter(cause -> !cause.isEmpty() && System.nanoTime() - errorNanos < ERROR_NANOS);
    }
}
