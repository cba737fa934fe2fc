package io.patchbay.testkit;

import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * A mutation fuzzer that flips, deletes and duplicates bytes, and splices in fragments of other
 * documents. Not thread-safe.
 */
public final class MutationFuzzer {
    private final Random random;
    private final List<byte[]> corpus;

    /**
     * @param corpus the documents from which fragments are taken
     */
    public MutationFuzzer(Random random, List<byte[]> corpus) {
        this.random = random;
        this.corpus = corpus;
    }

    /** Returns a copy of the document with one to three mutations. */
    public byte[] mutate(byte[] document) {
        byte[] bytes = document.clone();
        for (int i = random.nextInt(3); i >= 0; i--) {
            bytes = bytes.length == 0 ? bytes : mutateOnce(bytes);
        }
        return bytes;
    }

    private byte[] mutateOnce(byte[] bytes) {
        int at = random.nextInt(bytes.length);
        int count = Math.min(1 + random.nextInt(8), bytes.length - at);
        switch (random.nextInt(6)) {
            case 0 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
            case 1 -> bytes[at] = (byte) random.nextInt(256);
            case 2 -> bytes[at] = (byte) (bytes[at] + (random.nextBoolean() ? 1 : -1));
            case 3 -> {
                return splice(bytes, at, count, new byte[0]);
            }
            case 4 -> {
                return splice(bytes, at, 0, Arrays.copyOfRange(bytes, at, at + count));
            }
            default -> {
                return splice(bytes, at, count, randomFragment());
            }
        }
        return bytes;
    }

    private byte[] randomFragment() {
        byte[] other = corpus.get(random.nextInt(corpus.size()));
        if (other.length == 0) {
            return other;
        }
        int from = random.nextInt(other.length);
        return Arrays.copyOfRange(other, from, Math.min(other.length, from + random.nextInt(12)));
    }

    private static byte[] splice(byte[] bytes, int at, int count, byte[] replacement) {
        byte[] result = new byte[bytes.length - count + replacement.length];
        System.arraycopy(bytes, 0, result, 0, at);
        System.arraycopy(replacement, 0, result, at, replacement.length);
        System.arraycopy(
                bytes, at + count, result, at + replacement.length, bytes.length - at - count);
        return result;
    }
}
