package io.patchbay.bench.load;

import io.patchbay.bench.net.EventLoop;
import io.patchbay.bench.wire.MessageCursor;

import java.util.function.LongConsumer;

/**
 * Generates publications and counts delivered events. A closed loop maintains a window of in-flight
 * publications. An open loop schedules publications at a fixed rate and measures latency from the
 * scheduled time.
 */
final class PublishDriver {
    private static final int BURST = 512;
    private static final long EXPIRY_INTERVAL_NANOS = 100_000_000L;

    private final LoadRun run;
    private final EventLoop loop;
    private final Measurement measurement;
    private final InFlightPublications publications;
    private final int receivers;
    private final LongConsumer publisher;

    /**
     * @param receivers the number of events expected per publication
     * @param publisher sends a publication with the given sequence number
     */
    PublishDriver(LoadRun run, int receivers, LongConsumer publisher) {
        this.run = run;
        loop = run.loop();
        measurement = run.measurement();
        publications = new InFlightPublications(receivers);
        this.receivers = receivers;
        this.publisher = publisher;
    }

    /** Records a received EVENT. */
    void onEvent(MessageCursor body) {
        long due = publications.recordDelivery(SequenceMarker.read(body));
        if (due == InFlightPublications.UNKNOWN) {
            run.errors().add("unexpected event: " + body.preview());
        } else {
            measurement.recordCompletion(due, System.nanoTime());
        }
    }

    /** Runs with {@code window} in-flight publications and reports the results. */
    void closedLoop(int window) {
        maintainWindow(window, System.nanoTime() + run.options().warmupNanos());
        measurement.start();
        maintainWindow(window, System.nanoTime() + run.options().measuredNanos());
        finish();
    }

    /** Runs at {@code rate} publications per second and reports the results. */
    void openLoop(double rate) {
        Pacer pacer = new Pacer(rate, System.nanoTime());
        pace(pacer, System.nanoTime() + run.options().warmupNanos());
        measurement.start();
        pace(pacer, System.nanoTime() + run.options().measuredNanos());
        finish();
        run.report().put("unsent", pacer.dueBefore(measurement.endNanos()));
    }

    private void maintainWindow(int window, long end) {
        long nextExpiry = 0;
        for (long now = System.nanoTime(); now < end; now = System.nanoTime()) {
            if (now > nextExpiry) {
                publications.expire(now);
                nextExpiry = now + EXPIRY_INTERVAL_NANOS;
            }
            while (publications.inFlight() < window && !publications.isFull()) {
                publish(System.nanoTime());
            }
            loop.runOnce(end);
        }
    }

    private void pace(Pacer pacer, long end) {
        for (long now = System.nanoTime(); now < end; now = System.nanoTime()) {
            if (publications.isFull()) {
                publications.expire(now);
            }
            for (int burst = 0;
                    burst < BURST && pacer.isDue(now) && !publications.isFull();
                    burst++) {
                publish(pacer.take());
            }
            loop.runOnce(Math.min(pacer.nextDue(), end));
        }
    }

    private void publish(long due) {
        publisher.accept(publications.begin(due));
    }

    private void finish() {
        measurement.stop();
        loop.runUntil(() -> publications.inFlight() == 0, run.drainNanos());
        Report report = run.report();
        measurement.report(report, "events");
        report.put("receivers", receivers).put("lost", publications.lost());
        run.errors().report(report);
    }
}
