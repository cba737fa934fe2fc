package io.patchbay.itests.fuzz;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.sun.management.ThreadMXBean;

import io.patchbay.testkit.MutationFuzzer;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The base of the fuzz targets. An input fails if it causes an exception, a logged error (which
 * includes Netty's buffer leaks) or excessive allocation. The default build runs a fixed set of
 * mutations. The {@code fuzz} profile runs Jazzer instead, and also limits the time per input.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class FuzzTarget {
    private static final int MUTATIONS = 500;
    private static final int MAX_RUNS = 4;

    /** Inputs have at most 4 KiB, so only a length that the input declares can reach this. */
    private static final long MAX_ALLOCATED_BYTES = 16 << 20;

    private static final Duration MAX_TIME = Duration.ofSeconds(1);

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Queue<ILoggingEvent> errors = new ConcurrentLinkedQueue<>();
    private final AppenderBase<ILoggingEvent> appender =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent event) {
                    errors.add(event);
                }
            };

    /** Returns valid inputs from which the mutations start. */
    protected abstract List<byte[]> seeds();

    /** Processes an input, and returns normally if it was accepted or properly rejected. */
    protected abstract void run(byte[] input) throws IOException;

    @BeforeAll
    void captureErrors() {
        appender.start();
        root.addAppender(appender);
    }

    @AfterAll
    void stopCapturingErrors() {
        root.detachAppender(appender);
    }

    @Test
    @Timeout(300)
    void survivesMutatedSeeds() {
        List<byte[]> seeds = seeds();
        var mutator = new MutationFuzzer(new Random(1), seeds);
        for (int i = 0; i < MUTATIONS; i++) {
            byte[] seed = seeds.get(i % seeds.size());
            byte[] input = i < seeds.size() ? seed : mutator.mutate(seed);
            try {
                check(input, ChronoUnit.FOREVER.getDuration());
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError("Failed on input " + HexFormat.of().formatHex(input), e);
            }
        }
    }

    /** The timeout detects hangs. JUnit applies it to the whole run, which it must exceed. */
    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    @Timeout(600)
    public void fuzz(byte[] input) throws IOException {
        if (input != null) {
            check(input, MAX_TIME);
        }
    }

    private void check(byte[] input, Duration maxTime) throws IOException {
        // A run that loads classes is expensive whatever the input, so a failure must repeat.
        Cost cost = measure(input);
        for (int i = 1; i < MAX_RUNS && cost.exceeds(maxTime); i++) {
            cost = measure(input);
        }
        if (cost.exceeds(maxTime)) {
            throw new AssertionError("Input is too expensive: " + cost);
        }
        ILoggingEvent error = errors.poll();
        if (error != null) {
            Throwable cause =
                    error.getThrowableProxy() instanceof ThrowableProxy proxy
                            ? proxy.getThrowable()
                            : null;
            throw new AssertionError("Logged an error: " + error.getFormattedMessage(), cause);
        }
    }

    private Cost measure(byte[] input) throws IOException {
        long allocated = THREADS.getTotalThreadAllocatedBytes();
        long start = System.nanoTime();
        run(input);
        return new Cost(
                Duration.ofNanos(System.nanoTime() - start),
                THREADS.getTotalThreadAllocatedBytes() - allocated);
    }

    private record Cost(Duration time, long allocatedBytes) {
        boolean exceeds(Duration maxTime) {
            return time.compareTo(maxTime) > 0 || allocatedBytes > MAX_ALLOCATED_BYTES;
        }
    }
}
