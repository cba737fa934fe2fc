package io.patchbay.bench.load;

import io.patchbay.bench.net.EventLoop;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Generates call load. In a closed loop, each response triggers the next call. In an open loop,
 * calls are scheduled at a fixed rate regardless of responses, and latency is measured from the
 * scheduled time to avoid coordinated omission.
 */
final class CallDriver {
    private static final int MAX_IN_FLIGHT_CALLS = 1 << 16;
    private static final int MAX_IN_FLIGHT_BYTES = 1 << 26;
    private static final int BURST = 512;
    private static final int WARM_UP_DEPTH = 8;
    private static final long LEAD_IN_NANOS = 300_000_000L;

    private final LoadRun run;
    private final EventLoop loop;
    private final Measurement measurement;
    private final int limitPerCaller;
    private final List<Caller> callers = new ArrayList<>();
    private boolean refill;
    private int roundRobinIndex;

    /**
     * @param payloadBytes the payload size of a call, which limits the number of in-flight calls
     */
    CallDriver(LoadRun run, int payloadBytes) {
        this.run = run;
        loop = run.loop();
        measurement = run.measurement();
        limitPerCaller =
                Integer.highestOneBit(
                        Math.clamp(
                                MAX_IN_FLIGHT_BYTES / (payloadBytes + 64),
                                16,
                                MAX_IN_FLIGHT_CALLS));
    }

    /** Adds a caller; see {@link Caller#Caller}. */
    Caller add(LongSupplier sender) {
        Caller caller = new Caller(sender, limitPerCaller);
        callers.add(caller);
        return caller;
    }

    /** Records a response. Must be called for both results and errors. */
    void onResponse(Caller caller, long id) {
        long due = caller.complete(id);
        if (due == Caller.UNKNOWN) {
            return;
        }
        long now = System.nanoTime();
        measurement.recordCompletion(due, now);
        if (refill) {
            caller.call(now);
        }
    }

    /** Runs with {@code depth} in-flight calls per caller and reports the results. */
    void closedLoop(int depth) {
        warmUp(depth);
        fill(depth);
        loop.runUntil(System.nanoTime() + LEAD_IN_NANOS);
        measurement.start();
        loop.runUntil(System.nanoTime() + run.options().measuredNanos());
        measurement.stop();
        drain();
        report();
    }

    /**
     * Runs at {@code rate} calls per second across all callers and reports the results.
     *
     * @param depth the number of in-flight calls per caller during warm-up
     */
    void openLoop(double rate, int depth) {
        warmUp(depth);
        Pacer pacer = new Pacer(rate, System.nanoTime());
        pace(pacer, System.nanoTime() + LEAD_IN_NANOS);
        measurement.start();
        pace(pacer, System.nanoTime() + run.options().measuredNanos());
        measurement.stop();
        drain();
        run.report().put("unsent", pacer.dueBefore(measurement.endNanos()));
        report();
    }

    /**
     * Warms up with enough in-flight calls to trigger JIT compilation on both sides, even if the
     * run itself uses fewer.
     */
    private void warmUp(int depth) {
        fill(Math.max(depth, WARM_UP_DEPTH));
        loop.runUntil(System.nanoTime() + run.options().warmupNanos());
        drain();
    }

    private void fill(int depth) {
        refill = true;
        for (int i = 0; i < Math.min(depth, limitPerCaller); i++) {
            for (Caller caller : callers) {
                caller.call(System.nanoTime());
            }
        }
    }

    private void pace(Pacer pacer, long end) {
        for (long now = System.nanoTime(); now < end; now = System.nanoTime()) {
            for (int burst = 0;
                    burst < BURST && pacer.isDue(now) && !nextCaller().isFull();
                    burst++) {
                nextCaller().call(pacer.take());
                roundRobinIndex++;
            }
            loop.runOnce(Math.min(pacer.nextDue(), end));
        }
    }

    private Caller nextCaller() {
        return callers.get(roundRobinIndex % callers.size());
    }

    private void drain() {
        refill = false;
        loop.runUntil(() -> callers.stream().allMatch(c -> c.inFlight() == 0), run.drainNanos());
    }

    private void report() {
        measurement.report(run.report(), "calls");
        run.report().put("lost", callers.stream().mapToLong(Caller::lost).sum());
        run.errors().report(run.report());
    }
}
