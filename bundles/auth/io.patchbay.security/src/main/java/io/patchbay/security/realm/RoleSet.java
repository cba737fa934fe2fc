package io.patchbay.security.realm;

import io.patchbay.security.record.PrincipalNames;

import java.util.Collection;
import java.util.List;

/**
 * The roles of a session. Allow grants apply only from active groups, while deny grants apply from
 * all groups of the user. Immutable.
 *
 * @param base {@code all} or {@code anonymous}
 * @param user the username if a grant names the user, otherwise empty
 * @param activeGroups the active groups, sorted
 * @param memberGroups the groups of the user, sorted
 */
record RoleSet(String base, String user, List<String> activeGroups, List<String> memberGroups) {
    static final RoleSet ANONYMOUS =
            new RoleSet(PrincipalNames.ANONYMOUS, "", List.of(), List.of());

    static RoleSet of(
            String user, Collection<String> activeGroups, Collection<String> memberGroups) {
        return new RoleSet(
                PrincipalNames.ALL,
                user,
                activeGroups.stream().sorted().distinct().toList(),
                memberGroups.stream().sorted().distinct().toList());
    }

    /** Returns the relative memory of this set and its compiled permissions. */
    int weight() {
        return 100 + activeGroups.size() + memberGroups.size();
    }
}
