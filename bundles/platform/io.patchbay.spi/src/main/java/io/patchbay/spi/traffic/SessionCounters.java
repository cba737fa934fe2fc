package io.patchbay.spi.traffic;

/**
 * The traffic of one session. Its event loop is the only writer; other threads read slightly stale
 * values.
 *
 * <p>Rates are exponential moving averages with a half-life of two seconds. They decay when the
 * session next counts a message, so an idle session costs nothing. Reading the system clock for
 * each message would be too slow, so whoever reads rates must call {@link #advanceClock} at least
 * once per half-life.
 */
public final class SessionCounters {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final int HALF_LIFE_SECONDS = 2;
    private static final long HALF_LIFE_NANOS = HALF_LIFE_SECONDS * NANOS_PER_SECOND;
    private static final long ORIGIN_NANOS = System.nanoTime();

    /** The number of half-lives since the origin. */
    private static volatile int currentPeriod;

    private final int startSecond = (int) (now() / NANOS_PER_SECOND);
    private int period = currentPeriod;
    private int dropped;
    private long messagesIn;
    private long messagesOut;
    private long bytesIn;
    private long bytesOut;
    private float recentMessagesIn;
    private float recentMessagesOut;
    private float recentBytesIn;
    private float recentBytesOut;

    /** A quantity that has a total and a rate. "In" is the direction from the client. */
    public enum Measure {
        MESSAGES_IN,
        MESSAGES_OUT,
        BYTES_IN,
        BYTES_OUT
    }

    /** Returns the current time in nanoseconds, on the clock of all counters. */
    public static long now() {
        return System.nanoTime() - ORIGIN_NANOS;
    }

    /** Sets the time at which further messages are counted; see {@link #now}. */
    public static void advanceClock(long nowNanos) {
        currentPeriod = (int) (nowNanos / HALF_LIFE_NANOS);
    }

    /** Counts a message from the client. */
    public void received(int bytes) {
        decay();
        messagesIn++;
        bytesIn += bytes;
        recentMessagesIn++;
        recentBytesIn += (float) bytes;
    }

    /** Counts a message that was queued for the client. */
    public void sent(int bytes) {
        decay();
        messagesOut++;
        bytesOut += bytes;
        recentMessagesOut++;
        recentBytesOut += (float) bytes;
    }

    /** Counts events or invocations that the client did not get. */
    public void countDrops(int count) {
        dropped = (int) Math.min((long) dropped + count, Integer.MAX_VALUE);
    }

    private void decay() {
        int current = currentPeriod;
        if (current != period) {
            float factor = Math.scalb(1f, period - current);
            recentMessagesIn *= factor;
            recentMessagesOut *= factor;
            recentBytesIn *= factor;
            recentBytesOut *= factor;
            period = current;
        }
    }

    /** Returns the amount since the session started. */
    public long total(Measure measure) {
        return switch (measure) {
            case MESSAGES_IN -> messagesIn;
            case MESSAGES_OUT -> messagesOut;
            case BYTES_IN -> bytesIn;
            case BYTES_OUT -> bytesOut;
        };
    }

    /** Returns the recent amount per second. */
    public double rate(Measure measure, long nowNanos) {
        float recent =
                switch (measure) {
                    case MESSAGES_IN -> recentMessagesIn;
                    case MESSAGES_OUT -> recentMessagesOut;
                    case BYTES_IN -> recentBytesIn;
                    case BYTES_OUT -> recentBytesOut;
                };
        int current = currentPeriod;
        // The weights of all earlier periods add up to one period.
        double periods = 1 + Math.max(0, (double) nowNanos / HALF_LIFE_NANOS - current);
        return Math.scalb(recent, period - current) / (periods * HALF_LIFE_SECONDS);
    }

    public long dropped() {
        return dropped;
    }

    public long ageSeconds(long nowNanos) {
        return Math.max(0, nowNanos / NANOS_PER_SECOND - startSecond);
    }
}
