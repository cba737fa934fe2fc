package io.patchbay.relay;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.spec.DottedKeys;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Converts the {@code relay.*} keys to relay specifications. */
final class RelayConfigParser {
    private static final List<String> ROUTE_FIELDS = List.of("uri", "match", "direction");

    private RelayConfigParser() {}

    /** Returns the specifications by name, given the keys without their prefix. */
    static Map<String, Object> parse(Map<String, ?> properties) {
        Map<String, Object> relays = DottedKeys.toTree(properties, "");
        relays.replaceAll(RelayConfigParser::toRelay);
        return relays;
    }

    private static Map<String, Object> toRelay(String name, Object tree) {
        Object section = tree instanceof Map ? tree : Map.of(DottedKeys.ENABLED, tree);
        var source = ConfigReader.of(RelayComponent.FILE + ", relay " + name, section);
        Map<String, Object> relay = source.asMap();
        relay.put("name", name);
        relay.putIfAbsent(DottedKeys.ENABLED, "off");
        for (String key : List.of("reconnect", "ping", "outage", "tls")) {
            if (relay.remove(key) != null) {
                put(relay, key.equals("tls") ? "tls_opts" : key, flatten(source.get(key)), source);
            }
        }
        toList(source, relay, "realm", RelayConfigParser::toRealm);
        return relay;
    }

    /** Joins nested keys, so that {@code backoff.min} becomes {@code backoff_min}. */
    private static Map<String, Object> flatten(ConfigReader section) {
        if (section.value() instanceof String value) {
            return Map.of(DottedKeys.ENABLED, value);
        }
        var flat = new LinkedHashMap<String, Object>();
        for (Map.Entry<String, Object> entry : section.asMap().entrySet()) {
            String key = entry.getKey();
            if (entry.getValue() instanceof Map<?, ?> nested) {
                nested.forEach((leaf, item) -> put(flat, key + "_" + leaf, item, section));
            } else {
                put(flat, key, entry.getValue(), section);
            }
        }
        return flat;
    }

    /** Replaces the named entries under a singular key by a list under the plural key. */
    private static void toList(
            ConfigReader source,
            Map<String, Object> target,
            String key,
            Function<ConfigReader, Object> converter) {
        if (target.remove(key) != null) {
            ConfigReader entries = source.getSection(key);
            Stream<ConfigReader> items = entries.asMap().keySet().stream().map(entries::get);
            put(target, key + "s", items.map(converter).toList(), source);
        }
    }

    private static void put(
            Map<String, Object> target, String key, Object value, ConfigReader source) {
        if (target.put(key, value) != null) {
            throw source.get(key).error("is set twice, in dotted and in underscore or plural form");
        }
    }

    private static Object toRealm(ConfigReader source) {
        Map<String, Object> realm = source.asMap();
        realm.computeIfPresent("cryptosign", (key, ignored) -> flatten(source.get(key)));
        toList(source, realm, "procedure", RelayConfigParser::toRoute);
        toList(source, realm, "topic", RelayConfigParser::toRoute);
        return realm;
    }

    private static Object toRoute(ConfigReader source) {
        String[] tokens = source.asString().split("\\s+", -1);
        if (tokens.length > ROUTE_FIELDS.size()) {
            throw source.invalid("<uri> [<match> [<direction>]]");
        }
        var route = new LinkedHashMap<String, Object>();
        for (int i = 0; i < tokens.length; i++) {
            route.put(ROUTE_FIELDS.get(i), tokens[i]);
        }
        return route;
    }
}
