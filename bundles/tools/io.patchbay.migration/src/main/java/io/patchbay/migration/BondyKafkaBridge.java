package io.patchbay.migration;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.Json;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates Bondy's Kafka bridge. Each client in {@code bondy.conf} becomes a link, and each
 * subscription a mapping of the link that its {@code client_id} selects.
 */
final class BondyKafkaBridge {
    private static final String TOPIC_PREFIX = "broker_bridge.kafka.topics.";
    private static final Pattern CLIENT_KEY =
            Pattern.compile(
                    "broker_bridge\\.kafka\\.clients\\.([^.]+)\\.(endpoints|allow_topic_auto_creation)");

    /** Matches an item of an Erlang list such as {@code [{"127.0.0.1", 9092}]}. */
    private static final Pattern ENDPOINT =
            Pattern.compile("\\{\\s*\"([^\"]+)\"\\s*,\\s*(\\d+)\\s*}");

    private BondyKafkaBridge() {}

    /** Returns the contents of the bridge file, given those of Bondy's. */
    static String translate(BondyConf conf, String bondyFile) {
        ConfigReader bondy = Documents.parseJson("broker_bridge.config_file", bondyFile);
        List<Map<String, Object>> mappings =
                Documents.items(bondy, "subscriptions").stream()
                        .map(BondyKafkaBridge::mapping)
                        .toList();
        Map<String, Object> file = bondy.asMap();
        file.keySet().removeAll(List.of("kind", "version", "subscriptions"));
        file.put("links", links(conf));
        file.put("mappings", mappings);
        return Json.indented(file) + "\n";
    }

    private static List<Map<String, Object>> links(BondyConf conf) {
        var topics = new LinkedHashMap<String, Object>();
        var links = new LinkedHashMap<String, Map<String, Object>>();
        for (String key : conf.unreadKeys()) {
            Matcher client = CLIENT_KEY.matcher(key);
            if (key.startsWith(TOPIC_PREFIX)) {
                topics.put(key.substring(TOPIC_PREFIX.length()), conf.deferred(key));
            } else if (client.matches()) {
                Map<String, Object> link =
                        links.computeIfAbsent(client.group(1), id -> new LinkedHashMap<>());
                link.put("name", linkName("kafka", client.group(1)));
                link.put("connector", "kafka");
                boolean isEndpoints = client.group(2).equals("endpoints");
                link.put(
                        client.group(2),
                        isEndpoints ? endpoints(conf, key) : conf.isOn(key, false));
            }
        }
        links.values().forEach(link -> link.put("topics", topics));
        return new ArrayList<>(links.values());
    }

    /** Resolves variables now, because they may contain Erlang syntax. */
    private static List<String> endpoints(BondyConf conf, String key) {
        List<String> endpoints =
                ENDPOINT.matcher(conf.find(key).orElse(""))
                        .results()
                        .map(match -> match.group(1) + ":" + match.group(2))
                        .toList();
        if (endpoints.isEmpty()) {
            throw conf.invalid(key, "a list like [{\"127.0.0.1\", 9092}]");
        }
        return endpoints;
    }

    private static Map<String, Object> mapping(ConfigReader subscription) {
        ConfigReader action = subscription.getSection("action");
        ConfigReader options = action.getSection("options");
        Map<String, Object> mapping = subscription.asMap();
        if (options.has("client_id")) {
            Map<String, Object> otherOptions = options.asMap();
            otherOptions.remove("client_id");
            Map<String, Object> fields = action.asMap();
            fields.put("options", otherOptions);
            mapping.put("action", fields);
        }
        mapping.remove("bridge");
        String bridge = subscription.getString("bridge").replaceAll("^bondy_|_bridge$", "");
        mapping.put("link", linkName(bridge, options.getString("client_id", "default")));
        return mapping;
    }

    private static String linkName(String bridge, String client) {
        return client.equals("default") ? bridge : bridge + "-" + client;
    }
}
