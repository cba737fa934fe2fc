package io.patchbay.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

class JsonTest {
    @Test
    void roundTripsDocument() throws Exception {
        var document = new LinkedHashMap<String, Object>();
        document.put("z", List.of(1, -2L, 0.5, "ü\"\n", true, List.of()));
        document.put("a", null);
        document.put("big", new BigInteger("9".repeat(30)));

        Object read = Json.read(Json.write(document));

        assertThat(text(Json.write(read))).isEqualTo(text(Json.write(document)));
        assertThat(text(Json.write(document)))
                .isEqualTo(
                        "{\"z\":[1,-2,0.5,\"ü\\\"\\n\",true,[]],\"a\":null,\"big\":"
                                + "9".repeat(30)
                                + "}");
    }

    @Test
    void retainsNoMemberNames() throws Exception {
        byte[] json = "{\"chosen by a peer\": 1}".getBytes(StandardCharsets.UTF_8);

        assertThat(firstName(Json.read(json))).isNotSameAs(firstName(Json.read(json)));
        assertThat(firstName(Json.readSmall(json))).isNotSameAs(firstName(Json.readSmall(json)));
    }

    private static Object firstName(@Nullable Object document) {
        return ((Map<?, ?>) Objects.requireNonNull(document)).keySet().iterator().next();
    }

    @Test
    void canonicalFormSortsKeys() {
        var inner = new LinkedHashMap<String, Object>();
        inner.put("b", 2);
        inner.put("a", Arrays.asList(1, null));

        assertThat(text(Json.canonical(List.of(inner)))).isEqualTo("[{\"a\":[1,null],\"b\":2}]");
    }

    @Test
    void writesBinaryWithWampConvention() {
        assertThat(text(Json.write(new byte[] {1, 2}))).isEqualTo("\"\\u0000AQI=\"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "``|the document is empty",
                "[] []|nothing may follow the document",
                "{'a': 1, 'a': 2}|Duplicate field 'a'",
                "[1, 2|line 1, column 6",
                "[1, 2|(start marker at line 1, column 1)",
                "nonsense|line 1, column"
            })
    void reportsLocationOfInvalidJson(String json, String expectedMessage) {
        byte[] bytes = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);

        assertThatThrownBy(() -> Json.read(bytes))
                .isInstanceOf(InvalidJsonException.class)
                .hasMessageContaining("expected JSON")
                .hasMessageContaining(expectedMessage);
    }

    private static String text(byte[] json) {
        return new String(json, StandardCharsets.UTF_8);
    }

    @Test
    void limitsTheValuesOfUntrustedDocumentsOnly() throws InvalidJsonException {
        byte[] json = ("[" + "[],".repeat(10_000) + "0]").getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> Json.readSmall(json))
                .isInstanceOfSatisfying(
                        InvalidJsonException.class, e -> assertThat(e.exceedsHeap()).isTrue());
        assertThatThrownBy(() -> Json.readUntrusted(json, new DecodeBudget(100_000)))
                .isInstanceOf(DecodeLimitException.class);
        assertThat(((List<?>) Json.read(json)).size()).isEqualTo(10_001);
    }

    @Test
    void chargesAtLeastTwiceTheOutput() {
        for (Object value :
                List.of(
                        "\1\t\n\"é€\uD83C\uDF0D",
                        Long.MIN_VALUE,
                        -1000L,
                        -Double.MAX_VALUE,
                        new byte[100],
                        Map.of("\1", List.of(true, 1)))) {
            var budget = new DecodeBudget();
            int length = Json.write(value, budget).length;
            assertThat(budget.usedBytes()).isGreaterThanOrEqualTo(2L * length);
        }
    }

    @Test
    void refusesRepeatedValuesBeforeWritingThem() {
        Object value = Collections.nCopies(1 << 20, "x".repeat(1 << 20));
        assertThatThrownBy(() -> Json.write(value, new DecodeBudget(8 << 20)))
                .isInstanceOf(DecodeLimitException.class);
    }
}
