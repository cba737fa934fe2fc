package io.patchbay.bridge.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.Converter;
import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.schema.ScalarMapping;
import io.patchbay.bridge.schema.SchemaSource;
import io.patchbay.json.Json;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

class AvroConverterTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String NODE =
            "{`type`:`record`,`name`:`N`,`fields`:[{`name`:`next`,`type`:[`null`,`N`]}]}";

    @TempDir Path base;

    private Converter converter(String schema, String int64) throws IOException {
        Files.writeString(base.resolve("a.avsc"), schema.replace('`', '"'));
        return new AvroConverterFactory(OutboundService.standalone())
                .create(
                        ConfigReader.of(Map.of("schema_file", "a.avsc", "int64", int64)),
                        new ConverterFactory.Usage(false, true, true, base));
    }

    private Converter converter(String schema) throws IOException {
        return converter(schema, "number");
    }

    private static Object json(String text) throws Exception {
        return Json.read(text.replace('`', '"').getBytes(UTF_8));
    }

    private static String text(Object value) {
        return new String(Json.write(value), UTF_8).replace('"', '`');
    }

    /** The encodings follow from the Avro specification. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    `long` | -9223372036854775808 | ffffffffffffffffff01
                    `long` | 9007199254740993 | 8280808080808020
                    `float` | 0.1 | cdcccc3d
                    `double` | `NaN` | 000000000000f87f
                    `string` | `é` | 04c3a9
                    {`type`:`enum`,`name`:`E`,`symbols`:[`A`,`B`]} | `B` | 02
                    {`type`:`array`,`items`:[`null`,`int`]} | [1,null] | 0402020000
                    {`type`:`map`,`values`:`boolean`} | {`a`:true} | 0202610100
                    [`null`,`string`,`long`] | 1 | 0402
                    [`null`,`string`,`long`] | `1` | 020231
                    [`null`,`double`,`string`] | {`double`:`NaN`} | 02000000000000f87f
                    [`null`,`double`,`string`] | `NaN` | 04064e614e
                    [`null`,`double`,`string`] | 2.5 | 020000000000000440
                    [`int`,`long`] | {`long`:1} | 0202
                    [`string`,{`type`:`int`,`logicalType`:`date`}] | {`int`:`1970-01-02`} | 0202
                    {`type`:`bytes`,`logicalType`:`decimal`,`precision`:4,`scale`:2} | `-1.50` | 04ff6a
                    {`type`:`fixed`,`name`:`F`,`size`:3,`logicalType`:`decimal`,`precision`:4,`scale`:2} | `-1.50` | ffff6a
                    {`type`:`bytes`,`logicalType`:`big-decimal`} | `1.5` | 06020f02
                    {`type`:`int`,`logicalType`:`date`} | `1969-12-31` | 01
                    {`type`:`int`,`logicalType`:`time-millis`} | `00:00:00.001` | 02
                    {`type`:`long`,`logicalType`:`timestamp-micros`} | `1969-12-31T23:59:59.999999Z` | 01
                    {`type`:`long`,`logicalType`:`timestamp-nanos`} | `1677-09-21T00:12:43.145224192Z` | ffffffffffffffffff01
                    {`type`:`long`,`logicalType`:`timestamp-millis`} | `+292278994-08-17T07:12:55.807Z` | feffffffffffffffff01
                    {`type`:`long`,`logicalType`:`local-timestamp-millis`} | `1970-01-01T00:00:00` | 00
                    {`type`:`long`,`logicalType`:`unknown`} | 1 | 02
                    {`type`:`fixed`,`name`:`F`,`size`:16,`logicalType`:`uuid`} | `00112233-4455-6677-8899-aabbccddeeff` | 00112233445566778899aabbccddeeff
                    {`type`:`fixed`,`name`:`F`,`size`:12,`logicalType`:`duration`} | {`months`:1,`days`:2,`milliseconds`:4294967295} | 0100000002000000ffffffff
                    """)
    void convertsBothWaysWithoutLoss(String schema, String value, String hex) throws Exception {
        Converter converter = converter(schema);

        assertThat(HEX.formatHex(converter.encode("t", json(value)))).isEqualTo(hex);
        assertThat(text(converter.decode("t", HEX.parseHex(hex), new DecodeBudget())))
                .isEqualTo(value);
    }

    @Test
    void keepsBytesBinaryAndWritesDefaults() throws Exception {
        Converter converter =
                converter(
                        """
                        {`type`:`record`,`name`:`R`,`fields`:[{`name`:`a`,`type`:`bytes`},
                          {`name`:`b`,`type`:`long`,`default`:7},{`name`:`c`,`type`:[`int`,`null`]},
                          {`name`:`d`,`type`:[`null`,`int`],`default`:null}]}""",
                        "string");

        byte[] encoded = converter.encode("t", Map.of("a", new byte[] {0, -1}));

        assertThat(HEX.formatHex(encoded)).isEqualTo("0400ff0e0200");
        var decoded = (Map<?, ?>) converter.decode("t", encoded, new DecodeBudget());
        assertThat((byte[]) decoded.get("a")).containsExactly(0, -1);
        assertThat(decoded.get("b")).isEqualTo("7");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    `int` | 2147483648 | signed 32-bit
                    `long` | 1.5 | expected an integer
                    `long` | 1e18 | expected an integer
                    `float` | 1e300 | too large
                    {`type`:`bytes`,`logicalType`:`decimal`,`precision`:4,`scale`:2} | `1.005` | without rounding
                    {`type`:`bytes`,`logicalType`:`decimal`,`precision`:4,`scale`:2} | `1e999999999` | without rounding
                    {`type`:`long`,`logicalType`:`timestamp-millis`} | `1970-01-01T00:00:00.0001Z` | without rounding
                    {`type`:`record`,`name`:`R`,`fields`:[]} | {`x`:1} | /x: R has no such field
                    {`type`:`array`,`items`:{`type`:`record`,`name`:`R`,`fields`:[{`name`:`a`,`type`:`int`}]}} | [{`a`:1},{}] | /1/a: the field is required
                    """)
    void rejectsValueThatDoesNotFit(String schema, String value, String error) throws Exception {
        Converter converter = converter(schema);

        assertThatThrownBy(() -> converter.encode("t", json(value)))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining(error);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    `bytes` | f0ffffff0f | declared length
                    `string` | 01 | declared length
                    `string` | 02ff | UTF-8
                    {`type`:`fixed`,`name`:`F`,`size`:2000000000} | 00 | declared length
                    {`type`:`array`,`items`:`null`} | 80897a00 | invalid Avro datum
                    {`type`:`array`,`items`:{`type`:`record`,`name`:`R`,`fields`:[]}} | f0ffffff0f00 | invalid Avro datum
                    {`type`:`bytes`,`logicalType`:`big-decimal`} | 0af0ffffff0f | malformed
                    [`null`,`int`] | 04 | out of range
                    `long` | 80 | Avro datum
                    `long` | 0000 | unexpected bytes
                    """)
    void rejectsMalformedData(String schema, String hex, String error) throws Exception {
        Converter converter = converter(schema);

        assertThatThrownBy(() -> converter.decode("t", HEX.parseHex(hex), new DecodeBudget()))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining(error);
    }

    @Test
    void doesNotRoundLongDecimalToInteger() throws Exception {
        Converter converter = converter("`long`");

        assertThatThrownBy(() -> converter.encode("t", new BigDecimal("0.99999999999999999999")))
                .isInstanceOf(InvalidDataException.class);
    }

    @Test
    void rejectsDeepNesting() throws Exception {
        Converter converter = converter(NODE);

        assertThatThrownBy(
                        () ->
                                converter.decode(
                                        "t",
                                        HEX.parseHex("02".repeat(100_000) + "00"),
                                        new DecodeBudget()))
                .hasMessageContaining("levels deep");
    }

    @Test
    @Tag("slow")
    void limitsBacktrackingInNestedUnions() throws Exception {
        Converter converter =
                converter(
                        """
                        {`type`:`record`,`name`:`A`,`fields`:[{`name`:`x`,`type`:[`A`,
                          {`type`:`record`,`name`:`B`,`fields`:[{`name`:`x`,`type`:[`A`,`B`]}]}]}]}""");
        Object value = json("{`x`:".repeat(60) + "1" + "}".repeat(60));

        assertThatThrownBy(() -> converter.encode("t", value)).hasMessageContaining("too many");
    }

    @Test
    void resolvesReferencesAndOmitsTheLengthOfFramedBytes() throws Exception {
        var format = new AvroFormat(new ScalarMapping(false), null);
        var node = new SchemaSource("N", NODE.replace('`', '"'), List.of());
        var list = new SchemaSource("", "{\"type\":\"array\",\"items\":\"N\"}", List.of(node));
        var bytes = new SchemaSource("", "\"bytes\"", List.of());

        assertThat(
                        text(
                                format.compile(list, true)
                                        .decode(HEX.parseHex("ff020000"), 1, new DecodeBudget())))
                .isEqualTo("[{`next`:null}]");
        assertThat(format.compile(bytes, true).encode(new byte[] {7})).containsExactly(7);
        assertThat(
                        (byte[])
                                format.compile(bytes, true)
                                        .decode(new byte[] {0, 7}, 1, new DecodeBudget()))
                .containsExactly(7);
    }

    private Object readAs(String writer, String value, String reader) throws Exception {
        byte[] data = converter(writer).encode("t", json(value));
        Files.writeString(base.resolve("r.avsc"), reader.replace('`', '"'));
        var settings = Map.of("schema_file", "a.avsc", "reader_schema_file", "r.avsc");
        return new AvroConverterFactory(OutboundService.standalone())
                .create(
                        ConfigReader.of(settings),
                        new ConverterFactory.Usage(false, false, true, base))
                .decode("t", data, new DecodeBudget());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    `int` | 1 | `double` | 1.0
                    `int` | 1 | [`null`,`long`] | 1
                    `int` | 1 | [`int`,`long`] | {`int`:1}
                    [`int`,`long`] | {`int`:1} | `long` | 1
                    [`int`,`long`] | {`long`:1} | [`int`,`long`] | {`long`:1}
                    [`null`,`int`] | 1 | [`string`,`null`,`int`] | 1
                    {`type`:`map`,`values`:{`type`:`array`,`items`:`int`}} | {`a`:[1]} | {`type`:`map`,`values`:{`type`:`array`,`items`:`float`}} | {`a`:[1.0]}
                    {`type`:`enum`,`name`:`E`,`symbols`:[`A`,`B`]} | `B` | {`type`:`enum`,`name`:`E`,`symbols`:[`X`,`A`],`default`:`X`} | `X`
                    {`type`:`long`,`logicalType`:`timestamp-millis`} | 1000 | {`type`:`long`,`logicalType`:`timestamp-micros`} | `1970-01-01T00:00:01Z`
                    {`type`:`bytes`,`logicalType`:`decimal`,`precision`:4,`scale`:2} | `1.50` | {`type`:`bytes`,`logicalType`:`decimal`,`precision`:6,`scale`:4} | `1.50`
                    """)
    void decodesInShapeOfReaderSchema(String writer, String value, String reader, String expected)
            throws Exception {
        assertThat(text(readAs(writer, value, reader))).isEqualTo(expected);
    }

    @Test
    void addsRemovesRenamesAndReordersFields() throws Exception {
        String writer =
                """
                {`type`:`record`,`name`:`R`,`fields`:[{`name`:`old`,`type`:`int`},
                  {`name`:`gone`,`type`:{`type`:`array`,`items`:`string`}},{`name`:`id`,`type`:`int`}]}""";
        String reader =
                """
                {`type`:`record`,`name`:`R`,`fields`:[{`name`:`id`,`type`:`long`},
                  {`name`:`day`,`type`:{`type`:`int`,`logicalType`:`date`},`default`:1},
                  {`name`:`note`,`type`:[`null`,`string`],`default`:null},
                  {`name`:`new`,`aliases`:[`old`],`type`:`int`}]}""";

        assertThat(text(readAs(writer, "{`old`:2,`gone`:[`x`],`id`:3}", reader)))
                .isEqualTo("{`id`:3,`day`:`1970-01-02`,`note`:null,`new`:2}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    `long` | 1 | `int` | expecting int
                    {`type`:`enum`,`name`:`E`,`symbols`:[`A`,`B`]} | `B` | {`type`:`enum`,`name`:`E`,`symbols`:[`A`]} | symbol B
                    {`type`:`record`,`name`:`R`,`fields`:[]} | {} | {`type`:`record`,`name`:`R`,`fields`:[{`name`:`a`,`type`:`int`}]} | missing required field a
                    """)
    void rejectsDataThatReaderSchemaCannotHold(
            String writer, String value, String reader, String error) {
        assertThatThrownBy(() -> readAs(writer, value, reader))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContainingAll("reader schema", error);
    }

    @Test
    void rejectsInvalidSchemaFile() {
        assertThatThrownBy(() -> converter("{`type`:`lnog`}"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("/schema_file", "a.avsc", "invalid Avro schema");
    }
}
