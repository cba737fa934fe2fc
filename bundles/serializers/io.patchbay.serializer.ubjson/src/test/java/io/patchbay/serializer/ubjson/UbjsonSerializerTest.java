package io.patchbay.serializer.ubjson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.testkit.DiagnosticNotation;
import io.patchbay.testkit.SerializerContract;
import io.patchbay.wamp.format.MalformedDocumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HexFormat;

class UbjsonSerializerTest extends SerializerContract {
    UbjsonSerializerTest() {
        super(new UbjsonSerializer());
    }

    private static UbjsonReader ubjson(byte[] document) {
        var reader = new UbjsonReader();
        reader.reset(document, 0, document.length);
        return reader;
    }

    /** Covers encodings that only other implementations produce. */
    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            delimiter = '|',
            value = {
                "4361 | \"a\"",
                "4855023432 | 42",
                "485503332e35 | 3.5",
                "643f800000 | 1.0",
                "5b24692355020102 | [1, 2]",
                "5b2453235502550161550162 | [\"a\", \"b\"]",
                "5b245b2355025d69075d | [[], [7]]",
                "7b246923550155016107 | {\"a\": 7}",
                "7b2355015501615a | {\"a\": null}"
            })
    void readsAlternativeEncodings(String document, String value) {
        UbjsonReader reader = ubjson(HexFormat.of().parseHex(document));

        assertThat(DiagnosticNotation.of(reader.read())).isEqualTo(value);
        reader.end();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "4e",
                "5b4e5d",
                "5b7d",
                "7b5501615d",
                "5b245a236c7fffffff",
                "5b24695d",
                "5b2369ff",
                "5b236c7fffffff",
                "4855023165",
                "485500",
                "43e9",
                "535501e9"
            })
    void rejectsMalformedDocument(String document) {
        byte[] bytes = HexFormat.of().parseHex(document);

        assertThatThrownBy(ubjson(bytes)::skip).isInstanceOf(MalformedDocumentException.class);
        assertThatThrownBy(ubjson(bytes)::read).isInstanceOf(MalformedDocumentException.class);
    }
}
