package plugin_package;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.testkit.ConnectorContract;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class PluginNameConnectorTest extends ConnectorContract {
    @TempDir private Path directory;

    @Override
    protected BridgeConnector connector() {
        return new PluginNameConnector();
    }

    @Override
    protected Map<String, Object> settings() {
        return Map.of("directory", directory.toString());
    }

    @Override
    protected Map<String, Object> invalidSettings() {
        return Map.of("directory", "relative/path");
    }

    @Override
    protected Map<String, Object> unavailableSettings() {
        return Map.of("directory", directory.resolve("missing").toString());
    }

    @Override
    protected AutoCloseable consume(String topic, RecordHandler handler) {
        return new SpoolSource(directory, topic, handler);
    }

    @Test
    void rejectsInboundMapping() {
        var options = ConfigReader.of(Map.of());
        assertThatThrownBy(
                        () ->
                                connector()
                                        .validateSource(
                                                ConfigReader.of(settings()), options, 1, false))
                .hasMessageContaining("only sends");
    }

    @Test
    void checksConnection() throws Exception {
        assertThat(connector().test("link", ConfigReader.of(settings()))).contains("writable");
        assertThatIOException()
                .isThrownBy(() -> connector().test("link", ConfigReader.of(unavailableSettings())));
    }

    @Test
    void rejectsTopicOutsideOfDirectory() throws Exception {
        assertThat(send(openSink(settings()), List.of(record("../outside", new byte[1]))))
                .containsExactly(SendResult.invalid("the topic is not a valid directory name"));
    }
}
