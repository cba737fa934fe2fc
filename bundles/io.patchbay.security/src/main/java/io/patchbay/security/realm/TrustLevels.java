package io.patchbay.security.realm;

import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.security.record.RoleNameFormat;
import io.patchbay.security.record.TrustRule;
import io.patchbay.wamp.Uri;

import java.util.Collection;
import java.util.List;
import java.util.Set;

/** The trust rules of a realm that apply to one role set. Thread-safe. */
record TrustLevels(int defaultLevel, List<TrustRule> rules) {
    /** The instance for realms without trust rules. */
    static final TrustLevels NONE = new TrustLevels(SessionPermissions.NO_TRUST_LEVEL, List.of());

    /**
     * @param rules all trust rules of the realm
     * @param roles the session's roles
     * @param groups the active groups, including their transitive parents
     */
    static TrustLevels of(List<TrustRule> rules, RoleSet roles, Collection<String> groups) {
        return rules.isEmpty()
                ? NONE
                : new TrustLevels(
                        0, rules.stream().filter(rule -> appliesTo(rule, roles, groups)).toList());
    }

    private static boolean appliesTo(TrustRule rule, RoleSet roles, Collection<String> groups) {
        Set<String> ruleRoles = rule.roles();
        return ruleRoles.isEmpty()
                || ruleRoles.contains(roles.base())
                || ruleRoles.contains(RoleNameFormat.user(roles.user()))
                || groups.stream()
                        .anyMatch(group -> ruleRoles.contains(RoleNameFormat.group(group)));
    }

    int levelFor(Uri uri) {
        for (TrustRule rule : rules) {
            if (rule.match().matches(rule.uri(), uri)) {
                return rule.level();
            }
        }
        return defaultLevel;
    }
}
