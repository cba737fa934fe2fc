package io.patchbay.bridge.config;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.spec.LinkSpec;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings in {@code etc/io.patchbay.bridge.cfg}. The {@code broker_bridge.*} keys follow
 * {@code bondy.conf}: the keys under {@code broker_bridge.kafka} configure a link named {@code
 * kafka}.
 *
 * @param file the file that defines links and mappings
 * @param directory the queue directory
 * @param failoverTimeout how long a node must be unreachable before another node sends its queued
 *     events; zero disables failover
 * @param links the links defined by {@code broker_bridge.*} keys
 */
public record BridgeSettings(
        Path file, Path directory, Duration failoverTimeout, List<LinkSpec> links) {
    public static final String PID = "io.patchbay.bridge";

    /** The settings in {@code etc/io.patchbay.bridge.cfg}. */
    @ObjectClassDefinition(name = "Patchbay bridges")
    public @interface Config {
        @AttributeDefinition(
                description =
                        "JSON file that defines links and mappings, relative to the base directory")
        String file() default "etc/bridges.json";

        @AttributeDefinition(
                description = "Directory for the queues, relative to the base directory")
        String data_dir() default "data/bridge";

        @AttributeDefinition(
                description =
                        "Milliseconds that a node must be unreachable before another"
                                + " node sends its queued events; 0 disables failover and queue"
                                + " replication")
        int failover_timeout_ms() default 5_000;
    }

    private static final String PREFIX = "broker_bridge.";

    /** Keys under this section are not split further, because topic names may contain dots. */
    private static final String TOPICS = "topics";

    public static BridgeSettings of(Map<String, Object> properties, Path base) {
        ConfigReader settings = ComponentConfig.read(PID, Config.class, properties);
        return new BridgeSettings(
                base.resolve(settings.getPath("file").orElse(Path.of("etc/bridges.json"))),
                base.resolve(settings.getPath("data.dir").orElse(Path.of("data/bridge"))),
                Duration.ofMillis(settings.getInt("failover.timeout.ms", 0, Integer.MAX_VALUE)),
                parseLinks(properties));
    }

    private static List<LinkSpec> parseLinks(Map<String, Object> properties) {
        var links = new TreeMap<String, Map<String, Object>>();
        properties.forEach(
                (key, value) -> {
                    String[] parts = key.split("\\.", 3);
                    if (key.startsWith(PREFIX) && parts.length == 3) {
                        putNested(
                                links.computeIfAbsent(parts[1], name -> new LinkedHashMap<>()),
                                parts[2],
                                value.toString().strip());
                    }
                });
        var specs = new ArrayList<LinkSpec>();
        links.forEach(
                (name, values) -> {
                    Object enabled = values.remove("enabled");
                    if (enabled == null || List.of("on", "true").contains(enabled)) {
                        specs.add(new LinkSpec(name, name, values));
                    }
                });
        return specs;
    }

    @SuppressWarnings("unchecked") // all nested maps are created by this method
    private static void putNested(Map<String, Object> target, String key, String value) {
        int dot = key.indexOf('.');
        if (dot < 0) {
            target.put(key, value);
            return;
        }
        String first = key.substring(0, dot);
        String rest = key.substring(dot + 1);
        Object nested = target.computeIfAbsent(first, name -> new LinkedHashMap<String, Object>());
        if (!(nested instanceof Map<?, ?> map)) {
            target.put(key, value);
        } else if (first.equals(TOPICS)) {
            ((Map<String, Object>) map).put(rest, value);
        } else {
            putNested((Map<String, Object>) map, rest, value);
        }
    }
}
