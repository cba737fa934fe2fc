package plugin_package;

import io.patchbay.testkit.TestRouter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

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
                                  "from": { "topic": "orders", "encoding": "string" },
                                  "action": { "type": "wamp_publish", "realm": "realm1" } }] }
                            """
                                    .formatted(spool));

    @Test
    @Timeout(120)
    void publishesRecordFromFile() throws Exception {
        PluginNameConnectorTest.produce(spool, "one coffee");

        while (!router.run("bridge", "status", "orders").contains("\"delivered\": 1")) {
            Thread.sleep(50);
        }
    }
}
