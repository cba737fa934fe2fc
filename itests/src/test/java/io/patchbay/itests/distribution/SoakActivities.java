package io.patchbay.itests.distribution;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs the activities of {@link SoakIT}, and counts their successes and errors. Thread-safe. */
final class SoakActivities implements AutoCloseable {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<String, Long> successes = new ConcurrentSkipListMap<>();
    private final Map<String, Long> errors = new ConcurrentSkipListMap<>();
    private final Set<String> progressed = ConcurrentHashMap.newKeySet();

    interface Step {
        void run() throws Exception;
    }

    interface Body {
        void run(Activity activity) throws Exception;
    }

    /** A named loop with its own thread. */
    final class Activity {
        private final String name;
        private final Duration period;
        private long due = System.nanoTime();

        private Activity(String name, Duration period) {
            this.name = name;
            this.period = period;
        }

        /** Returns the number of successes so far. */
        int count() {
            return successes.get(name).intValue();
        }

        /** Counts a success and waits for the next period. Missed periods are skipped. */
        void succeeded() throws InterruptedException {
            successes.merge(name, 1L, Long::sum);
            progressed.add(name);
            due = Math.max(due + period.toNanos(), System.nanoTime());
            Thread.sleep(Duration.ofNanos(due - System.nanoTime()));
        }

        /** Runs a step once per period until it fails. */
        void repeat(Step step) throws Exception {
            while (!threads.isShutdown()) {
                step.run();
                succeeded();
            }
        }

        /** Runs a step until it succeeds. */
        void retry(Step step) throws InterruptedException {
            while (true) {
                try {
                    step.run();
                    return;
                } catch (Exception | AssertionError e) {
                    if (threads.isShutdown()) {
                        throw new InterruptedException();
                    }
                    // Numbers would make every error a kind of its own.
                    String kind =
                            e.toString()
                                    .replaceAll("\\b\\d{4,}\\b|(?<=, )\\d+", "N")
                                    .replaceAll("\\s+", " ");
                    errors.merge("%s: %.240s".formatted(name, kind), 1L, Long::sum);
                    Thread.sleep(RETRY_DELAY);
                }
            }
        }
    }

    /** Starts an activity, whose body runs again whenever it returns or fails. */
    void start(String name, int periodMillis, Body body) {
        var activity = new Activity(name, Duration.ofMillis(periodMillis));
        successes.put(name, 0L);
        threads.execute(
                () -> {
                    try {
                        while (!threads.isShutdown()) {
                            activity.retry(() -> body.run(activity));
                        }
                    } catch (InterruptedException stopped) {
                        Thread.currentThread().interrupt();
                    }
                });
    }

    void resetProgress() {
        progressed.clear();
    }

    /** Returns the activities without a success since {@link #resetProgress}. */
    List<String> stalled() {
        return successes.keySet().stream().filter(name -> !progressed.contains(name)).toList();
    }

    String summary() {
        var text = new StringBuilder("Successes:\n");
        successes.forEach((name, count) -> text.append("%8d %s\n".formatted(count, name)));
        text.append("Errors that were retried:\n");
        errors.forEach((kind, count) -> text.append("%8d %s\n".formatted(count, kind)));
        return text.toString();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
