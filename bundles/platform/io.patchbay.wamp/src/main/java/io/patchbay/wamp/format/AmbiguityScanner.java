package io.patchbay.wamp.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds an {@link Ambiguity}. As a writer without output, it receives encoded and decoded values in
 * the same way, and strings without a copy. Not thread-safe.
 */
final class AmbiguityScanner implements ValueWriter {
    private static final int MAX_KEYS = 100_000;
    private static final int MAX_FIELD_LENGTH = 200;
    private static final long FNV_OFFSET_BASIS = 0xcbf2_9ce4_8422_2325L;
    private static final long FNV_PRIME = 0x100_0000_01b3L;
    private static final char BYTE_ORDER_MARK = 0xfeff;
    private static final byte[] UTF8_BYTE_ORDER_MARK =
            String.valueOf(BYTE_ORDER_MARK).getBytes(UTF_8);

    private final List<Container> path = new ArrayList<>();

    /**
     * The FNV-1a hashes of the keys of all open maps. A crafted collision only rejects its sender's
     * value.
     */
    private long[] keys = new long[8];

    private int keyCount;

    /** An open list or map, with the position of its current element. */
    private static final class Container {
        final boolean isMap;
        final int firstKey;
        int index;
        String key = "";

        Container(boolean isMap, int firstKey) {
            this.isMap = isMap;
            this.firstKey = firstKey;
        }
    }

    /** Ends the scan. */
    private static final class AmbiguityException extends RuntimeException {
        private static final long serialVersionUID = 1;

        final String description;

        AmbiguityException(String description) {
            super(description, null, false, false);
            this.description = description;
        }
    }

    private AmbiguityScanner() {}

    static Optional<Ambiguity> scan(String root, Consumer<AmbiguityScanner> source) {
        var scanner = new AmbiguityScanner();
        try {
            source.accept(scanner);
            return Optional.empty();
        } catch (AmbiguityException e) {
            return Optional.of(new Ambiguity(root + scanner.pointer(), e.description));
        }
    }

    private String pointer() {
        var pointer = new StringBuilder();
        path.stream()
                .map(each -> each.isMap ? each.key : Integer.toString(each.index))
                .flatMapToInt(
                        name -> ("/" + name.replace("~", "~0").replace("/", "~1")).codePoints())
                .limit(MAX_FIELD_LENGTH)
                .forEach(c -> pointer.appendCodePoint(Character.isISOControl(c) ? '?' : c));
        return pointer.toString();
    }

    /** Like {@link ValueReader#copyTo}, but first asks the reader about each key and value. */
    void copy(ValueReader reader) {
        reader.peekAmbiguity().ifPresent(AmbiguityScanner::rejectValue);
        switch (reader.peek()) {
            case LIST -> {
                reader.beginList();
                beginList(reader.size());
                while (reader.hasNext()) {
                    copy(reader);
                }
                endList();
            }
            case MAP -> {
                reader.beginMap();
                beginMap(reader.size());
                while (reader.hasNext()) {
                    reader.peekKeyAmbiguity().ifPresent(this::rejectKey);
                    reader.copyKey(this);
                    copy(reader);
                }
                endMap();
            }
            case BINARY -> {
                reader.skip();
                endValue();
            }
            default -> reader.copyTo(this);
        }
    }

    private static void rejectValue(String cause) {
        throw new AmbiguityException(cause);
    }

    private void rejectKey(String cause) {
        path.removeLast();
        rejectValue(cause);
    }

    private void endValue() {
        if (!path.isEmpty()) {
            path.getLast().index++;
        }
    }

    private void begin(boolean isMap) {
        EncodeLimitException.checkDepth(path.size());
        path.add(new Container(isMap, keyCount));
    }

    @Override
    public void beginList(int size) {
        begin(false);
    }

    @Override
    public void endList() {
        path.removeLast();
        endValue();
    }

    @Override
    public void beginMap(int size) {
        begin(true);
    }

    @Override
    public void endMap() {
        int first = path.removeLast().firstKey;
        Arrays.sort(keys, first, keyCount);
        for (int i = first + 1; i < keyCount; i++) {
            if (keys[i] == keys[i - 1]) {
                rejectValue("a repeated key");
            }
        }
        keyCount = first;
        endValue();
    }

    @Override
    public void writeKey(String key) {
        if (hasUnpairedSurrogate(key)) {
            rejectKey("an unpaired surrogate");
        }
        byte[] utf8 = key.getBytes(UTF_8);
        writeKey(utf8, 0, utf8.length);
    }

    @Override
    public void writeKey(byte[] utf8, int offset, int length) {
        var start = new String(utf8, offset, Math.min(length, MAX_FIELD_LENGTH), UTF_8);
        // A JavaScript decoder that assigns this key makes the map inherit the entries of its
        // value.
        if (start.equals("__proto__")) {
            rejectKey("the key __proto__");
        }
        // JavaScript's TextDecoder drops the mark, so the key could replace another one.
        if (length > 0 && (start.charAt(0) == 0 || start.charAt(0) == BYTE_ORDER_MARK)) {
            rejectKey("a key that starts with NUL or a byte order mark");
        }
        if (keyCount == MAX_KEYS) {
            rejectKey("more keys than the limit of " + MAX_KEYS);
        }
        if (keyCount == keys.length) {
            keys = Arrays.copyOf(keys, Math.min(2 * keyCount, MAX_KEYS));
        }
        long hash = FNV_OFFSET_BASIS;
        for (int i = offset; i < offset + length; i++) {
            hash = (hash ^ (utf8[i] & 0xff)) * FNV_PRIME;
        }
        keys[keyCount++] = hash;
        path.getLast().key = start;
    }

    @Override
    public void writeString(String value) {
        if (hasUnpairedSurrogate(value)) {
            rejectValue("an unpaired surrogate");
        }
        endString(value.startsWith("\0"), !value.isEmpty() && value.charAt(0) == BYTE_ORDER_MARK);
    }

    @Override
    public void writeString(byte[] utf8, int offset, int length) {
        int markLength = UTF8_BYTE_ORDER_MARK.length;
        int end = offset + Math.min(length, markLength);
        endString(
                length > 0 && utf8[offset] == 0,
                Arrays.equals(utf8, offset, end, UTF8_BYTE_ORDER_MARK, 0, markLength));
    }

    private void endString(boolean startsWithNul, boolean startsWithByteOrderMark) {
        if (startsWithByteOrderMark) {
            rejectValue("a string that starts with a byte order mark"); // dropped by TextDecoder
        }
        if (startsWithNul) {
            rejectValue("a string that starts with NUL, which marks a binary in JSON");
        }
        endValue();
    }

    private static boolean hasUnpairedSurrogate(String text) {
        return text.codePoints()
                .anyMatch(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE);
    }

    @Override
    public void writeBigInteger(BigInteger value) {
        if (value.bitLength() > (value.signum() < 0 ? Long.SIZE - 1 : Long.SIZE)) {
            rejectValue("an integer beyond 64 bits"); // rounded for MessagePack
        }
        endValue();
    }

    @Override
    public void writeBigDecimal(BigDecimal value) {
        Ambiguity.ofDecimal(value.toString()).ifPresent(AmbiguityScanner::rejectValue);
        writeDouble(value.doubleValue());
    }

    @Override
    public void writeDouble(double value) {
        if (!Double.isFinite(value)) {
            rejectValue("a number that is not finite"); // null in JSON
        }
        endValue();
    }

    @Override
    public void writeNull() {
        endValue();
    }

    @Override
    public void writeBoolean(boolean value) {
        endValue();
    }

    @Override
    public void writeLong(long value) {
        endValue();
    }

    @Override
    public void writeBinary(byte[] value) {
        endValue();
    }

    @Override
    public void endWithTail(int count) {
        throw new UnsupportedOperationException("a raw tail cannot be scanned");
    }

    @Override
    public void reset() {
        path.clear();
        keyCount = 0;
    }

    @Override
    public byte[] buffer() {
        return new byte[0];
    }

    @Override
    public int length() {
        return 0;
    }
}
