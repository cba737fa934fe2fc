package plugin_package;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.TestRouter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.nio.file.Path;

/** Tests the packaged plug-in in a real router. Run it with {@code mvn verify}. */
class PluginNameServiceIT {
    @RegisterExtension
    static final TestRouter ROUTER =
            new TestRouter().withPlugin(Path.of(System.getProperty("plugin.jar")));

    @Test
    void answersCall() throws IOException {
        assertThat(ROUTER.run("call", "plugin_package.greet", "Joe")).contains("Hello, Joe");
    }
}
