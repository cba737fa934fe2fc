package plugin_package;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.testkit.RecordingRecordHandler;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

@Timeout(60)
class PluginNameConnectorTest {
    @TempDir private Path directory;

    private final BridgeConnector connector = new PluginNameConnector();

    private static ConfigReader settings(Path spool) {
        return ConfigReader.of(Map.of("directory", spool.toString()));
    }

    @Test
    void rejectsOutboundMapping() {
        var options = ConfigReader.of(Map.of());
        assertThatThrownBy(() -> connector.validateSink(settings(directory), options))
                .hasMessageContaining("only consumes");
    }

    @Test
    void checksConnection() throws Exception {
        assertThat(connector.test("link", settings(directory))).contains("writable");
        assertThatIOException()
                .isThrownBy(() -> connector.test("link", settings(directory.resolve("missing"))));
    }

    @Test
    void redeliversRecordUntilRouterHasAcceptedIt() throws Exception {
        produce(directory, "first");
        assertThat(consume(new RecordingRecordHandler(false))).containsExactly("first");
        assertThat(consume(new RecordingRecordHandler(true))).containsExactly("first");

        produce(directory, "second");
        assertThat(consume(new RecordingRecordHandler(true))).containsExactly("second");
    }

    static void produce(Path spool, String text) {
        byte[] payload = text.getBytes(UTF_8);
        var record =
                new BridgeRecord(text, "orders", null, List.of(), payload, null, 0, Dict.EMPTY);
        assertThat(new SpoolSink(spool).send(record)).isCompletedWithValue(SendResult.ACCEPTED);
    }

    private List<String> consume(RecordingRecordHandler handler) throws Exception {
        var options = ConfigReader.of(Map.of("topic", "orders"));
        try (var connection = connector.open("link", settings(directory));
                var source = connection.source("in", 0, options, handler)) {
            handler.awaitRecords(1);
            assertThat(source.currentError()).isEmpty();
        }
        return handler.payloads();
    }
}
