package io.patchbay.bench.load;

import org.HdrHistogram.Histogram;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

@Command(
        name = "storm",
        description =
                "Opens many sessions, drops them all and reconnects them at once; a client that"
                        + " fails retries after one second.")
final class StormCommand implements Callable<Integer> {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Limits the attempts per event-loop iteration, so that earlier ones are served meanwhile. */
    private static final int CONNECTS_PER_ITERATION = 256;

    @Mixin private LoadOptions options = new LoadOptions();

    @Option(names = "--sessions", defaultValue = "15000", description = "default: ${DEFAULT-VALUE}")
    private int sessions;

    @Override
    public Integer call() {
        return options.run("storm", this::run);
    }

    private void run(LoadRun run) {
        long idleBytes = run.router().usage().residentBytes();
        List<LoadSession> group = SessionGroup.open(run, options.format(), sessions);
        RouterProcess.Usage before = run.router().usage();
        group.forEach(LoadSession::disconnect);
        // The selector releases the closed sockets, which the new ones may need, in its next round.
        run.loop().runOnce(System.nanoTime());
        var storm = new Storm(run, sessions);
        boolean inTime = run.loop().runUntil(storm::advance, options.connectNanos());
        RouterProcess.Usage used = run.router().usage().since(before);
        run.report()
                .put("sessions", sessions)
                .put("resident_bytes_per_session", (before.residentBytes() - idleBytes) / sessions)
                .put("rejoined", storm.joined())
                .put("failed_attempts", storm.failures)
                .put("p50_ms", storm.joinMillis.getValueAtPercentile(50))
                .put("max_ms", storm.joinMillis.getMaxValue())
                .put("router_cpu_us_per_op", used.cpuNanos() / 1e3 / storm.joined())
                .put("router_rss_mb_before", before.residentBytes() / 1e6)
                .put("router_rss_mb", used.residentBytes() / 1e6);
        if (!inTime) {
            throw new LoadRunException("timed out before all sessions had rejoined");
        }
    }

    /** Reconnects all clients and records the time from the outage until each has rejoined. */
    private static final class Storm implements LoadSession.Listener {
        private final LoadRun run;
        private final int sessions;
        private final long startNanos = System.nanoTime();
        private final Queue<Long> attemptsDueNanos = new ArrayDeque<>();
        private final Histogram joinMillis = new Histogram(3);
        private int failures;

        Storm(LoadRun run, int sessions) {
            this.run = run;
            this.sessions = sessions;
            for (int i = 0; i < sessions; i++) {
                attemptsDueNanos.add(startNanos);
            }
        }

        /** Starts the attempts that are due and returns whether all clients have rejoined. */
        boolean advance() {
            for (int i = 0; i < CONNECTS_PER_ITERATION && isAttemptDue(); i++) {
                attemptsDueNanos.remove();
                try {
                    LoadSession.open(run, this);
                } catch (IOException e) {
                    throw new LoadRunException("failed to reconnect: " + e.getMessage());
                }
            }
            return joined() >= sessions;
        }

        long joined() {
            return joinMillis.getTotalCount();
        }

        private boolean isAttemptDue() {
            return !attemptsDueNanos.isEmpty()
                    && System.nanoTime() - attemptsDueNanos.element() >= 0;
        }

        @Override
        public void onJoined(LoadSession session) {
            joinMillis.recordValue(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        }

        @Override
        public void onFailure(String reason) {
            failures++;
            attemptsDueNanos.add(System.nanoTime() + RETRY_NANOS);
        }
    }
}
