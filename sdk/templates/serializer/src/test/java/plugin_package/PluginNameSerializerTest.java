package plugin_package;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.SerializerContract;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;
import java.util.List;

class PluginNameSerializerTest extends SerializerContract {
    PluginNameSerializerTest() {
        super(new PluginNameSerializer());
    }

    /** Remove this after adding test vectors; the Javadoc of the superclass describes them. */
    @Override
    protected boolean hasVectors() {
        return false;
    }

    @Test
    void writesSpecifiedBytes() {
        assertThat(write(List.of(true, "a")))
                .isEqualTo(HexFormat.of().parseHex("4c00000002" + "54" + "530000000161"));
    }
}
