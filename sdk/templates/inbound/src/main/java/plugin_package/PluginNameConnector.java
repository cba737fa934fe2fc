package plugin_package;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.SettingTypes;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.SettingsBinder;

import org.osgi.service.component.annotations.Component;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A connector whose broker is a spool directory, with one subdirectory per topic. */
@Component(property = BridgeConnector.NAME + "=plugin-name")
public final class PluginNameConnector implements BridgeConnector {
    @Override
    public SettingTypes settingTypes() {
        return new SettingTypes(
                PluginNameSettings.class,
                SettingTypes.None.class,
                PluginNameSettings.SourceOptions.class);
    }

    /** Rejects an outbound mapping before it is stored. */
    @Override
    public void validateSink(ConfigReader settings, ConfigReader options) {
        throw new ConfigException(
                "outbound mappings are not supported: the connector only consumes");
    }

    @Override
    public BrokerConnection open(String name, ConfigReader reader) {
        var settings = SettingsBinder.bind(PluginNameSettings.class, reader);
        return new SpoolConnection(settings.directory());
    }

    /** Answers "patchbay bridge link test". With a real broker, log in and wait for its reply. */
    @Override
    public String test(String name, ConfigReader reader) throws IOException {
        Path directory = SettingsBinder.bind(PluginNameSettings.class, reader).directory();
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new IOException(directory + " is not a writable directory");
        }
        return "the spool directory is writable";
    }

    private record SpoolConnection(Path directory) implements BrokerConnection {

        @Override
        public Source source(
                String mapping, int shard, ConfigReader options, RecordHandler handler) {
            if (shard > 0) {
                throw options.error("cannot be consumed by more than one shard");
            }
            var from = SettingsBinder.bind(PluginNameSettings.SourceOptions.class, options);
            return new SpoolSource(directory, from.topic(), handler);
        }

        @Override
        public void close() {
            // Close the broker's client here. The sources are already closed.
        }
    }
}
