package plugin_package;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.TestRouter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Path;

/** Tests the packaged plug-in in a real router. Run it with {@code mvn verify}. */
class PluginNameSerializerIT {
    private static final String SUBPROTOCOL = "wamp.2.plugin-name";

    @RegisterExtension
    static final TestRouter ROUTER =
            new TestRouter().withPlugin(Path.of(System.getProperty("plugin.jar")));

    @Test
    void routerAcceptsSubprotocol() {
        WebSocket socket =
                HttpClient.newHttpClient()
                        .newWebSocketBuilder()
                        .subprotocols(SUBPROTOCOL)
                        .buildAsync(ROUTER.webSocketUrl(), new WebSocket.Listener() {})
                        .join();
        socket.abort();

        assertThat(socket.getSubprotocol()).isEqualTo(SUBPROTOCOL);
    }
}
