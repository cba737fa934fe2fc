package io.patchbay.itests.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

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
                check(input);
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError("Failed on input " + HexFormat.of().formatHex(input), e);
            }
        }
    }

    /** The timeout detects hangs. It is long because it also covers the start of Jazzer's agent. */
    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    @Timeout(180)
    public void fuzz(byte[] input) throws IOException {
        if (input != null && measureTime(input).compareTo(MAX_TIME) > 0) {
            assertThat(measureTime(input)).as("time of a second run").isLessThan(MAX_TIME);
        }
    }

    private Duration measureTime(byte[] input) throws IOException {
        long start = System.nanoTime();
        check(input);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private void check(byte[] input) throws IOException {
        // The first run may also have loaded classes, so only a second one is conclusive.
        if (measureAllocation(input) > MAX_ALLOCATED_BYTES) {
            assertThat(measureAllocation(input))
                    .as("allocated bytes")
                    .isLessThan(MAX_ALLOCATED_BYTES);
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

    private long measureAllocation(byte[] input) throws IOException {
        long before = THREADS.getTotalThreadAllocatedBytes();
        run(input);
        return THREADS.getTotalThreadAllocatedBytes() - before;
    }
}
