package io.patchbay.security.realm;

import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.spi.token.TokenAccount;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The roles of a session, which follow the same rules for every kind of identity. Immutable.
 *
 * <p>A credential or the client's choice narrows only the active groups. Denials and authorizers
 * follow the listed groups, so narrowing never adds a right.
 *
 * @param listed the groups that the user's record, an issuer or an authenticator names
 * @param own the listed groups that are not ancestors of another listed one. An ancestor is shared
 *     with the members of its other subgroups, so it must not identify a session.
 * @param active the groups whose grants the session has, including inherited grants
 */
record SessionRoles(List<String> listed, Set<String> own, List<String> active) {
    /** The {@code authrole} of a session that does not have exactly one own group. */
    static final String DEFAULT_ROLE = "default";

    static final SessionRoles NONE = new SessionRoles(List.of(), Set.of(), List.of());

    /** Returns the roles of a client with the given groups, all of which are active. */
    static SessionRoles of(EffectiveRealmPolicy policy, List<String> groups) {
        List<String> listed = groups.stream().map(PrincipalNames::normalize).distinct().toList();
        return new SessionRoles(listed, policy.ownGroups(listed), listed);
    }

    /** Returns the current roles of an admitted user of the realm. */
    static SessionRoles ofUser(EffectiveRealmPolicy policy, Identity identity, Account account) {
        return of(policy, account.user().groups())
                .limit(policy, roleLimit(identity))
                .limit(policy, identity.roles().isEmpty() ? null : identity.roles());
    }

    /** Returns the current roles of another admitted client. Its role limit lists its groups. */
    static SessionRoles ofExternal(EffectiveRealmPolicy policy, Identity identity) {
        List<String> listed = roleLimit(identity);
        List<String> active = PrincipalNames.normalize(identity.activeRoles());
        return of(policy, listed == null ? active : listed).withActive(active);
    }

    private static @Nullable List<String> roleLimit(Identity identity) {
        Authentication verified = identity.authentication();
        return verified == null ? null : verified.roleLimit();
    }

    /** Activates only the groups in {@code limit} that the session still has; null keeps all. */
    SessionRoles limit(EffectiveRealmPolicy policy, @Nullable List<String> limit) {
        return limit == null
                ? this
                : withActive(limit.stream().filter(policy.expandGroups(active)::contains).toList());
    }

    SessionRoles withActive(List<String> groups) {
        return new SessionRoles(listed, own, groups);
    }

    /** Returns the groups among which the client can choose. */
    Set<String> selectable() {
        var groups = new HashSet<>(active);
        groups.retainAll(own);
        return groups;
    }

    String authrole() {
        var candidates = new ArrayList<>(selectable());
        if (active.size() > 1) {
            // The OAuth 2 groups say how a user may log in, which must not change what callees see.
            candidates.removeAll(List.of(TokenAccount.OWNERS_GROUP, TokenAccount.CLIENTS_GROUP));
        }
        return candidates.size() == 1 ? candidates.getFirst() : DEFAULT_ROLE;
    }
}
