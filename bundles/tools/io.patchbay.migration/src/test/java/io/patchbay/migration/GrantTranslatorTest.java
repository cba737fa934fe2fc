package io.patchbay.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.config.ConfigReader;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

class GrantTranslatorTest {
    private static final List<String> URIS =
            List.of(
                    "a",
                    "an",
                    "any",
                    "any.a",
                    "anyb",
                    "a.b",
                    "a.b.c",
                    "a.b.cd",
                    "a.bc",
                    "a.B",
                    "a.c.c",
                    "b",
                    "b.a",
                    "a.b\u00e9");
    private static final List<String> RULE_URIS =
            List.of("", "a", "an", "any", "*", "a.", "a.b", "a.b.", "a.b.c", "b.");

    @Test
    void allowsTheSameAsciiUrisAsCrossbarAndNeverMore() {
        var random = new Random(1);
        for (int run = 0; run < 1000; run++) {
            var rules = new ArrayList<PermissionRule>();
            for (int i = random.nextInt(6); i >= 0; i--) {
                rules.add(
                        rule(
                                RULE_URIS.get(random.nextInt(RULE_URIS.size())),
                                random.nextBoolean(),
                                random.nextBoolean()));
            }
            var grants = translate(rules);
            for (String uri : URIS) {
                boolean isExact = !uri.startsWith("any") && !uri.endsWith("\u00e9");
                if (isExact || patchbayAllows(grants, uri)) {
                    assertThat(patchbayAllows(grants, uri))
                            .as("%s with %s", uri, rules)
                            .isEqualTo(crossbarAllows(rules, uri));
                }
            }
        }
    }

    @Test
    void appliesWildcardRulesOnlyToDeny() {
        assertThat(translate(List.of(rule("a..c", false, true)))).isEmpty();

        var grants = translate(List.of(rule("a.", true, true), rule("a..c", false, false)));

        assertThat(patchbayAllows(grants, "a.b")).isTrue();
        assertThat(patchbayAllows(grants, "a.b.c")).isFalse();
    }

    private static PermissionRule rule(String uri, boolean isPrefix, boolean allows) {
        return new PermissionRule("", uri, isPrefix, allows ? Set.of("call") : Set.of(), Set.of());
    }

    private static List<Map<String, Object>> translate(List<PermissionRule> rules) {
        return GrantTranslator.translate(rules, List.of("role"), new ImportResult());
    }

    private static boolean crossbarAllows(List<PermissionRule> rules, String uri) {
        return rules.stream()
                .filter(rule -> uri.startsWith(rule.uri()))
                .reduce(
                        (first, second) ->
                                first.uri().length() > second.uri().length() ? first : second)
                .filter(
                        rule ->
                                (rule.isPrefix() || rule.uri().equals(uri))
                                        && !rule.actions().isEmpty())
                .isPresent();
    }

    private static boolean patchbayAllows(List<Map<String, Object>> grants, String uri) {
        return grants.stream()
                .map(ConfigReader::of)
                .filter(
                        grant ->
                                ((List<?>) grant.value("resources"))
                                        .stream().anyMatch(it -> matches((Map<?, ?>) it, uri)))
                .map(grant -> grant.getString("effect"))
                .toList()
                .equals(List.of("allow"));
    }

    private static boolean matches(Map<?, ?> resource, String uri) {
        String pattern = (String) resource.get("uri");
        return Set.of("", "any", "*").contains(pattern)
                || switch ((String) resource.get("match")) {
                    case "prefix" -> uri.startsWith(pattern);
                    case "wildcard" -> uri.matches(pattern.replace("..", ".[^.]+."));
                    default -> uri.equals(pattern);
                };
    }
}
