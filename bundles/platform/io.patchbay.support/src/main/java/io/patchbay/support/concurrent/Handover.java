package io.patchbay.support.concurrent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The one way in which a stopping node or bundle waits for its data to reach other nodes: for as
 * long as that makes progress, but not beyond a timeout. What is left is logged.
 */
public final class Handover {
    /** The timeout if only a bundle stops, which a deployment waits for. */
    public static final Duration BUNDLE_TIMEOUT = Duration.ofSeconds(5);

    /** Begins the warning about what is left. {@code patchbay stop} recognizes it. */
    public static final String INCOMPLETE = "Stopping with an incomplete handover";

    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);
    private static final long STALL_NANOS = Duration.ofSeconds(5).toNanos();

    /** Even after the timeout, the warning is worth this wait for its amounts. */
    private static final long MIN_ANSWER_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long POLL_MILLIS = 20;
    private static final int MAX_DESCRIPTIONS = 20;

    private Handover() {}

    /**
     * Blocks until nothing is left, or gives up.
     *
     * @param remainder describes what is left. Each description must include an amount, because a
     *     change of the descriptions is what counts as progress
     * @param hasReceiver whether there is a node that can still take the data
     * @return whether nothing is left
     */
    public static boolean await(
            Supplier<CompletionStage<List<String>>> remainder,
            BooleanSupplier hasReceiver,
            Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        long patience;
        long stallDeadline = System.nanoTime() + STALL_NANOS;
        List<String> left = List.of("it is unknown what is left");
        try {
            do {
                patience =
                        Math.min(deadline - System.nanoTime(), stallDeadline - System.nanoTime());
                List<String> next =
                        remainder
                                .get()
                                .toCompletableFuture()
                                .get(Math.max(patience, MIN_ANSWER_NANOS), TimeUnit.NANOSECONDS);
                if (next.isEmpty()) {
                    return true;
                } else if (!next.equals(left)) {
                    stallDeadline = System.nanoTime() + STALL_NANOS;
                }
                left = next;
                Thread.sleep(POLL_MILLIS);
            } while (patience > 0 && hasReceiver.getAsBoolean());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Failed to find out what is left to hand over", e);
        }
        LOG.warn("{}: {}", INCOMPLETE, String.join("; ", abbreviate(left)));
        return false;
    }

    /** Shortens a list of descriptions for display. */
    public static List<String> abbreviate(List<String> descriptions) {
        int omitted = descriptions.size() - MAX_DESCRIPTIONS;
        return omitted <= 0
                ? descriptions
                : Stream.concat(
                                descriptions.stream().limit(MAX_DESCRIPTIONS),
                                Stream.of("and " + omitted + " more"))
                        .toList();
    }
}
