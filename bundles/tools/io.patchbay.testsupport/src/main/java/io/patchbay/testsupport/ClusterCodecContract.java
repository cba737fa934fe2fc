package io.patchbay.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.cluster.UnknownData;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The rules that let the codec of an inter-node protocol work with another release. */
public abstract class ClusterCodecContract {
    private final FrozenSamples frozen;
    private final List<UnknownData> skipped = new ArrayList<>();

    protected ClusterCodecContract(String protocol) {
        frozen = new FrozenSamples(protocol);
    }

    /** Encodes a message of each type, by name. The result must be constant. */
    protected abstract Map<String, byte[]> samples() throws Exception;

    /** Decodes a message and encodes it again. Returns empty if it is skipped. */
    protected abstract Optional<byte[]> reencode(byte[] message, Consumer<UnknownData> onSkipped)
            throws Exception;

    /** Returns a message of a type that only a newer release knows. */
    protected byte[] unknownMessage() {
        return new byte[] {Byte.MAX_VALUE, 1, 2, 3};
    }

    /** Adds a field as a newer release would. */
    protected byte[] withUnknownField(byte[] message) {
        return Arrays.copyOf(message, message.length + 2);
    }

    @Test
    public void encodesAndDecodesFrozenSamples() throws Exception {
        frozen.assertUnchanged(samples());
        for (Map<String, byte[]> version : frozen.ofSupportedVersions()) {
            for (var sample : version.entrySet()) {
                assertThat(reencode(sample.getValue(), skipped::add))
                        .as(sample.getKey())
                        .hasValueSatisfying(data -> assertThat(data).startsWith(sample.getValue()));
            }
        }
        assertThat(skipped).isEmpty();
    }

    @Test
    public void skipsAndCountsUnknownMessage() throws Exception {
        assertThat(reencode(unknownMessage(), skipped::add)).isEmpty();
        assertThat(skipped).containsExactly(UnknownData.MESSAGE);
    }

    @Test
    public void skipsAndCountsUnknownField() throws Exception {
        for (var sample : samples().entrySet()) {
            skipped.clear();
            assertThat(reencode(withUnknownField(sample.getValue()), skipped::add))
                    .as(sample.getKey())
                    .hasValueSatisfying(data -> assertThat(data).isEqualTo(sample.getValue()));
            assertThat(skipped).as(sample.getKey()).containsExactly(UnknownData.FIELD);
        }
    }
}
