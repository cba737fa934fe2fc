package plugin_package;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.testkit.TestRouter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;

/** Tests the packaged plug-in in a real router. Run it with {@code mvn verify}. */
class PluginNameAuthIT {
    private static final String KEY = "the key of joe";
    private static final String DIGEST = HexFormat.of().formatHex(PluginNameAuth.sha256(KEY));

    @RegisterExtension
    static final TestRouter ROUTER =
            new TestRouter()
                    .withPlugin(Path.of(System.getProperty("plugin.jar")))
                    .withRealms(Path.of("src/test/resources/realms.json"))
                    .withConfig("plugin_package.cfg", "key.joe@com.example.shop = " + DIGEST)
                    .withEnv("PATCHBAY_PASSWORD", KEY);

    @Test
    void admitsOnlyOwnerOfKey() throws IOException {
        publishAs("joe");

        assertThatThrownBy(() -> publishAs("ann"))
                .hasMessageContaining("wamp.error.authentication");
    }

    private static void publishAs(String user) throws IOException {
        ROUTER.run(
                "publish",
                "com.example.news",
                "--realm=com.example.shop",
                "--auth-method=plugin-name",
                "--user=" + user);
    }
}
