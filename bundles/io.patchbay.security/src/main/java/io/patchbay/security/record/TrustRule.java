package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A rule that assigns a trust level to calls and publications on a URI pattern. The first matching
 * rule applies. Specification: Advanced Profile, "Call Trust Levels" and "Publication Trust
 * Levels".
 *
 * @param roles the roles of callers and publishers, in {@link RoleNameFormat} format; empty for all
 * @param level the trust level; 0 is the lowest
 */
public record TrustRule(Set<String> roles, Uri uri, MatchPolicy match, int level) {
    public static final String FIELD = "trust_levels";

    private static final int MAX_RULES = 100;
    private static final Set<String> RULE_FIELDS = Set.of("roles", "uri", "match", "level");

    public TrustRule {
        roles = Collections.unmodifiableSet(new TreeSet<>(roles));
    }

    static List<TrustRule> read(ConfigReader list) {
        var rules = new ArrayList<TrustRule>();
        for (ConfigReader rule : list.optionalItems("an array of {roles, uri, match, level}")) {
            if (rules.size() == MAX_RULES) {
                throw rule.invalid("at most " + MAX_RULES + " rules");
            }
            rule.rejectUnknownKeys(RULE_FIELDS);
            rules.add(readRule(rule));
        }
        return List.copyOf(rules);
    }

    private static TrustRule readRule(ConfigReader rule) {
        var roles = new TreeSet<String>();
        if (rule.has("roles")) {
            for (ConfigReader name : rule.get("roles").oneOrMore()) {
                roles.add(role(name));
            }
        }
        if (!rule.has("level")) {
            throw rule.get("level").invalid("a non-negative integer");
        }
        Uri uri = GrantRecord.uri(rule.get("uri"));
        MatchPolicy match = GrantRecord.match(rule.get("match"), uri);
        return new TrustRule(roles, uri, match, rule.get("level").asInt(0));
    }

    /** Parses a role. An unqualified name denotes a group. */
    private static String role(ConfigReader name) {
        String text = PrincipalNames.normalize(name.asString());
        return switch (text) {
            case PrincipalNames.ALL, PrincipalNames.ANONYMOUS -> text;
            case "", RoleNameFormat.USER_PREFIX, RoleNameFormat.GROUP_PREFIX ->
                    throw name.invalid("\"all\", \"anonymous\", a group, or \"user/\" and a name");
            default -> RoleNameFormat.isQualified(text) ? text : RoleNameFormat.group(text);
        };
    }

    Map<String, Object> toJson() {
        var json = new LinkedHashMap<String, Object>();
        json.put("uri", uri.toString());
        json.put("match", match.wireName());
        if (!roles.isEmpty()) {
            json.put("roles", roles.stream().sorted().toList());
        }
        json.put("level", level);
        return json;
    }
}
