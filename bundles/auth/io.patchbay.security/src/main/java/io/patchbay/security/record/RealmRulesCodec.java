package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.spi.realm.Conventions;
import io.patchbay.spi.realm.DisclosurePolicy;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.spi.realm.RealmRules;
import io.patchbay.spi.realm.RetentionLimits;
import io.patchbay.spi.realm.UriPatterns;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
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
                EnumNames.read(realm.get("uri_rule"), UriRule.LOOSE),
                features(realm.get("disabled_features")),
                EnumNames.read(realm.get("caller_disclosure"), DisclosurePolicy.ON_REQUEST),
                EnumNames.read(realm.get("publisher_disclosure"), DisclosurePolicy.ON_REQUEST),
                realm.has("retention")
                        ? retention(realm.get("retention"))
                        : RetentionLimits.DEFAULT,
                realm.get("history").optionalItems("an array of rules").stream()
                        .map(RealmRulesCodec::historyRule)
                        .toList(),
                RealmQuotasCodec.read(realm),
                EnumNames.read(realm.get("conventions"), Conventions.SPECIFICATION));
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

    private static RetentionLimits retention(ConfigReader reader) {
        RetentionLimits defaults = RetentionLimits.DEFAULT;
        return new RetentionLimits(
                reader.get("events_max").asInt(defaults.events()),
                size(reader, "bytes_max", defaults.bytes()),
                size(reader, "event_bytes_max", defaults.eventBytes()));
    }

    private static HistoryRule historyRule(ConfigReader rule) {
        Uri uri = Uri.of(rule.get("uri").asString());
        MatchPolicy match = EnumNames.read(rule.get("match"), MatchPolicy.infer(uri));
        Optional<String> expected = UriPatterns.findMistake(uri, match);
        if (expected.isPresent()) {
            throw rule.invalid("uri", expected.get());
        }
        return new HistoryRule(
                match,
                uri,
                rule.get("events_max").asInt(HistoryRule.defaultEvents(match)),
                rule.getSize("bytes_max", HistoryRule.DEFAULT_BYTES, 0, 1L << 53),
                Duration.ofSeconds(rule.getInt("age_max_s", 0, 0, Integer.MAX_VALUE)),
                rule.get("is_durable").asBoolean(false));
    }

    static void write(RealmRules rules, Map<String, Object> json) {
        RetentionLimits retention = rules.retention();
        json.put("uri_rule", EnumNames.of(rules.uriRule()));
        json.put(
                "disabled_features",
                rules.disabledFeatures().stream().map(Feature::wireName).sorted().toList());
        json.put("caller_disclosure", EnumNames.of(rules.callerDisclosure()));
        json.put("publisher_disclosure", EnumNames.of(rules.publisherDisclosure()));
        json.put(
                "retention",
                Map.of(
                        "events_max", retention.events(),
                        "bytes_max", retention.bytes(),
                        "event_bytes_max", retention.eventBytes()));
        json.put("history", rules.history().stream().map(RealmRulesCodec::toJson).toList());
        RealmQuotasCodec.write(rules.quotas(), json);
        if (rules.conventions() != Conventions.SPECIFICATION) {
            json.put("conventions", EnumNames.of(rules.conventions()));
        }
    }

    private static Map<String, Object> toJson(HistoryRule rule) {
        var json = new LinkedHashMap<String, Object>();
        json.put("match", rule.match().wireName());
        json.put("uri", rule.uri().toString());
        if (rule.hasEventLimit() || rule.match() == MatchPolicy.EXACT) {
            json.put("events_max", rule.events());
        }
        json.put("bytes_max", rule.bytes());
        json.put("age_max_s", rule.age().toSeconds());
        json.put("is_durable", rule.isDurable());
        return json;
    }

    private static int size(ConfigReader object, String key, int defaultBytes) {
        return (int) object.getSize(key, defaultBytes, 0, Integer.MAX_VALUE);
    }
}
