package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.realm.DisclosurePolicy;
import io.patchbay.api.realm.Feature;
import io.patchbay.api.realm.HistoryRule;
import io.patchbay.api.realm.RealmRules;
import io.patchbay.api.realm.RetentionLimits;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The JSON codec for a realm's routing rules. */
final class RealmRulesCodec {
    private static final Map<String, Feature> FEATURES =
            Stream.of(Feature.values())
                    .collect(Collectors.toUnmodifiableMap(Feature::wireName, feature -> feature));

    private RealmRulesCodec() {}

    static RealmRules read(ConfigReader realm) {
        return new RealmRules(
                uriRule(realm.get("uri_rule")),
                features(realm.get("disabled_features", "features_off")),
                disclosure(realm.get("caller_disclosure")),
                disclosure(realm.get("publisher_disclosure")),
                realm.has("retention")
                        ? retention(realm.get("retention"))
                        : RetentionLimits.DEFAULT,
                history(realm.get("history")));
    }

    private static UriRule uriRule(ConfigReader reader) {
        return switch (reader.asString("loose")) {
            case "loose" -> UriRule.LOOSE;
            case "strict" -> UriRule.STRICT;
            default -> throw reader.invalid("\"loose\" or \"strict\"");
        };
    }

    private static Set<Feature> features(ConfigReader list) {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (ConfigReader item : list.optionalItems("an array of features")) {
            Feature feature = FEATURES.get(item.asString());
            if (feature == null) {
                throw item.invalid("a feature, one of " + new TreeSet<>(FEATURES.keySet()));
            }
            features.add(feature);
        }
        return features;
    }

    private static DisclosurePolicy disclosure(ConfigReader reader) {
        return switch (reader.asString("on_request")) {
            case "on_request" -> DisclosurePolicy.ON_REQUEST;
            case "always" -> DisclosurePolicy.ALWAYS;
            case "never" -> DisclosurePolicy.NEVER;
            default -> throw reader.invalid("\"on_request\", \"always\" or \"never\"");
        };
    }

    private static RetentionLimits retention(ConfigReader reader) {
        RetentionLimits defaults = RetentionLimits.DEFAULT;
        return new RetentionLimits(
                reader.get("events_max").asInt(defaults.events()),
                (int) reader.getSize("bytes_max", defaults.bytes(), 0, Integer.MAX_VALUE),
                (int)
                        reader.getSize(
                                "event_bytes_max", defaults.eventBytes(), 0, Integer.MAX_VALUE));
    }

    private static List<HistoryRule> history(ConfigReader list) {
        var rules = new ArrayList<HistoryRule>();
        for (ConfigReader item : list.optionalItems("an array of rules")) {
            rules.add(historyRule(item));
        }
        return rules;
    }

    private static HistoryRule historyRule(ConfigReader rule) {
        MatchPolicy match = match(rule.get("match"));
        Uri uri = Uri.of(rule.get("uri").asString());
        if (match == MatchPolicy.EXACT
                ? !uri.isValid(UriRule.LOOSE)
                : !uri.isValidPattern(UriRule.LOOSE)) {
            throw rule.get("uri").invalid("a topic URI or pattern that is valid for 'match'");
        }
        return new HistoryRule(
                match,
                uri,
                rule.get("events_max").asInt(HistoryRule.DEFAULT_EVENTS),
                (int) rule.getSize("bytes_max", HistoryRule.DEFAULT_BYTES, 0, Integer.MAX_VALUE),
                Duration.ofSeconds(rule.getInt("age_max_s", 0, 0, Integer.MAX_VALUE)),
                rule.get("is_durable").asBoolean(false));
    }

    private static MatchPolicy match(ConfigReader reader) {
        return switch (reader.asString("exact")) {
            case "exact" -> MatchPolicy.EXACT;
            case "prefix" -> MatchPolicy.PREFIX;
            case "wildcard" -> MatchPolicy.WILDCARD;
            default -> throw reader.invalid("\"exact\", \"prefix\" or \"wildcard\"");
        };
    }

    static void write(RealmRules rules, Map<String, Object> json) {
        RetentionLimits retention = rules.retention();
        json.put("uri_rule", lowerCase(rules.uriRule()));
        json.put(
                "disabled_features",
                rules.disabledFeatures().stream().map(Feature::wireName).sorted().toList());
        json.put("caller_disclosure", lowerCase(rules.callerDisclosure()));
        json.put("publisher_disclosure", lowerCase(rules.publisherDisclosure()));
        json.put(
                "retention",
                Map.of(
                        "events_max", retention.events(),
                        "bytes_max", retention.bytes(),
                        "event_bytes_max", retention.eventBytes()));
        json.put("history", rules.history().stream().map(RealmRulesCodec::toJson).toList());
    }

    private static Map<String, Object> toJson(HistoryRule rule) {
        return Map.of(
                "match", rule.match().wireName(),
                "uri", rule.uri().toString(),
                "events_max", rule.events(),
                "bytes_max", rule.bytes(),
                "age_max_s", rule.age().toSeconds(),
                "is_durable", rule.isDurable());
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
