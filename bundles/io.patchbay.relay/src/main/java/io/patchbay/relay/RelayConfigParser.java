package io.patchbay.relay;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts the {@code bridge.*} keys, which follow {@code bondy.conf}, to relay specifications.
 * Each instance is a node in the tree of key segments.
 */
final class RelayConfigParser {
    private static final String PREFIX = "bridge.";

    /** The value of the key that ends at this node. */
    private String value = "";

    private final Map<String, RelayConfigParser> children = new TreeMap<>();

    private RelayConfigParser() {}

    static List<Map<String, Object>> parse(Map<String, Object> properties) {
        var root = new RelayConfigParser();
        properties.forEach(
                (key, value) -> {
                    if (key.startsWith(PREFIX)) {
                        root.put(key.substring(PREFIX.length()), value.toString().strip());
                    }
                });
        var relays = new ArrayList<Map<String, Object>>();
        root.children.forEach(
                (name, relayConfigParser) -> relays.add(relayConfigParser.toRelay(name)));
        return relays;
    }

    private void put(String key, String propertyValue) {
        int dot = key.indexOf('.');
        RelayConfigParser relayConfigParser =
                children.computeIfAbsent(
                        dot < 0 ? key : key.substring(0, dot), name -> new RelayConfigParser());
        if (dot < 0) {
            relayConfigParser.value = propertyValue;
        } else {
            relayConfigParser.put(key.substring(dot + 1), propertyValue);
        }
    }

    private Map<String, Object> toRelay(String name) {
        var relay = new LinkedHashMap<String, Object>();
        relay.put("name", name);
        relay.put("enabled", value.isEmpty() ? "off" : value);
        children.forEach(
                (key, relayConfigParser) -> {
                    switch (key) {
                        case "realm" ->
                                relay.put(
                                        "realms",
                                        relayConfigParser.children.values().stream()
                                                .map(RelayConfigParser::toRealm)
                                                .toList());
                        case "tls" -> relay.put("tls_opts", relayConfigParser.toMap());
                        case "reconnect", "ping", "outage" ->
                                relay.put(key, relayConfigParser.toMap());
                        default -> relay.put(key, relayConfigParser.value);
                    }
                });
        return relay;
    }

    /**
     * Converts this section to a map. {@code reconnect = on} is equivalent to {@code
     * reconnect.enabled = on}.
     */
    private Map<String, Object> toMap() {
        var object = new LinkedHashMap<String, Object>();
        if (!value.isEmpty()) {
            object.put("enabled", value);
        }
        children.forEach(
                (key, relayConfigParser) -> {
                    if (relayConfigParser.children.isEmpty()) {
                        object.put(key, relayConfigParser.value);
                    } else {
                        relayConfigParser.children.forEach(
                                (leafKey, leaf) -> object.put(key + "_" + leafKey, leaf.value));
                    }
                });
        return object;
    }

    private Map<String, Object> toRealm() {
        var realm = new LinkedHashMap<String, Object>();
        children.forEach(
                (key, relayConfigParser) -> {
                    switch (key) {
                        case "cryptosign" -> realm.put(key, relayConfigParser.toMap());
                        case "procedure", "topic" ->
                                realm.put(
                                        key + "s",
                                        relayConfigParser.children.values().stream()
                                                .map(RelayConfigParser::toRoute)
                                                .toList());
                        default -> realm.put(key, relayConfigParser.value);
                    }
                });
        return realm;
    }

    /** Parses {@code <uri> <match> <direction>}. */
    private Map<String, Object> toRoute() {
        String[] tokens = value.split("\\s+");
        var route = new LinkedHashMap<String, Object>();
        route.put("uri", tokens[0]);
        if (tokens.length > 1) {
            route.put("match", tokens[1]);
        }
        if (tokens.length > 2) {
            route.put("direction", tokens[2]);
        }
        return route;
    }
}
