package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.testkit.TestVectors.Vector;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.codec.ProtocolViolationException;
import io.patchbay.wamp.format.Ambiguity;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;
import io.patchbay.wamp.format.EncodeLimitException;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.StringConverter;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Contract tests for every {@link Serializer}. A serializer's test class extends this class and
 * adds format-specific tests.
 *
 * <h2>Test vectors</h2>
 *
 * <p>Test vectors specify the bytes of each message type. They are read from the resources {@code
 * vectors/hello.txt}, {@code vectors/call.txt} and so on; the test kit's jar has the files for
 * JSON, MessagePack and CBOR. Another serializer supplies files with the same names in its test
 * resources, or overrides {@link #hasVectors}. A case consists of its name on one line, followed by
 * indented lines:
 *
 * <ul>
 *   <li>{@code reads:} and the expected message in {@link DiagnosticNotation}, or {@code refused:}
 *       and a substring of the expected protocol violation.
 *   <li>For each serializer, {@code name:} and the encoded message, as text or as hexadecimal
 *       digits after {@code 0x}.
 *   <li>Optionally {@code name<:} and a decode-only alternative encoding.
 * </ul>
 *
 * <p>Lines that start with {@code #} are comments.
 */
@Timeout(120)
public abstract class SerializerContract {
    private static final int RANDOM_VALUES = 300;
    private static final int MUTATIONS = 30_000;

    private final Serializer serializer;

    /** Creates the tests for the given serializer. */
    protected SerializerContract(Serializer serializer) {
        this.serializer = serializer;
    }

    @Test
    void limitsTheDecodedSize() {
        List<Object> value = Collections.nCopies(1000, Map.of("", List.of()));
        ValueWriter writer = serializer.newWriter();
        writer.reset();
        writer.write(value);
        ValueReader reader = serializer.newReader();
        reader.reset(writer.buffer(), 0, writer.length());
        assertThatThrownBy(() -> reader.read(new DecodeBudget(100_000, bytes -> true)))
                .isInstanceOf(DecodeLimitException.class);
        reader.reset(writer.buffer(), 0, writer.length());
        assertThat(reader.read(new DecodeBudget(1_000_000, bytes -> true))).isEqualTo(value);
    }

    /**
     * Returns whether the serializer has test vectors for every message type. If not, the tests use
     * sample messages that the serializer encodes itself, which cannot reveal an incompatibility
     * with other implementations.
     */
    protected boolean hasVectors() {
        return true;
    }

    @TestFactory
    Stream<DynamicNode> vectors() {
        return TestVectors.FILES.stream()
                .map(file -> dynamicContainer(file, vectors(file).stream().map(this::test)));
    }

    private List<Vector> vectors(String file) {
        return TestVectors.of(file, serializer.name());
    }

    private DynamicNode test(Vector vector) {
        return dynamicTest(
                vector.name(),
                () -> {
                    if (vector.isRejected()) {
                        assertVectorRejected(vector);
                    } else {
                        assertVectorDecodes(vector);
                    }
                });
    }

    private void assertVectorRejected(Vector vector) {
        assertThatThrownBy(() -> decode(vector.bytes()))
                .isInstanceOf(ProtocolViolationException.class)
                .hasMessageContaining(vector.expected());
    }

    private void assertVectorDecodes(Vector vector) {
        Message message = decode(vector.bytes());

        assertThat(DiagnosticNotation.of(message)).isEqualTo(vector.expected());
        if (vector.isCanonical()) {
            assertThat(encode(message)).isEqualTo(vector.bytes());
            assertThat(encode(SampleMessages.withValues(message))).isEqualTo(vector.bytes());
        }
    }

    /**
     * Returns whether a message is a list of values. Formats with a message schema return false.
     */
    protected boolean encodesMessagesAsLists() {
        return true;
    }

    @TestFactory
    Stream<DynamicNode> forwardsNullContainersAsEmpty() {
        if (!encodesMessagesAsLists()) {
            return Stream.empty();
        }
        Map<String, Long> kwargs = Map.of("a", 1L);
        return Stream.of(
                forwardsAs(
                        Arrays.asList(70, 1, Map.of(), null), List.of(70, 1, Map.of(), List.of())),
                forwardsAs(
                        Arrays.asList(70, 1, Map.of(), null, kwargs),
                        List.of(70, 1, Map.of(), List.of(), kwargs)),
                forwardsAs(
                        Arrays.asList(70, 1, Map.of(), List.of("x"), null),
                        List.of(70, 1, Map.of(), List.of("x"), Map.of())),
                forwardsAs(
                        Arrays.asList(70, 1, Map.of(), null, null),
                        List.of(70, 1, Map.of(), List.of(), Map.of())));
    }

    private DynamicNode forwardsAs(List<?> received, List<?> forwarded) {
        return dynamicTest(
                received.toString(),
                () -> {
                    assertThat(encode(decode(write(received)))).isEqualTo(write(forwarded));
                    assertThat(decode(writeWithoutSizes(received)))
                            .isEqualTo(decode(write(forwarded)));
                });
    }

    @Test
    void roundTripsMessages() {
        for (Message message : SampleMessages.ALL) {
            assertThat(DiagnosticNotation.of(decode(encode(message))))
                    .isEqualTo(DiagnosticNotation.of(message));
        }
    }

    @Test
    void hasVectorsForEveryMessage() {
        if (!hasVectors()) {
            return;
        }
        assertThat(TestVectors.FILES)
                .allSatisfy(
                        file ->
                                assertThat(vectors(file))
                                        .anyMatch(Vector::isRejected)
                                        .anyMatch(
                                                v -> !v.isRejected() || file.equals("no_message")));
    }

    @Test
    void derivesSubprotocolFromName() {
        assertThat(serializer.name()).matches("[a-z][a-z0-9_.-]*");
        assertThat(serializer.subprotocol()).isEqualTo("wamp.2." + serializer.name());
        assertThat(serializer.rawSocketId()).isBetween(0, 15);
    }

    @Test
    void roundTripsValues() {
        for (Object value : SampleValues.all(RANDOM_VALUES)) {
            assertThat(DiagnosticNotation.of(read(write(value))))
                    .isEqualTo(DiagnosticNotation.of(value));
        }
    }

    @Test
    void copyPreservesValues() {
        for (Object value : SampleValues.all(RANDOM_VALUES)) {
            assertThat(DiagnosticNotation.of(read(copy(write(value)))))
                    .isEqualTo(DiagnosticNotation.of(value));
        }
    }

    @Test
    void writesContainersOfUnknownSize() {
        for (Object value : SampleValues.all(RANDOM_VALUES)) {
            assertThat(DiagnosticNotation.of(read(writeWithoutSizes(value))))
                    .isEqualTo(DiagnosticNotation.of(value));
        }
    }

    @Test
    void writesLargeNestedContainersOfUnknownSize() {
        for (int size : new int[] {15, 16, 23, 24, 255, 256, 65_535, 65_536, 70_000}) {
            Object list = Collections.nCopies(size, 1L);
            Object nested = List.of("before", List.of(list, "between", list), "behind");

            assertThat(read(writeWithoutSizes(nested))).isEqualTo(nested);
        }
    }

    @Test
    void roundTripsLargeStringsAndBinaries() {
        for (int size : new int[] {255, 256, 65_535, 65_536, 300_000}) {
            List<Object> value =
                    List.of("x".repeat(size), "é".repeat(size / 2), "日".repeat(size / 3));

            assertThat(read(write(value))).isEqualTo(value);
            assertThat(read(write(new byte[size]))).isEqualTo(new byte[size]);
        }
    }

    @Test
    void approximatesUnsupportedNumbers() {
        assertThat(read(write(SampleValues.HUGE)))
                .isIn(SampleValues.HUGE, SampleValues.HUGE.doubleValue());
        assertThat(read(write(List.of(Double.NaN, 1 / 0.0, -1 / 0.0))))
                .isIn(List.of(Double.NaN, 1 / 0.0, -1 / 0.0), Arrays.asList(null, null, null));
    }

    @Test
    void loneSurrogateBecomesAQuestionMark() {
        assertThat(read(write(List.of("a\ud83d", "\ude00b", "\ud83d\ud83d\ude00"))))
                .isEqualTo(List.of("a?", "?b", "?\ud83d\ude00"));
    }

    @Test
    void lastValueWinsForDuplicateKey() {
        ValueWriter writer = serializer.newWriter();
        writer.beginMap(2);
        writer.writeKey("a");
        writer.writeLong(1);
        writer.writeKey("a");
        writer.writeLong(2);
        writer.endMap();

        assertThat(read(bytes(writer))).isEqualTo(Map.of("a", 2L));
        assertThat(findAmbiguity(bytes(writer))).contains(new Ambiguity("", "a repeated key"));
    }

    @Test
    void findsNoAmbiguityInPlainValues() {
        List<Object> scalars =
                Arrays.asList(null, true, Long.MIN_VALUE, 0.1 + 0.2, "", "a\0", new byte[] {0});
        Map<String, Object> map = Map.of("a", Map.of("a", scalars, "", 1L), "", 2L);

        assertThat(findAmbiguity(write(List.of(map, map)))).isEmpty();
    }

    @Test
    void locatesAmbiguousValue() {
        for (Object value :
                List.of("\0?", Map.of("__proto__", 1L), Map.of("\ufeffa", 1L), Map.of("\0", 1L))) {
            assertThat(findAmbiguity(write(List.of(List.of(), 1L, Map.of("a/\n", value)))))
                    .map(Ambiguity::field)
                    .contains("/2/a~1?");
        }
    }

    @Test
    void limitsKeysThatAreCheckedForRepetition() {
        var map = new HashMap<String, Object>();
        for (int i = 0; i < 100_000; i++) {
            map.put("k" + i, true);
        }

        assertThat(findAmbiguity(write(List.of(map, map)))).isEmpty();
        assertThat(findAmbiguity(write(Map.of("a", map))))
                .map(Ambiguity::cause)
                .contains("more keys than the limit of 100000");
    }

    private Optional<Ambiguity> findAmbiguity(byte[] document) {
        ValueReader reader = serializer.newReader();
        reader.reset(document, 0, document.length);
        return Ambiguity.findInEncoded("", reader);
    }

    @Test
    void enforcesMaxDepth() {
        byte[] deepest = write(nested(ValueReader.MAX_DEPTH));

        assertThat(DiagnosticNotation.of(read(deepest)))
                .isEqualTo(DiagnosticNotation.of(nested(ValueReader.MAX_DEPTH)));
        skip(deepest, 0, deepest.length);
        assertThatThrownBy(() -> write(nested(ValueReader.MAX_DEPTH + 1)))
                .isInstanceOf(EncodeLimitException.class);
    }

    @Test
    void readsTailAtMaxDepth() {
        byte[] bytes = write(List.of(70L, 1L, Map.of(), nested(ValueReader.MAX_DEPTH - 1)));

        Payload payload = ((Message.WithPayload) decode(bytes)).payload();

        assertThat(DiagnosticNotation.of(payload.args()))
                .isEqualTo(DiagnosticNotation.of(nested(ValueReader.MAX_DEPTH - 1)));
        assertThat(transcoded(payload)).isEqualTo(DiagnosticNotation.of(payload.args()));
    }

    @Test
    void readsDocumentAtNonZeroOffset() {
        for (byte[] bytes : documents()) {
            byte[] larger = new byte[bytes.length + 40];
            new Random(1).nextBytes(larger);
            System.arraycopy(bytes, 0, larger, 20, bytes.length);
            ValueReader reader = serializer.newReader();

            reader.reset(larger, 20, bytes.length);
            assertThat(DiagnosticNotation.of(reader.read()))
                    .isEqualTo(DiagnosticNotation.of(read(bytes)));
            reader.end();
            skip(larger, 20, bytes.length);
        }
    }

    /** Tests both a truncated array and a complete array with a shorter length. */
    @Test
    void rejectsTruncatedDocument() {
        for (byte[] bytes : documents()) {
            for (int length = 0; length < endOfValue(bytes); length += 1 + length / 500) {
                byte[] prefix = Arrays.copyOf(bytes, length);

                assertMalformed(prefix, prefix.length);
                assertMalformed(bytes, length);
            }
        }
    }

    /** Returns the document length, excluding the trailing whitespace that text formats allow. */
    private int endOfValue(byte[] bytes) {
        return serializer.isText()
                ? new String(bytes, StandardCharsets.ISO_8859_1).stripTrailing().length()
                : bytes.length;
    }

    @Test
    void rejectsTrailingData() {
        for (byte[] bytes : documents()) {
            assertMalformed(Arrays.copyOf(bytes, bytes.length + 1), bytes.length + 1);
        }
    }

    @Test
    void mutatedMessagesDecodeOrViolateProtocol() {
        List<byte[]> messages = messages();
        var mutator = new MutationFuzzer(new Random(2), messages);
        int read = 0;
        for (int i = 0; i < MUTATIONS; i++) {
            byte[] bytes = mutator.mutate(messages.get(i % messages.size()));
            read += decodesAndRoundTrips(bytes) ? 1 : 0;
        }

        assertThat(read).isBetween(MUTATIONS / 100, MUTATIONS);
    }

    @Test
    void handlesRandomInputWithoutUnexpectedExceptions() {
        var random = new Random(3);
        for (int i = 0; i < MUTATIONS; i++) {
            byte[] bytes = new byte[random.nextInt(40)];
            random.nextBytes(bytes);
            decodesAndRoundTrips(bytes);
            assertSkipReadAndCopyAgree(bytes);
        }
    }

    @Test
    void skippingAndReadingAgree() {
        List<byte[]> documents = documents();
        var mutator = new MutationFuzzer(new Random(4), documents);
        for (int i = 0; i < MUTATIONS; i++) {
            assertSkipReadAndCopyAgree(mutator.mutate(documents.get(i % documents.size())));
        }
    }

    private void assertSkipReadAndCopyAgree(byte[] bytes) {
        boolean isSkipped = succeeds(bytes, ValueReader::skip);
        boolean isRead = succeeds(bytes, ValueReader::read);
        boolean isCopied = succeeds(bytes, reader -> reader.copyTo(serializer.newWriter()));

        assertThat(isRead).as(() -> "read " + Arrays.toString(bytes)).isEqualTo(isSkipped);
        assertThat(isCopied).as(() -> "copied " + Arrays.toString(bytes)).isEqualTo(isSkipped);
    }

    /**
     * Returns whether the bytes decode to a message and, if so, asserts that it can be re-encoded
     * and transcoded.
     */
    private boolean decodesAndRoundTrips(byte[] bytes) {
        Message message;
        try {
            message = decode(bytes);
        } catch (ProtocolViolationException e) {
            return false;
        }
        byte[] encoded = encode(message);
        assertThat(DiagnosticNotation.of(decode(encoded)))
                .isEqualTo(DiagnosticNotation.of(message));
        if (message instanceof Message.WithPayload carrier) {
            String args = DiagnosticNotation.of(carrier.payload().args());
            // A format without non-finite numbers writes null, also for an overflow such as 3e768.
            String finiteArgs = args.replaceAll("-?Infinity|NaN", "null");
            assertThat(transcoded(carrier.payload())).isIn(args, finiteArgs);
        }
        return true;
    }

    @Test
    void payloadPassesThroughUnchanged() {
        for (byte[] bytes : messages()) {
            if (decode(bytes) instanceof Message.WithPayload carrier) {
                Payload payload = carrier.payload();
                byte[] encoded = encode(SampleMessages.event(payload));
                var received = (Message.Event) decode(encoded);

                assertThat(received.payload().detach().bytes()).isEqualTo(payload.detach().bytes());
                assertThat(received.payload().count()).isEqualTo(payload.count());
                assertThat(received.payload()).hasToString(payload.toString());
            }
        }
    }

    @Test
    void readsTailAsOpenList() {
        byte[] bytes = write(List.of(70L, 1L, Map.of(), List.of("a", 1L), Map.of("k", List.of())));
        Payload payload = ((Message.Yield) decode(bytes)).payload();
        ValueReader reader = serializer.newReader();

        reader.resetToTail(payload.bytes(), payload.offset(), payload.length(), payload.count());

        assertThat(reader.hasNext()).isTrue();
        reader.skip();
        assertThat(reader.hasNext()).isTrue();
        assertThat(reader.readMap()).isEqualTo(Map.of("k", List.of()));
        assertThat(reader.hasNext()).isFalse();
        reader.end();
    }

    @Test
    void rejectsReadOfWrongType() {
        List<Object> values =
                Arrays.asList(null, true, 1L, 1.5, "text", new byte[2], List.of(), Map.of());
        List<Consumer<ValueReader>> readOperations = readOperations();
        for (int i = 0; i < values.size(); i++) {
            for (int k = 0; k < readOperations.size(); k++) {
                ValueReader reader = reader(write(Collections.singletonList(values.get(i))));
                Consumer<ValueReader> operation = readOperations.get(k);
                reader.beginList();
                reader.hasNext();
                boolean isText = values.get(i) instanceof byte[] && serializer.isText() && k == 4;
                if (i == k || isText) {
                    operation.accept(reader);
                } else {
                    assertThatThrownBy(() -> operation.accept(reader))
                            .as("%s with read operation %s", values.get(i), k)
                            .isInstanceOf(MalformedDocumentException.class);
                }
            }
        }
    }

    private static List<Consumer<ValueReader>> readOperations() {
        return List.of(
                ValueReader::readNull,
                ValueReader::readBoolean,
                ValueReader::readLong,
                ValueReader::readDouble,
                ValueReader::readString,
                ValueReader::readBinary,
                ValueReader::readList,
                ValueReader::readMap);
    }

    @Test
    void readsSmallIntegerAsBigInteger() {
        assertThat(reader(write(42L)).readBigInteger()).isEqualTo(42);
    }

    @Test
    void passesUtf8ToConverter() {
        StringConverter<String> converter =
                (utf8, offset, length) -> new String(utf8, offset, length, StandardCharsets.UTF_8);
        for (String text : List.of("com.example", "", "\"\\\n\u0001", "é日\ud83d\ude00")) {
            assertThat(reader(write(text)).readString(converter)).isEqualTo(text);
        }
    }

    @Test
    void releasesLargeBufferOnReset() {
        ValueWriter writer = serializer.newWriter();
        writer.writeString("x".repeat(5_000_000));
        writer.reset();

        assertThat(writer.buffer()).hasSizeLessThan(2_000_000);
        assertThat(writer.length()).isZero();
    }

    @Test
    void readersAreIndependent() {
        ValueReader first = reader(write(List.of("a", "b\n")));
        ValueReader second = reader(write(List.of("c\n", "d")));

        first.beginList();
        second.beginList();
        assertThat(first.hasNext() && second.hasNext()).isTrue();
        assertThat(first.readString()).isEqualTo("a");
        assertThat(second.readString()).isEqualTo("c\n");
        assertThat(first.hasNext() && second.hasNext()).isTrue();
        assertThat(first.readString()).isEqualTo("b\n");
        assertThat(second.readString()).isEqualTo("d");
    }

    private void assertMalformed(byte[] bytes, int length) {
        assertThatThrownBy(() -> skip(bytes, 0, length))
                .isInstanceOf(MalformedDocumentException.class);
        assertThatThrownBy(() -> readAll(bytes, length))
                .isInstanceOf(MalformedDocumentException.class);
    }

    /** Returns sample documents. All are lists, so no proper prefix is a valid document. */
    private List<byte[]> documents() {
        List<byte[]> documents = new ArrayList<>(messages());
        for (Object value : SampleValues.all(40)) {
            documents.add(write(Collections.singletonList(value)));
        }
        return documents;
    }

    private List<byte[]> messages() {
        if (!hasVectors()) {
            return SampleMessages.ALL.stream().map(this::encode).toList();
        }
        return TestVectors.FILES.stream()
                .flatMap(file -> vectors(file).stream())
                .filter(vector -> !vector.isRejected())
                .map(Vector::bytes)
                .toList();
    }

    private static Object nested(int depth) {
        Object value = List.of();
        for (int i = 1; i < depth; i++) {
            value = i % 2 == 0 || i == depth - 1 ? List.of(value) : Map.of("k", value);
        }
        return value;
    }

    private boolean succeeds(byte[] bytes, Consumer<ValueReader> operation) {
        ValueReader reader = reader(bytes);
        try {
            operation.accept(reader);
            reader.end();
            return true;
        } catch (MalformedDocumentException e) {
            return false;
        }
    }

    private void skip(byte[] bytes, int offset, int length) {
        ValueReader reader = serializer.newReader();
        reader.reset(bytes, offset, length);
        reader.skip();
        reader.end();
    }

    private @Nullable Object readAll(byte[] bytes, int length) {
        ValueReader reader = serializer.newReader();
        reader.reset(bytes, 0, length);
        Object value = reader.read();
        reader.end();
        return value;
    }

    /** Decodes a complete document. */
    protected final @Nullable Object read(byte[] bytes) {
        return readAll(bytes, bytes.length);
    }

    /** Returns a reader positioned at the start of a document. */
    protected final ValueReader reader(byte[] bytes) {
        ValueReader reader = serializer.newReader();
        reader.reset(bytes, 0, bytes.length);
        return reader;
    }

    /** Encodes a value as a document. */
    protected final byte[] write(@Nullable Object value) {
        ValueWriter writer = serializer.newWriter();
        writer.reset();
        writer.write(value);
        return bytes(writer);
    }

    /** Encodes a value without passing container sizes to the writer. */
    protected final byte[] writeWithoutSizes(@Nullable Object value) {
        ValueWriter writer = serializer.newWriter();
        writer.reset();
        writeWithoutSizes(writer, value);
        return bytes(writer);
    }

    private static void writeWithoutSizes(ValueWriter writer, @Nullable Object value) {
        switch (value) {
            case List<?> list -> {
                writer.beginList(-1);
                list.forEach(item -> writeWithoutSizes(writer, item));
                writer.endList();
            }
            case Map<?, ?> map -> {
                writer.beginMap(-1);
                map.forEach(
                        (key, item) -> {
                            writer.writeKey((String) key);
                            writeWithoutSizes(writer, item);
                        });
                writer.endMap();
            }
            case null, default -> writer.write(value);
        }
    }

    private byte[] copy(byte[] bytes) {
        ValueWriter writer = serializer.newWriter();
        writer.reset();
        reader(bytes).copyTo(writer);
        return bytes(writer);
    }

    /** Copies a payload value by value and returns its positional arguments as text. */
    private String transcoded(Payload payload) {
        ValueWriter writer = serializer.newWriter();
        writer.reset();
        writer.beginList(payload.count());
        payload.writeTo(writer, serializer.newReader());
        writer.endList();
        var list = (List<?>) read(bytes(writer));
        return DiagnosticNotation.of(list == null || list.isEmpty() ? List.of() : list.getFirst());
    }

    private static byte[] bytes(ValueWriter writer) {
        return Arrays.copyOf(writer.buffer(), writer.length());
    }

    /** Decodes a message. */
    protected final Message decode(byte[] bytes) {
        return new CodecCache().of(serializer).decode(bytes, 0, bytes.length);
    }

    /** Encodes a message. */
    protected final byte[] encode(Message message) {
        MessageCodec codec = new CodecCache().of(serializer);
        codec.encode(message);
        return codec.toBytes();
    }
}
