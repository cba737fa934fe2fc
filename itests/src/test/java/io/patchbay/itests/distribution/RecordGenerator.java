package io.patchbay.itests.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.wamp.Dict;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Generates arbitrary broker records for property tests. Set {@code bridge.seed} for other records,
 * and {@code bridge.records} to lengthen it.
 */
final class RecordGenerator {
    /** The number of arbitrary records that a test sends in each direction. */
    static final int COUNT = Integer.getInteger("bridge.records", 300);

    /** Values that text conversions, JSON or the distinction of null and empty tend to damage. */
    private static final List<byte[]> SPECIAL_VALUES =
            Arrays.asList(
                    null,
                    new byte[0],
                    new byte[] {0},
                    new byte[] {0, 0, 0, -128},
                    new byte[] {0, 0, 0, -127},
                    new byte[] {-1},
                    new byte[] {-64, -128},
                    new byte[] {-19, -96, -128},
                    utf8("\0AAAA"),
                    utf8("\uFEFF"),
                    utf8("\uFFFD"),
                    utf8("null"),
                    utf8("{\"a\":1}"),
                    utf8("{\"a\":"),
                    utf8("{{record.key}}"),
                    utf8("[".repeat(2000)));

    /** The lengths at which the length prefixes of Kafka, MQTT and the serializers grow. */
    private static final int[] LENGTH_LIMITS = {24, 32, 64, 128, 256, 8192, 16_384, 65_536};

    private static final int[] CODE_POINTS = {
        'a', 'Z', '7', ' ', '"', '\\', '.', '/', '+', '#', '\n', 0, 0x7F, 0xE9, 0xFF08, 0xFFFF,
        0x1F600
    };

    private final long seed = Long.getLong("bridge.seed", 1);
    private final Random random = new Random(seed);

    /** Returns a record with one of the topics and the given ID. */
    BridgeRecord record(String id, List<String> topics) {
        return record(id, topics, bytes());
    }

    /** Returns a record with the given payload. */
    BridgeRecord record(String id, List<String> topics, byte[] payload) {
        var headers = new ArrayList<RecordHeader>();
        for (int i = random.nextInt(5); i > 0; i--) {
            headers.add(new RecordHeader(random.nextBoolean() ? "repeated" : text(), bytes()));
        }
        return new BridgeRecord(
                id,
                topics.get(random.nextInt(topics.size())),
                bytes(),
                headers,
                payload,
                null,
                0,
                Dict.EMPTY);
    }

    /** Returns null, empty, text or binary bytes. */
    byte[] bytes() {
        return switch (random.nextInt(8)) {
            case 0, 1, 2 -> SPECIAL_VALUES.get(random.nextInt(SPECIAL_VALUES.size()));
            case 3, 4 -> utf8(text());
            case 5 ->
                    bytes(
                            LENGTH_LIMITS[random.nextInt(LENGTH_LIMITS.length)]
                                    + random.nextInt(-1, 2));
            default -> bytes(random.nextInt(40));
        };
    }

    byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns well-formed text, which may be empty or contain control characters. */
    String text() {
        var text = new StringBuilder();
        random.ints(random.nextInt(10), 0, CODE_POINTS.length)
                .forEach(i -> text.appendCodePoint(CODE_POINTS[i]));
        return text.toString();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }

    @Override
    public String toString() {
        return "-Dbridge.seed=" + seed;
    }
}
