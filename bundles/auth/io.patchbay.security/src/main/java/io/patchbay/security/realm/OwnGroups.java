package io.patchbay.security.realm;

import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.RoleNameFormat;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The groups for which {@code {group}} can stand: those that list the user as a member. Their
 * parents are excluded, because a client can choose a parent as its role, and shares it with the
 * members of other groups. Thread-safe.
 *
 * @param expansion returns the given groups and their transitive parents
 */
record OwnGroups(RoleSet roles, Function<List<String>, Set<String>> expansion) {
    static final OwnGroups NONE = new OwnGroups(RoleSet.ANONYMOUS, names -> Set.of());

    boolean isEmpty() {
        return roles.memberGroups().isEmpty();
    }

    /** Returns the first group whose URI component passes a test, or {@code null}. */
    @Nullable String find(Predicate<String> component) {
        return roles.memberGroups().stream()
                .filter(name -> component.test(Uri.toComponent(name)))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns a test for the grants in which the placeholder stands for one of these groups. A
     * grant must reach the user through that group, so that the viewer of one group and editor of
     * another cannot edit both. A denial applies to every group.
     */
    Predicate<CompiledGrant> grantsFor(String group) {
        if (!roles.activeGroups().contains(group)) {
            return CompiledGrant::denies;
        }
        Set<String> parents = expansion.apply(List.of(group));
        return grant -> {
            GrantRecord source = Objects.requireNonNull(grant.source());
            String prefix = RoleNameFormat.GROUP_PREFIX;
            return grant.denies()
                    || !source.role().startsWith(prefix)
                    || parents.contains(source.role().substring(prefix.length()));
        };
    }
}
