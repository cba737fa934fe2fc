package io.patchbay.security.realm;

import io.patchbay.api.realm.JoinDecision;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.security.dynamic.DynamicAuthResult;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Resolves the roles of an authenticated client. Thread-safe.
 *
 * @param details {@code HELLO.Details}, in which the client may request a subset of its roles
 */
record RoleResolver(EffectiveRealmPolicy policy, Identity authenticated, Dict details) {
    private static final String DEFAULT_ROLE = "default";

    /** Resolves the roles of a user of the realm. */
    JoinDecision resolveUser(Account account, Authentication verified) {
        List<String> permitted = policy.roles(account, verified.roleLimit());
        Set<String> memberGroups = policy.expandGroups(permitted);
        List<String> requested = requestedRoles();
        for (String role : requested) {
            if (!memberGroups.contains(role)) {
                return noSuchRole(role);
            }
        }
        List<String> activeRoles = requested.isEmpty() ? permitted : requested;
        boolean isRestricted =
                !requested.isEmpty() || !permitted.containsAll(account.user().groups());
        return new JoinDecision.Admitted(
                new Identity(
                        account.username(),
                        activeRoles.size() == 1 ? activeRoles.get(0) : DEFAULT_ROLE,
                        authenticated.authmethod(),
                        Identity.REALM_USER,
                        extra(account, policy.expandGroups(activeRoles), activeRoles),
                        isRestricted ? activeRoles : List.of(),
                        verified));
    }

    /**
     * Resolves the roles of a client that is not a realm user, from those asserted by its
     * authentication method.
     */
    JoinDecision resolveExternal(Uri realm) {
        List<String> roles = authenticated.activeRoles();
        var requested = new ArrayList<String>();
        for (String role : requestedRoles()) {
            Optional<String> assigned =
                    roles.stream()
                            .filter(name -> PrincipalNames.normalize(name).equals(role))
                            .findFirst();
            if (assigned.isEmpty() && !mayOverrideAuthrole()) {
                return noSuchRole(role);
            }
            assigned.ifPresent(requested::add);
        }
        Authentication claimed = authenticated.authentication();
        var verified =
                claimed == null
                        ? new Authentication(realm, "", "", roles, Authentication.NO_EXPIRY)
                        : new Authentication(
                                realm, "", "", roles, claimed.expiresAt(), claimed.token());
        if (requested.isEmpty()) {
            return new JoinDecision.Admitted(authenticated.withAuthentication(verified));
        }
        String authrole = authenticated.authrole();
        return new JoinDecision.Admitted(
                new Identity(
                        authenticated.authid(),
                        requested.contains(authrole) ? authrole : requested.get(0),
                        authenticated.authmethod(),
                        authenticated.authprovider(),
                        authenticated.authextra(),
                        requested,
                        verified));
    }

    /** A dynamic authenticator sees the requested {@code authrole} and may assign another. */
    private boolean mayOverrideAuthrole() {
        return authenticated.authprovider().equals(DynamicAuthResult.PROVIDER)
                && details.strings("x_authroles").isEmpty();
    }

    private static JoinDecision noSuchRole(String role) {
        return new JoinDecision.Rejected(
                WampError.NO_SUCH_ROLE, "role '" + role + "' is not assigned to this client");
    }

    /** Returns the requested roles, or an empty list to activate all roles. */
    private List<String> requestedRoles() {
        List<String> authroles = details.strings("x_authroles");
        List<String> requested =
                authroles.isEmpty() ? List.of(details.string("authrole", "")) : authroles;
        return requested.stream()
                .map(PrincipalNames::normalize)
                .filter(role -> !meansAllRoles(role))
                .distinct()
                .toList();
    }

    private static boolean meansAllRoles(String role) {
        return role.isEmpty() || role.equals(PrincipalNames.ALL) || role.equals(DEFAULT_ROLE);
    }

    private Dict extra(Account account, Set<String> groups, List<String> activeRoles) {
        Map<String, Object> meta = meta(account, groups);
        Dict extra = authenticated.authextra().with("x_authroles", activeRoles);
        return meta.isEmpty() ? extra : extra.with("meta", meta);
    }

    /** Merges the user's and groups' metadata. Conflicting values are collected in a list. */
    private Map<String, Object> meta(Account account, Set<String> groups) {
        var merged = new LinkedHashMap<String, Object>(account.meta());
        for (String name : groups) {
            GroupRecord group = policy.group(name);
            if (group != null) {
                group.meta().forEach((key, value) -> merged.merge(key, value, RoleResolver::union));
            }
        }
        return merged;
    }

    private static Object union(Object first, Object second) {
        if (first.equals(second)) {
            return first;
        }
        var values = new ArrayList<Object>(asCollection(first));
        for (Object value : asCollection(second)) {
            if (!values.contains(value)) {
                values.add(value);
            }
        }
        return values;
    }

    private static Collection<?> asCollection(Object value) {
        return value instanceof Collection<?> collection ? collection : List.of(value);
    }
}
