package io.patchbay.http.stream;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.net.outbound.UpgradedConnection;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.PressureAction;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Refuses new downloads before the running ones fill their memory budget, which would cut those
 * off. It counts only downloads, so that a flood of idle connections cannot make it refuse them.
 * Thread-safe.
 */
public final class DownloadLimiter {
    /** A response of this size fits into the socket, however slow its client is. */
    private static final int SMALL_RESPONSE_BYTES = 64 * 1024;

    /** The chunk that the source of the response has read ahead. */
    private static final int READ_AHEAD_BYTES = 8 * 1024;

    /** What the connection is charged, with rounding, once its client does not read. */
    private static final int OUTPUT_BYTES = 12 * 1024;

    private static final Map<MemoryBudget, AtomicLong> ADMITTED_BYTES =
            Collections.synchronizedMap(new WeakHashMap<>());

    private DownloadLimiter() {}

    /** Returns whether a response is streamed and may be large. An event stream is mostly idle. */
    public static boolean isDownload(HttpResponse response) {
        List<String> length = response.headers().getOrDefault("content-length", List.of());
        return response.stream().isPresent()
                && !(length.size() == 1 && isSmall(length.getFirst()))
                && !response.isEventStream()
                && UpgradedConnection.of(response).isEmpty();
    }

    private static boolean isSmall(String length) {
        try {
            return Long.parseLong(length) <= SMALL_RESPONSE_BYTES;
        } catch (NumberFormatException e) {
            return true; // the response is replaced by an error
        }
    }

    /**
     * Charges a download to its request.
     *
     * @return the task to run once when the download has ended, or empty if it is refused
     */
    public static Optional<Runnable> admit(
            RequestMemoryAccount request,
            long connectionBytes,
            boolean isGet,
            HttpResponse response) {
        // A response without a length may be small, and another method has had its effect.
        int percent = !isGet ? 95 : response.headers().containsKey("content-length") ? 80 : 85;
        MemoryBudget budget = request.budget();
        AtomicLong admitted = ADMITTED_BYTES.computeIfAbsent(budget, it -> new AtomicLong());
        long bytes = connectionBytes + request.bytes() + READ_AHEAD_BYTES + OUTPUT_BYTES;
        if (admitted.addAndGet(bytes) > budget.limit() / 100 * percent) {
            admitted.addAndGet(-bytes);
            budget.report(PressureAction.REFUSE, "a download");
            return Optional.empty();
        }
        request.reserve(READ_AHEAD_BYTES);
        return Optional.of(() -> admitted.addAndGet(-bytes));
    }
}
