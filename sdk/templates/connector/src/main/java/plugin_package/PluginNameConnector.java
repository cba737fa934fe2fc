package plugin_package;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;

import org.osgi.service.component.annotations.Component;

import java.nio.file.Path;

/** A connector whose broker is a spool directory, with one subdirectory per topic. */
@Component(property = BridgeConnector.NAME + "=plugin-name")
public final class PluginNameConnector implements BridgeConnector {
    @Override
    public void validateSettings(ConfigReader settings) {
        readDirectory(settings);
    }

    @Override
    public void validateSinkOptions(ConfigReader options) {
        // The sink has no options. The router rejects every key that is not read.
    }

    @Override
    public void validateSourceOptions(ConfigReader options) {
        readTopic(options);
    }

    @Override
    public BrokerConnection open(String name, ConfigReader settings) {
        return new SpoolConnection(readDirectory(settings));
    }

    private static Path readDirectory(ConfigReader settings) {
        return settings.getPath("directory")
                .filter(Path::isAbsolute)
                .orElseThrow(() -> settings.invalid("directory", "an absolute path"));
    }

    private static String readTopic(ConfigReader options) {
        return options.findString("topic")
                .filter(SpoolFile::isValidTopic)
                .orElseThrow(() -> options.invalid("topic", "a directory name"));
    }

    private record SpoolConnection(Path directory) implements BrokerConnection {
        @Override
        public Sink sink(String mapping, ConfigReader options) {
            return new SpoolSink(directory);
        }

        @Override
        public Source source(
                String mapping, int shard, ConfigReader options, RecordHandler handler) {
            if (shard > 0) {
                throw options.error("cannot be consumed by more than one shard");
            }
            return new SpoolSource(directory, readTopic(options), handler);
        }

        @Override
        public void close() {
            // Close the broker's client here. The sinks and sources are already closed.
        }
    }
}
