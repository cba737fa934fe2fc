package io.patchbay.bridge.kafka;

import java.math.BigInteger;

/** The Fowler-Noll-Vo (FNV) hash functions. Results are unsigned. */
final class FnvHash {
    private static final long MASK_32 = 0xffff_ffffL;
    private static final BigInteger MASK_128 =
            BigInteger.ONE.shiftLeft(128).subtract(BigInteger.ONE);
    private static final BigInteger PRIME_128 = new BigInteger("1000000000000000000013b", 16);
    private static final BigInteger BASIS_128 =
            new BigInteger("6c62272e07bb014262b821756295c58d", 16);

    private FnvHash() {}

    /** Returns the hash modulo the number of partitions. */
    static int partition(String algorithm, byte[] bytes, int partitions) {
        return switch (algorithm) {
            case "fnv32" -> (int) (hash32(bytes, false) % partitions);
            case "fnv32a" -> (int) (hash32(bytes, true) % partitions);
            case "fnv32m" -> (int) (avalanche((int) hash32(bytes, true)) % partitions);
            case "fnv64" -> (int) Long.remainderUnsigned(hash64(bytes, false), partitions);
            case "fnv64a" -> (int) Long.remainderUnsigned(hash64(bytes, true), partitions);
            case "fnv128" -> remainder(hash128(bytes, false), partitions);
            case "fnv128a" -> remainder(hash128(bytes, true), partitions);
            default -> throw new IllegalArgumentException("unknown partitioner " + algorithm);
        };
    }

    private static int remainder(BigInteger hash, int partitions) {
        return hash.mod(BigInteger.valueOf(partitions)).intValue();
    }

    /**
     * Computes the 32-bit hash.
     *
     * @param xorFirst {@code true} for FNV-1a, {@code false} for FNV-1
     */
    static long hash32(byte[] bytes, boolean xorFirst) {
        long hash = 0x811c_9dc5L;
        for (byte b : bytes) {
            int octet = b & 0xff;
            hash = xorFirst ? (hash ^ octet) * 0x0100_0193L : hash * 0x0100_0193L ^ octet;
            hash &= MASK_32;
        }
        return hash;
    }

    static long hash64(byte[] bytes, boolean xorFirst) {
        long hash = 0xcbf2_9ce4_8422_2325L;
        for (byte b : bytes) {
            int octet = b & 0xff;
            hash = xorFirst ? (hash ^ octet) * 0x100_0000_01b3L : hash * 0x100_0000_01b3L ^ octet;
        }
        return hash;
    }

    static BigInteger hash128(byte[] bytes, boolean xorFirst) {
        BigInteger hash = BASIS_128;
        for (byte b : bytes) {
            BigInteger octet = BigInteger.valueOf(b & 0xff);
            hash = xorFirst ? hash.xor(octet).multiply(PRIME_128) : hash.multiply(PRIME_128);
            hash = (xorFirst ? hash : hash.xor(octet)).and(MASK_128);
        }
        return hash;
    }

    /** Mixes the bits to improve the distribution when the partition count is a power of two. */
    private static long avalanche(int hash) {
        int mixed = hash + (hash << 13);
        mixed ^= mixed >>> 7;
        mixed += mixed << 3;
        mixed ^= mixed >>> 17;
        mixed += mixed << 5;
        return mixed & MASK_32;
    }
}
