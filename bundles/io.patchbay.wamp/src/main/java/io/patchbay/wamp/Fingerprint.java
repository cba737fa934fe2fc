package io.patchbay.wamp;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.SecureRandom;

/**
 * A randomized polynomial hash that identifies a string in a hash table, so that lookups need not
 * load and compare the string itself.
 *
 * <p>The string is treated as a polynomial modulo 2<sup>61</sup> - 1 and evaluated at two secret
 * points, chosen at random per process. Two different strings of up to 1,000 characters collide
 * with a probability below 2<sup>-100</sup>, even if an attacker chooses them.
 *
 * @param first the value at the first point
 * @param second the value at the second point
 */
public record Fingerprint(long first, long second) {
    private static final long PRIME = (1L << 61) - 1;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Fingerprint POINTS = randomPoints();

    /** Returns two cryptographically random evaluation points for a {@link Hasher}. */
    public static Fingerprint randomPoints() {
        return new Fingerprint(RANDOM.nextLong(1, 1L << 60), RANDOM.nextLong(1, 1L << 60));
    }

    /** Returns the fingerprint of a UTF-8 string at the process-wide evaluation points. */
    public static Fingerprint of(byte[] text) {
        return new Hasher(text, 0, POINTS).upTo(text.length);
    }

    /**
     * Adds two fingerprint halves modulo the prime. If each string is hashed at its own points, the
     * sum is a fingerprint of their combination.
     */
    public static long sum(long half, long other) {
        return reduce(half + other);
    }

    /**
     * Maps a fingerprint half to an index in [0, {@code bucketCount}). The bits are mixed first,
     * because the raw values of similar strings, such as numbered URIs, would cluster.
     */
    public static int bucket(long half, int bucketCount) {
        long mixed = (half ^ half >>> 32) * 0x9e3779b97f4a7c15L;
        return (int) Math.unsignedMultiplyHigh(mixed, bucketCount);
    }

    private static long reduce(long number) {
        long sum = (number & PRIME) + (number >>> 61);
        return sum >= PRIME ? sum - PRIME : sum;
    }

    /**
     * Incrementally computes the fingerprints of successively longer substrings with a common
     * start. Not thread-safe.
     */
    public static final class Hasher {
        private static final VarHandle LONG =
                MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

        /** The number of bytes per coefficient. A marker bit above them encodes their count. */
        private static final int COEFFICIENT_BYTES = 7;

        private final byte[] text;
        private final Fingerprint points;
        private int position;
        private long first;
        private long second;

        /**
         * @param text the UTF-8 bytes; must not be modified
         */
        public Hasher(byte[] text) {
            this(text, 0, POINTS);
        }

        /**
         * @param text the UTF-8 bytes; must not be modified
         * @param points the evaluation points, from {@link #randomPoints}
         */
        public Hasher(byte[] text, int start, Fingerprint points) {
            this.text = text;
            this.position = start;
            this.points = points;
        }

        /**
         * Returns the fingerprint of the bytes from the start up to {@code end}.
         *
         * @param end the exclusive end index; must not be less than in the previous call
         */
        public Fingerprint upTo(int end) {
            for (; position + COEFFICIENT_BYTES < end; position += COEFFICIENT_BYTES) {
                long coefficient =
                        ((long) LONG.get(text, position) >>> 8) | (1L << (8 * COEFFICIENT_BYTES));
                first = hornerStep(first, coefficient, points.first);
                second = hornerStep(second, coefficient, points.second);
            }
            long last = lastCoefficient(end);
            return new Fingerprint(
                    reduce(hornerStep(first, last, points.first)),
                    reduce(hornerStep(second, last, points.second)));
        }

        private long lastCoefficient(int end) {
            long lengthBit = 1L << (8 * (end - position));
            if (end >= Long.BYTES) {
                return ((long) LONG.get(text, end - Long.BYTES) & (lengthBit - 1)) | lengthBit;
            }
            long last = 1;
            for (int i = position; i < end; i++) {
                last = (last << 8) | (text[i] & 0xff);
            }
            return last;
        }

        /**
         * Computes {@code (value + coefficient) * point}, partially reduced so that it stays below
         * 2<sup>63</sup>, like the input value.
         */
        private static long hornerStep(long value, long coefficient, long point) {
            long sum = value + coefficient;
            long low = sum * point;
            long high = Math.multiplyHigh(sum, point);
            return (low & PRIME) + ((low >>> 61) | (high << 3));
        }
    }
}
