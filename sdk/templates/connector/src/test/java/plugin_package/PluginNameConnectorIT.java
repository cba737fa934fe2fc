package plugin_package;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.TestRouter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.nio.file.Path;

/** Tests the packaged plug-in in a real router. Run it with {@code mvn verify}. */
class PluginNameConnectorIT {
    /** Static, so that it is deleted only after the router has stopped. */
    @TempDir static Path spool;

    @RegisterExtension
    final TestRouter router =
            new TestRouter()
                    .withPlugin(Path.of(System.getProperty("plugin.jar")))
                    .withConfig(
                            "bridges.json",
                            """
                            { "links": [{ "name": "files", "connector": "plugin-name", "directory": "%s" }],
                              "mappings": [
                                { "name": "orders", "link": "files",
                                  "match": { "realm": "realm1", "topic": "com.example.orders" },
                                  "action": { "topic": "orders", "value": "{{event.args |> head}}" } }] }
                            """
                                    .formatted(spool));

    @Test
    @Timeout(120)
    void writesPublishedEventToFile() throws Exception {
        router.run("publish", "com.example.orders", "one coffee");

        assertThat(awaitRecord(spool.resolve("orders"))).content().contains("one coffee");
    }

    /** The publisher is acknowledged once the event is queued, before the connector receives it. */
    private static File awaitRecord(Path directory) throws InterruptedException {
        while (true) {
            File[] records =
                    directory.toFile().listFiles((parent, name) -> name.endsWith(SpoolFile.SUFFIX));
            if (records != null && records.length > 0) {
                return records[0];
            }
            Thread.sleep(50);
        }
    }
}
