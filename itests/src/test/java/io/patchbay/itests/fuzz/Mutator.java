package io.patchbay.itests.fuzz;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Generates edge-case values and applies random mutations to messages and bytes. */
final class Mutator {
    private static final int MAX_DEPTH = 5_000;
    private static final int MAX_LONG_TEXT = 70_000;
    private static final byte[] BYTES = {
        0, 1, -1, 0x7f, -0x80, '"', '\\', '[', ']', '{', '}', ',', '-', '9', -0x40, -0x21, -0x25
    };
    private static final int[] NUMBERS = {
        0, 1, -1, 127, 255, 256, 65_535, 65_536, 0xff_ffff, 1 << 24, Integer.MAX_VALUE, 1 << 31
    };

    private final Random random;

    Mutator(Random random) {
        this.random = random;
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    @SafeVarargs
    final <T> T any(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Returns a copy of the message with one or two mutations. */
    List<Object> mutateMessage(List<?> message) {
        var mutated = new ArrayList<Object>(message);
        for (int i = random.nextInt(2); i >= 0; i--) {
            mutate(mutated);
        }
        return mutated;
    }

    private void mutate(List<Object> list) {
        int index = list.isEmpty() ? 0 : random.nextInt(list.size());
        switch (list.isEmpty() ? 0 : random.nextInt(6)) {
            case 0 -> list.add(index, value());
            case 1 -> list.remove(index);
            case 2 -> list.set(index, list.get(random.nextInt(list.size())));
            case 3 -> list.set(index, mutateNested(list.get(index)));
            default -> list.set(index, value());
        }
    }

    private Object mutateNested(Object value) {
        if (value instanceof List<?> list) {
            var mutated = new ArrayList<Object>(list);
            mutate(mutated);
            return mutated;
        }
        if (value instanceof Map<?, ?> map) {
            var mutated = new LinkedHashMap<Object, Object>(map);
            var keys = new ArrayList<Object>(map.keySet());
            mutated.put(keys.isEmpty() || oneIn(3) ? text() : any(keys.toArray()), value());
            return mutated;
        }
        return value();
    }

    /** Returns a random value of any type. */
    Object value() {
        return switch (random.nextInt(12)) {
            case 0 -> null;
            case 1 -> random.nextBoolean();
            case 2 -> any(-1L, 0L, 1L, 1L << 53, (1L << 53) + 1, Long.MAX_VALUE, Long.MIN_VALUE);
            case 3 -> random.nextLong();
            case 4 -> oneIn(9) ? Double.NaN : any(0.5, -0.0, 1e308, Double.MIN_VALUE);
            case 5 -> (long) random.nextInt(100);
            case 6 -> nested();
            case 7 -> List.of();
            case 8 -> Map.of(text(), random.nextInt(), "wamp", Map.of());
            case 9 -> bytes(random.nextInt(20));
            default -> text();
        };
    }

    /** Returns a random string. */
    String text() {
        return switch (random.nextInt(10)) {
            case 0 -> "";
            case 1 -> "x".repeat(random.nextInt(oneIn(9) ? MAX_LONG_TEXT : 300));
            case 2 -> "\0" + (oneIn(9) ? "not base64!" : any("", "AA==", "AAA="));
            case 3 -> any("\ud83d\ude00", "\ud800", "\u2028", "\uffff", "\\u0000\"");
            case 4 -> any("a b", "a..b", ".a", "a.", "#", "com.example.\u00e4", "wamp.error.x");
            default -> any("com.example.a", "exact", "prefix", "wildcard", "all", "kill", "skip");
        };
    }

    /** Returns nested lists and maps, occasionally thousands of levels deep. */
    private Object nested() {
        int depth = oneIn(40) ? random.nextInt(MAX_DEPTH) : random.nextInt(40);
        Object value = random.nextInt();
        for (int i = 0; i < depth; i++) {
            value = random.nextBoolean() ? List.of(value) : Map.of("k", value);
        }
        return value;
    }

    byte[] bytes(int length) {
        var bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns a copy of the bytes with one to three mutations. */
    byte[] bytes(byte[] data) {
        byte[] mutated = data;
        for (int i = random.nextInt(3); i >= 0; i--) {
            mutated = mutate(mutated);
        }
        return mutated;
    }

    private byte[] mutate(byte[] data) {
        int from = random.nextInt(data.length + 1);
        int to = Math.min(data.length, from + random.nextInt(16));
        byte[] slice = Arrays.copyOfRange(data, from, to);
        return switch (random.nextInt(8)) {
            case 0 -> splice(data, from, to, new byte[0]);
            case 1 -> splice(data, from, from, slice);
            case 2 -> splice(data, from, to, bytes(slice.length));
            case 3 -> splice(data, from, from, bytes(random.nextInt(8)));
            case 4 -> Arrays.copyOf(data, from);
            case 5 -> splice(data, from, Math.min(data.length, from + 4), number());
            case 6 -> flip(data, from);
            default ->
                    splice(
                            data,
                            from,
                            Math.min(data.length, from + 1),
                            new byte[] {BYTES[random.nextInt(BYTES.length)]});
        };
    }

    private byte[] number() {
        int number = NUMBERS[random.nextInt(NUMBERS.length)];
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private byte[] flip(byte[] data, int index) {
        byte[] mutated = data.clone();
        if (index < data.length) {
            mutated[index] ^= (byte) (1 << random.nextInt(8));
        }
        return mutated;
    }

    private static byte[] splice(byte[] data, int from, int to, byte[] replacement) {
        return ByteBuffer.allocate(data.length - (to - from) + replacement.length)
                .put(data, 0, from)
                .put(replacement)
                .put(data, to, data.length - to)
                .array();
    }
}
