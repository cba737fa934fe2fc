package plugin_package;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.testkit.TestRouter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.nio.file.Path;

/** Tests the packaged plug-in in a real router. Run it with {@code mvn verify}. */
class PluginNameInterceptorIT {
    private static final String TOPIC = "com.example.chat.lobby";

    @RegisterExtension
    static final TestRouter ROUTER =
            new TestRouter().withPlugin(Path.of(System.getProperty("plugin.jar")));

    @Test
    void acceptsOnlyOneText() throws IOException {
        ROUTER.run("publish", TOPIC, "hello");

        assertThatThrownBy(() -> ROUTER.run("publish", TOPIC, "hello", "again"))
                .hasMessageContaining("wamp.error.invalid_argument");
    }
}
