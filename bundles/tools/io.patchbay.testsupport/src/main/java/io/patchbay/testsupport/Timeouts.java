package io.patchbay.testsupport;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import java.time.Duration;

/**
 * The time for which a test waits for something that must happen, such as a response.
 *
 * <p>The timeout only ends a test that would otherwise hang. It is long enough for a machine that
 * is busy with other tests, and costs a passing test nothing.
 */
public final class Timeouts {
    /**
     * The timeout in milliseconds. The compiler inlines it, so Pax Exam probes can use it although
     * this class is not in their framework.
     */
    public static final int WAIT_MILLIS = 60_000;

    /** The timeout as a duration. */
    public static final Duration WAIT = Duration.ofMillis(WAIT_MILLIS);

    /** Also delays the first check, so the library's 100 ms would add up to minutes. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private Timeouts() {}

    /** Starts an Awaitility wait with this timeout instead of the library's ten seconds. */
    public static ConditionFactory await() {
        return Awaitility.await().atMost(WAIT).pollInterval(POLL_INTERVAL);
    }
}
