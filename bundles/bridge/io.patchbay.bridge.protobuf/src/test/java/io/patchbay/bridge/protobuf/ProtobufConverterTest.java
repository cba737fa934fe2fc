package io.patchbay.bridge.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Any;
import com.google.protobuf.BytesValue;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;

import io.patchbay.api.bridge.Converter;
import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.schema.ScalarMapping;
import io.patchbay.bridge.schema.SchemaFormat;
import io.patchbay.bridge.schema.SchemaSource;
import io.patchbay.json.Json;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class ProtobufConverterTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String HEADER =
            """
            syntax = "proto3";
            package t;
            import "google/protobuf/any.proto";
            import "google/protobuf/duration.proto";
            import "google/protobuf/field_mask.proto";
            import "google/protobuf/struct.proto";
            import "google/protobuf/timestamp.proto";
            import "google/protobuf/wrappers.proto";
            import "confluent/meta.proto";
            """;

    @TempDir Path base;

    private Converter open(String file) {
        return new ProtobufConverterFactory(OutboundService.standalone())
                .create(
                        ConfigReader.of(Map.of("schema_file", file)),
                        new ConverterFactory.Usage(false, true, true, base));
    }

    private Converter converter(String fields) throws IOException {
        Files.writeString(
                base.resolve("a.proto"),
                HEADER
                        + "message M { %s } enum E { A = 0; B = 1; } message P { int32 x = 1; }"
                                .formatted(fields.replace("wkt.", "google.protobuf.")));
        return open("a.proto");
    }

    private static Object json(String text) throws Exception {
        return Json.read(text.replace('`', '"').getBytes(UTF_8));
    }

    private static String text(Object value) {
        return new String(Json.write(value), UTF_8).replace('"', '`');
    }

    /** The encodings follow from the Protobuf specification. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    uint64 a = 1; | {`a`:18446744073709551615} | 08ffffffffffffffffff01
                    sint64 a = 1; | {`a`:-9223372036854775808} | 08ffffffffffffffffff01
                    fixed32 a = 1; | {`a`:4294967295} | 0dffffffff
                    float a = 1; | {`a`:`-Infinity`} | 0d000080ff
                    int32 a = 1; optional int32 b = 2; P c = 3; | {`a`:0} | ''
                    optional int32 a = 1 [(confluent.field_meta).doc = "x"]; | {`a`:0} | 0800
                    oneof o { int32 a = 1; string b = 2; } | {`b`:``} | 1200
                    repeated E a = 1; | {`a`:[`B`,7]} | 0a020107
                    repeated int32 a = 1 [packed = false]; | {`a`:[1,2]} | 08010802
                    map<int64, P> a = 1; | {`a`:{`5`:{`x`:1}}} | 0a06080512020801
                    map<bool,string> a = 1; | {`a`:{`true`:`x`}} | 0a050801120178
                    wkt.Timestamp a = 1; | {`a`:`1970-01-01T00:00:01.000000002Z`} | 0a0408011002
                    wkt.Duration a = 1; | {`a`:`-0.000000001s`} | 0a0b10ffffffffffffffffff01
                    wkt.Int64Value a = 1; | {`a`:0} | 0a00
                    wkt.FieldMask a = 1; | {`a`:[`x`]} | 0a030a0178
                    wkt.Value a = 1; | {`a`:null} | 0a020800
                    wkt.Struct a = 1; | {`a`:{`k`:[true]}} | 0a0d0a0b0a016b120632040a022001
                    wkt.Any a = 1; | {`a`:{`@type`:`/t.P`,`x`:1}} | 0a0a0a042f742e5012020801
                    """)
    void convertsBothWaysWithoutLoss(String fields, String value, String hex) throws Exception {
        Converter converter = converter(fields);

        assertThat(HEX.formatHex(converter.encode("t", json(value)))).isEqualTo(hex);
        assertThat(text(converter.decode("t", HEX.parseHex(hex), new DecodeBudget())))
                .isEqualTo(value);
    }

    @Test
    void keepsBytesAndAnyOfUnknownType() throws Exception {
        Converter converter = converter("wkt.Any a = 1; bytes b = 2;");
        byte[] data = HEX.parseHex("0a080a022f5812020801120200ff");

        var decoded = (Map<?, ?>) converter.decode("t", data, new DecodeBudget());

        assertThat((byte[]) decoded.get("b")).containsExactly(0, -1);
        assertThat(converter.encode("t", decoded)).isEqualTo(data);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    uint32 a = 1; | {`a`:-1} | /a: expected an unsigned 32-bit
                    repeated P a = 1; | {`a`:[{},{`y`:1}]} | /a/1/y: t.P has no such field
                    oneof o { int32 a = 1; int32 b = 2; } | {`a`:1,`b`:2} | several fields
                    int32 a_b = 1; | {`a_b`:1,`aB`:2} | no such field
                    E a = 1; | {`a`:`C`} | a value of t.E
                    wkt.Value a = 1; | {`a`:9007199254740993} | does not fit
                    """)
    void rejectsValueThatDoesNotFit(String fields, String value, String error) throws Exception {
        Converter converter = converter(fields);

        assertThatThrownBy(() -> converter.encode("t", json(value)))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining(error);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0affffffff07",
                "0affffffff0f",
                "12ffffffff07",
                "1201ff",
                "0a",
                "0c",
                "1a0b10ffffffffffffffffff01"
            })
    void rejectsMalformedData(String hex) throws Exception {
        Converter converter = converter("M a = 1; string b = 2; wkt.Timestamp c = 3;");

        assertThatThrownBy(() -> converter.decode("t", HEX.parseHex(hex), new DecodeBudget()))
                .isInstanceOf(InvalidDataException.class);
    }

    @Test
    void rejectsDeepNesting() throws Exception {
        Converter converter = converter("wkt.Any a = 1;");
        var any = Any.getDefaultInstance();
        for (int i = 0; i < 200; i++) {
            any = Any.pack(any);
        }
        byte[] nestedAny = BytesValue.of(any.toByteString()).toByteArray();

        assertThatThrownBy(() -> converter.decode("t", nestedAny, new DecodeBudget()))
                .hasMessageContaining("deep");
        assertThatThrownBy(
                        () ->
                                converter.decode(
                                        "t",
                                        HEX.parseHex("7b".repeat(100_000)),
                                        new DecodeBudget()))
                .hasMessageContaining("deep");
    }

    @Test
    void limitsExpansionOfEmptyMessages() throws Exception {
        var fields = new StringBuilder("repeated M a = 1;");
        for (int i = 2; i < 200; i++) {
            fields.append("int32 f%d = %d;".formatted(i, i));
        }
        Converter converter = converter(fields.toString());

        assertThatThrownBy(
                        () ->
                                converter.decode(
                                        "t", HEX.parseHex("0a00".repeat(1000)), new DecodeBudget()))
                .isInstanceOf(InvalidDataException.class);
    }

    @Test
    void selectsTypeByMessageIndexes() throws Exception {
        var common =
                new SchemaSource(
                        "c.proto", "package c; message C { required int32 x = 1; }", List.of());
        String text =
                """
                syntax = "proto3"; import "c.proto";
                message A { int32 a = 1; }
                message B { map<string, int32> m = 1; enum E { Z = 0; } message N { c.C c = 1; } }
                """;
        var schema = new SchemaSource("", text, List.of(common));
        SchemaFormat.Codec codec =
                new ProtobufFormat(Optional.of("B.N"), Optional.empty(), new ScalarMapping(false))
                        .compile(schema, true);

        assertThat(HEX.formatHex(codec.encode(json("{`c`:{`x`:1}}")))).isEqualTo("0402000a020801");
        assertThat(text(codec.decode(HEX.parseHex("0402000a020801"), 0, new DecodeBudget())))
                .isEqualTo("{`c`:{`x`:1}}");
        assertThat(text(codec.decode(HEX.parseHex("000805"), 0, new DecodeBudget())))
                .isEqualTo("{`a`:5}");
        assertThatThrownBy(() -> codec.encode(json("{`c`:{}}"))).hasMessageContaining("required");
        for (String indexes : List.of("0204", "0201", "feffffff0f00", "01", "")) {
            assertThatThrownBy(() -> codec.decode(HEX.parseHex(indexes), 0, new DecodeBudget()))
                    .isInstanceOf(InvalidDataException.class);
        }
    }

    @Test
    void readsGroupWithOptionAndNestedType() throws Exception {
        Files.writeString(
                base.resolve("g.proto"),
                """
                message C {
                  optional group G = 1 { option deprecated = true; enum E { A = 1; } optional E x = 2; }
                }""");

        assertThat(text(open("g.proto").decode("t", HEX.parseHex("0b10010c"), new DecodeBudget())))
                .isEqualTo("{`g`:{`x`:`A`}}");
    }

    @Test
    void readsImportsAndDescriptorSets() throws Exception {
        String imported = "message C { optional group G = 1 { optional int32 x = 2; } }";
        String root = "import \"c.proto\"; message M { optional C c = 1; }";
        Files.writeString(base.resolve("m.proto"), root);
        assertThatThrownBy(() -> open("m.proto"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("c.proto does not exist");
        Files.writeString(base.resolve("c.proto"), imported);
        var set = FileDescriptorSet.newBuilder();
        set.addFile(ProtoSourceParser.parse("c.proto", imported));
        set.addFile(ProtoSourceParser.parse("m.proto", root));
        Files.write(base.resolve("m.desc"), set.build().toByteArray());

        for (String file : List.of("m.proto", "m.desc")) {
            assertThat(
                            text(
                                    open(file)
                                            .decode(
                                                    "t",
                                                    HEX.parseHex("0a040b10010c"),
                                                    new DecodeBudget())))
                    .isEqualTo("{`c`:{`g`:{`x`:1}}}");
        }
        Files.writeString(base.resolve("c.proto"), "import \"c.proto\";");
        assertThatThrownBy(() -> open("m.proto")).hasMessageContaining("circular import");
    }
}
