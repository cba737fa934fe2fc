package io.patchbay.serializer.msgpack;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.DiagnosticNotation;
import io.patchbay.testkit.SampleValues;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

import org.jspecify.annotations.Nullable;
import org.msgpack.core.MessagePack;
import org.msgpack.core.MessagePacker;
import org.msgpack.core.MessageUnpacker;
import org.msgpack.value.Value;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Tests interoperability with msgpack-core. */
class MsgPackInteropTest {
    @Property(seed = "1")
    void msgpackCoreReadsWriterOutput(@ForAll long seed) throws IOException {
        Object value = SampleValues.random(seed);
        var writer = new MsgPackWriter();
        writer.write(value);

        try (MessageUnpacker unpacker =
                MessagePack.newDefaultUnpacker(writer.buffer(), 0, writer.length())) {
            assertThat(DiagnosticNotation.of(toJava(unpacker.unpackValue())))
                    .isEqualTo(DiagnosticNotation.of(value));
            assertThat(unpacker.hasNext()).isFalse();
        }
    }

    @Property(seed = "1")
    void readsMsgpackCoreOutput(@ForAll long seed) throws IOException {
        Object value = SampleValues.random(seed);
        var out = new ByteArrayOutputStream();
        try (MessagePacker packer = MessagePack.newDefaultPacker(out)) {
            pack(packer, value);
        }
        var reader = new MsgPackReader();
        reader.reset(out.toByteArray(), 0, out.size());

        assertThat(DiagnosticNotation.of(reader.read())).isEqualTo(DiagnosticNotation.of(value));
        reader.end();
    }

    private static @Nullable Object toJava(Value value) {
        return switch (value.getValueType()) {
            case NIL -> null;
            case BOOLEAN -> value.asBooleanValue().getBoolean();
            case INTEGER -> value.asIntegerValue().asBigInteger();
            case FLOAT -> value.asFloatValue().toDouble();
            case STRING -> value.asStringValue().asString();
            case BINARY -> value.asBinaryValue().asByteArray();
            case ARRAY ->
                    value.asArrayValue().list().stream().map(MsgPackInteropTest::toJava).toList();
            case MAP -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                value.asMapValue()
                        .entrySet()
                        .forEach(
                                e ->
                                        map.put(
                                                e.getKey().asStringValue().asString(),
                                                toJava(e.getValue())));
                yield map;
            }
            case EXTENSION -> throw new AssertionError("unexpected extension value");
        };
    }

    private static void pack(MessagePacker packer, @Nullable Object value) throws IOException {
        switch (value) {
            case null -> packer.packNil();
            case Boolean bool -> packer.packBoolean(bool);
            case Long number -> packer.packLong(number);
            case BigInteger number -> packer.packBigInteger(number);
            case Double number -> packer.packDouble(number);
            case String string -> packer.packString(string);
            case byte[] bytes -> packer.packBinaryHeader(bytes.length).writePayload(bytes);
            case List<?> list -> {
                packer.packArrayHeader(list.size());
                for (Object item : list) {
                    pack(packer, item);
                }
            }
            case Map<?, ?> map -> {
                packer.packMapHeader(map.size());
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    packer.packString((String) entry.getKey());
                    pack(packer, entry.getValue());
                }
            }
            default -> throw new AssertionError(value);
        }
    }
}
