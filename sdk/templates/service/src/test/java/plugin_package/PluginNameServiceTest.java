package plugin_package;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.Test;

class PluginNameServiceTest {
    @Test
    void greetsByName() {
        assertThat(PluginNameService.greet(Dict.EMPTY, Payload.of("Joe")))
                .isCompletedWithValue(Payload.of("Hello, Joe"));
    }

    @Test
    void rejectsCallWithoutName() {
        assertThat(PluginNameService.greet(Dict.EMPTY, Payload.EMPTY)).isCompletedExceptionally();
    }
}
