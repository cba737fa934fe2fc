package io.patchbay.core.session;

import io.patchbay.api.session.Identity;
import io.patchbay.wamp.format.LetterCase;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A client-supplied list of authids or authroles. Matching ignores the case of roles and of a
 * realm's own users. The authids of other providers are case-sensitive.
 *
 * @param names the names as supplied
 */
public record AuthNameList(Set<String> names, Set<String> lowerCaseNames) {
    public static final AuthNameList NONE = new AuthNameList(Set.of(), Set.of());

    public static AuthNameList of(Collection<String> names) {
        // Unlike Set.copyOf, a HashSet stays fast if the client chooses colliding names.
        return new AuthNameList(
                new HashSet<>(names),
                names.stream()
                        .map(LetterCase::lower)
                        .collect(Collectors.toCollection(HashSet::new)));
    }

    public boolean hasPrincipal(Identity identity) {
        return namesFor(identity).contains(identity.authid());
    }

    /** Returns whether the list contains any of the identity's roles, as reported in WELCOME. */
    public boolean hasRole(Identity identity) {
        return isRole(identity.authrole())
                || identity.activeRoles().stream().anyMatch(this::isRole);
    }

    private boolean isRole(String role) {
        return lowerCaseNames.contains(role) || names.contains(role);
    }

    private Set<String> namesFor(Identity identity) {
        return identity.authprovider().equals(Identity.REALM_USER) ? lowerCaseNames : names;
    }
}
