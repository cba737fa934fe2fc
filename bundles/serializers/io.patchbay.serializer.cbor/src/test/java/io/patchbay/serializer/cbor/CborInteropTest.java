package io.patchbay.serializer.cbor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;

import io.patchbay.testkit.DiagnosticNotation;
import io.patchbay.testkit.SampleValues;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

import java.io.IOException;
import java.util.Arrays;

/** Tests interoperability with Jackson's CBOR implementation. */
class CborInteropTest {
    private final ObjectMapper jackson = new CBORMapper();

    @Property(seed = "1")
    void jacksonReadsWriterOutput(@ForAll long seed) throws IOException {
        Object value = SampleValues.random(seed);
        var writer = new CborWriter();
        writer.write(value);
        byte[] bytes = Arrays.copyOf(writer.buffer(), writer.length());

        assertThat(DiagnosticNotation.of(jackson.readValue(bytes, Object.class)))
                .isEqualTo(DiagnosticNotation.of(value));
    }

    @Property(seed = "1")
    void readsJacksonOutput(@ForAll long seed) throws IOException {
        Object value = SampleValues.random(seed);
        byte[] bytes = jackson.writeValueAsBytes(value);
        var reader = new CborReader();
        reader.reset(bytes, 0, bytes.length);

        assertThat(DiagnosticNotation.of(reader.read())).isEqualTo(DiagnosticNotation.of(value));
        reader.end();
    }
}
