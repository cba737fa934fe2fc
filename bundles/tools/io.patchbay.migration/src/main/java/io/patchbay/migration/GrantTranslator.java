package io.patchbay.migration;

import io.patchbay.json.JsonValues;
import io.patchbay.spi.realm.UriPatterns;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Translates the permissions of a Crossbar role into grants that allow a subset of the same URIs.
 *
 * <p>Crossbar applies only the rule with the longest URI that the requested URI starts with. If
 * that is an exact rule for a shorter URI, the request is denied. In Patchbay, any denying grant
 * wins. So an exception within an allowed prefix becomes a denying grant if nothing below it is
 * allowed. Otherwise the prefix is split, character by character, into prefixes that avoid the
 * exception.
 */
final class GrantTranslator {
    private static final String ALPHABET =
            "-.0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz";

    /** In a grant, these match every URI. */
    private static final Set<String> MATCH_ALL_ALIASES = Set.of("any", "*");

    private static final Map<String, List<String>> PERMISSIONS =
            Map.of(
                    "call", List.of("wamp.call"),
                    "register", List.of("wamp.register", "wamp.force_reregister"),
                    "publish", List.of("wamp.publish"),
                    "subscribe", List.of("wamp.subscribe"));

    private record Resource(String uri, String match) {
        Map<String, Object> toJson() {
            return JsonValues.object("uri", uri, "match", match);
        }
    }

    private record Grant(String effect, Collection<Resource> resources) {
        Map<String, Object> toJson(List<String> roles, List<String> permissions) {
            var json =
                    JsonValues.object("roles", roles, "effect", effect, "permissions", permissions);
            json.put("resources", resources.stream().map(Resource::toJson).toList());
            return json;
        }
    }

    private final Map<String, PermissionRule> rules = new TreeMap<>();
    private final List<PermissionRule> wildcards = new ArrayList<>();
    private final String action;
    private final ImportResult result;
    private final Set<Resource> allowed = new LinkedHashSet<>();
    private final Set<Resource> denied = new LinkedHashSet<>();

    private GrantTranslator(List<PermissionRule> permissions, String action, ImportResult result) {
        this.action = action;
        this.result = result;
        for (PermissionRule rule : permissions) {
            if (rule.isWildcard()) {
                wildcards.add(rule);
            } else {
                rules.put(rule.uri(), rule); // the last rule for a URI wins
            }
        }
    }

    /** Returns the grants for the given Patchbay roles, as objects of the realm file. */
    static List<Map<String, Object>> translate(
            List<PermissionRule> rules, List<String> roles, ImportResult result) {
        var permissions = new LinkedHashMap<Grant, List<String>>();
        for (String action : PermissionRule.ACTIONS) {
            for (Grant grant : new GrantTranslator(rules, action, result).grants()) {
                permissions
                        .computeIfAbsent(grant, key -> new ArrayList<>())
                        .addAll(PERMISSIONS.getOrDefault(action, List.of()));
            }
        }
        var grants = new ArrayList<Map<String, Object>>();
        permissions.forEach((grant, names) -> grants.add(grant.toJson(roles, names)));
        return grants;
    }

    /** Returns a grant that denies permissions on URI prefixes. */
    static Map<String, Object> denyPrefixes(
            List<String> roles, List<String> permissions, List<String> prefixes) {
        List<Resource> resources =
                prefixes.stream().map(uri -> new Resource(uri, "prefix")).toList();
        return new Grant("deny", resources).toJson(roles, permissions);
    }

    private List<Grant> grants() {
        for (PermissionRule rule : rules.values()) {
            if (!allows(rule)) {
                continue;
            }
            if (!isExpressible(rule.uri(), rule.isPrefix())) {
                result.report(
                        rule.location(),
                        "This rule matches no valid URI, or its URI would match everything in Patchbay. It was omitted; add a grant if one was intended.");
            } else if (rule.isPrefix()) {
                allowPrefix(rule);
            } else if (!isAllowedByPrefix(rule.uri())) {
                allowed.add(new Resource(rule.uri(), "exact"));
            }
        }
        wildcards.forEach(this::translateWildcard);
        return Stream.of(new Grant("allow", allowed), new Grant("deny", denied))
                .filter(grant -> !grant.resources.isEmpty())
                .toList();
    }

    private boolean allows(PermissionRule rule) {
        return rule.actions().contains(action);
    }

    private boolean isAllowedByPrefix(String uri) {
        return allowed.stream().anyMatch(it -> it.match.equals("prefix") && uri.startsWith(it.uri));
    }

    private void allowPrefix(PermissionRule prefix) {
        if (isAllowedByPrefix(prefix.uri())) {
            return;
        }
        var exceptions = new TreeSet<String>();
        var avoided = new TreeSet<String>();
        for (PermissionRule rule : rules.values()) {
            String uri = rule.uri();
            if (!uri.startsWith(prefix.uri())
                    || (rule.isPrefix() && allows(rule))
                    || exceptions.stream().anyMatch(uri::startsWith)) {
                continue;
            }
            exceptions.add(uri);
            if (MATCH_ALL_ALIASES.contains(uri)
                    || rules.values().stream()
                            .anyMatch(it -> allows(it) && it.uri().startsWith(uri))) {
                avoided.add(uri);
                result.report(
                        rule.location(),
                        "This rule is an exception within an allowed prefix and has allowed URIs itself (Crossbar denies URIs that merely start with an exact rule's URI). The enclosing prefix was split into many grants that cover letters, digits, '_', '-' and '.', and it cannot be subscribed to as a whole. To avoid that, make this a prefix rule or remove it, and import again.");
            } else if (isExpressible(uri, true)) {
                denied.add(new Resource(uri, "prefix"));
            }
        }
        allowAround(prefix.uri(), avoided);
    }

    /** Allows the URIs that start with the prefix but with none of the exceptions. */
    private void allowAround(String prefix, Collection<String> exceptions) {
        if (exceptions.contains(prefix)) {
            return;
        }
        List<String> below = exceptions.stream().filter(uri -> uri.startsWith(prefix)).toList();
        if (below.isEmpty() && !MATCH_ALL_ALIASES.contains(prefix)) {
            if (isExpressible(prefix, true)) {
                allowed.add(new Resource(prefix, "prefix"));
            }
            return;
        }
        if (isExpressible(prefix, false)) {
            allowed.add(new Resource(prefix, "exact"));
        }
        ALPHABET.chars().forEach(c -> allowAround(prefix + (char) c, below));
    }

    private void translateWildcard(PermissionRule rule) {
        if (allows(rule)) {
            result.report(
                    rule.location(),
                    "Crossbar's wildcards match only lower-case components, whereas Patchbay's match any, so what this rule allows was omitted. If that difference is harmless, add a grant with \"match\": \"wildcard\".");
        } else if (!allowed.isEmpty()) {
            denied.add(
                    new Resource(
                            rule.uri().replaceAll("<[^.]*>|[^.]*[\\s#][^.]*", ""), "wildcard"));
            result.report(
                    rule.location(),
                    "What this wildcard rule does not allow is now denied even where an exact rule allows it. Remove the denying grant if it is too strict.");
        }
    }

    private static boolean isExpressible(String uri, boolean isPrefix) {
        return !MATCH_ALL_ALIASES.contains(uri)
                && !uri.startsWith(".")
                && !uri.contains("..")
                && UriPatterns.findForeignWildcard(Uri.of(uri)).isEmpty()
                && uri.matches("[^\\s#]*")
                && (isPrefix || !(uri.isEmpty() || uri.endsWith(".")));
    }
}
