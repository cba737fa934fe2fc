package io.patchbay.bench.load;

/** Schedules operations at a fixed rate. */
final class Pacer {
    private final double intervalNanos;
    private final long startNanos;
    private long issued;

    /**
     * @param rate operations per second
     */
    Pacer(double rate, long startNanos) {
        intervalNanos = 1e9 / rate;
        this.startNanos = startNanos;
    }

    boolean isDue(long nowNanos) {
        return nextDue() <= nowNanos;
    }

    /** Issues the next operation and returns its scheduled time. */
    long take() {
        long due = nextDue();
        issued++;
        return due;
    }

    /** Returns the number of operations scheduled before {@code nanos} that were not issued. */
    long dueBefore(long nanos) {
        return Math.max(0, (long) Math.ceil((nanos - startNanos) / intervalNanos) - issued);
    }

    /** Returns the scheduled time of the next operation. */
    long nextDue() {
        return startNanos + (long) (issued * intervalNanos);
    }
}
