package io.patchbay.core.session;

import io.patchbay.api.session.Identity;

import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Names of principals or of roles, as a client has listed them. Those of a realm's own users and
 * groups are the same in lower and upper case; others know theirs better.
 *
 * @param names as they were given
 * @param folded in lower case
 */
public record NameList(Set<String> names, Set<String> folded) {
    public static final NameList NONE = new NameList(Set.of(), Set.of());

    public static NameList of(Collection<String> names) {
        return new NameList(
                Set.copyOf(names),
                names.stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    public boolean hasPrincipal(Identity identity) {
        return comparable(identity).contains(identity.authid());
    }

    /** Whether one of the roles is there that somebody acts in, as WELCOME has told them. */
    public boolean hasRole(Identity identity) {
        Set<String> listed = comparable(identity);
        return listed.contains(identity.authrole())
                || identity.activeRoles().stream().anyMatch(listed::contains);
    }

    private Set<String> comparable(Identity identity) {
        return identity.authprovider().equals(Identity.REALM_USER) ? folded : names;
    }
}
