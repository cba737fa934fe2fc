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
 * The groups for which {@code {group}} can stand. Thread-safe.
 *
 * @param listed the groups for which it stands in a denial
 * @param active the active {@linkplain SessionRoles#own own groups}, for which it also stands in
 *     other grants
 * @param expansion returns the given groups and their transitive parents
 */
record OwnGroups(
        List<String> listed, List<String> active, Function<List<String>, Set<String>> expansion) {
    static final OwnGroups NONE = new OwnGroups(List.of(), List.of(), groups -> Set.of());

    boolean isEmpty() {
        return listed.isEmpty();
    }

    /** Returns the first group whose URI component passes a test, or {@code null}. */
    @Nullable String find(Predicate<String> component) {
        return listed.stream()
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
        if (!active.contains(group)) {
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
