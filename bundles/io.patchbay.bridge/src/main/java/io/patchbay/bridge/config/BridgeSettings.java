package io.patchbay.bridge.config;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.support.reload.FileReloader;
import io.patchbay.support.spec.DottedKeys;
import io.patchbay.support.spec.UnknownKeyPolicy;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The settings in {@code etc/io.patchbay.bridge.cfg}. The {@code broker_bridge.*} keys follow
 * {@code bondy.conf}: the keys under {@code broker_bridge.kafka} configure a link named {@code
 * kafka}.
 *
 * @param file the file that defines links and mappings
 * @param directory the queue directory
 * @param failoverTimeout how long a node must be unreachable before another node sends its queued
 *     events; zero disables failover
 * @param connectorTimeout the time allowed for a connector call to return or a send to complete
 * @param links the links defined by {@code broker_bridge.*} keys
 */
public record BridgeSettings(
        Path file,
        Path directory,
        Duration failoverTimeout,
        Duration connectorTimeout,
        List<LinkSpec> links) {
    public static final String PID = "io.patchbay.bridge";
    private static final String DEFAULT_FILE = "etc/bridges.json";

    /** The settings in {@code etc/io.patchbay.bridge.cfg}. */
    @ObjectClassDefinition(name = "Patchbay bridges")
    public @interface Config {
        @AttributeDefinition(
                description =
                        "JSON file that defines links and mappings. It is reloaded when it"
                                + " changes.")
        String file() default DEFAULT_FILE;

        @AttributeDefinition(
                description =
                        "Directory for queues and dead letters. A new directory is accessible"
                                + " only to the router's account. Requires a restart.")
        String data_dir() default "data/bridge";

        @AttributeDefinition(
                description =
                        "Time that a node must be unreachable before another node sends its"
                                + " queued events, in milliseconds. 0 disables failover and queue"
                                + " replication. Requires a restart.")
        int failover_timeout_ms() default 5_000;

        @AttributeDefinition(
                description =
                        "Time after which a connector call, or a send without a result, is"
                                + " abandoned and retried, in milliseconds. Applies when a link or its"
                                + " connector next changes.")
        int connector_timeout_ms() default 180_000;
    }

    private static final String PREFIX = "broker_bridge.";

    public static BridgeSettings of(Map<String, Object> properties, Path base) {
        ConfigReader settings = ComponentConfig.read(PID, Config.class, properties, PREFIX);
        return new BridgeSettings(
                base.resolve(settings.getPath("file").orElse(Path.of(DEFAULT_FILE))),
                base.resolve(settings.getPath("data.dir").orElse(Path.of("data/bridge"))),
                Duration.ofMillis(settings.getInt("failover.timeout.ms", 0, Integer.MAX_VALUE)),
                Duration.ofMillis(settings.getInt("connector.timeout.ms", 100, Integer.MAX_VALUE)),
                parseLinks(properties));
    }

    /** Throws a {@link ConfigException} if {@link #file} is absent and is not the default file. */
    public void requireFile(Path base) {
        if (!file.normalize().equals(base.resolve(DEFAULT_FILE).normalize())) {
            FileReloader.requireExists(file, "file");
        }
    }

    private static List<LinkSpec> parseLinks(Map<String, Object> properties) {
        // Topic names and Kafka property names may contain dots.
        Map<String, Object> tree = DottedKeys.toTree(properties, PREFIX, "topics", "properties");
        var links = ConfigReader.of(PID + ".cfg", tree);
        var specs = new ArrayList<LinkSpec>();
        for (String name : links.asMap().keySet()) {
            if (name.equals("config_file")) {
                LoggerFactory.getLogger(BridgeSettings.class)
                        .warn("{}.cfg: ignoring {}config_file; set 'file' instead", PID, PREFIX);
            } else if (links.getSection(name).getBoolean(DottedKeys.ENABLED, true)) {
                Map<String, Object> settings = links.getSection(name).asMap();
                settings.remove(DottedKeys.ENABLED);
                specs.add(new LinkSpec(name, name, settings, UnknownKeyPolicy.REJECT));
            }
        }
        return specs;
    }
}
