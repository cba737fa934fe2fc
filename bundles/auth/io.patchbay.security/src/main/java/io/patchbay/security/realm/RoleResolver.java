package io.patchbay.security.realm;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.json.Json;
import io.patchbay.security.dynamic.DynamicAuthResult;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RecordLimits;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Resolves the roles of an authenticated client. Thread-safe.
 *
 * @param details {@code HELLO.Details}, in which the client may request a subset of its roles
 */
record RoleResolver(EffectiveRealmPolicy policy, Identity authenticated, Dict details) {
    /**
     * Drops the roles that an issuer asserted but that name no group of the realm, because a
     * directory lists hundreds of groups that concern other applications. Returns empty if none
     * remains. Other identities are returned unchanged.
     */
    static Optional<Identity> withoutForeignGroups(EffectiveRealmPolicy policy, Identity identity) {
        boolean hasRolesOfIssuer =
                ExternalIds.isExternal(identity.authid())
                        && !identity.authrole().isEmpty()
                        && !identity.authprovider().equals(Identity.REALM_USER)
                        && !identity.authprovider().equals(DynamicAuthResult.PROVIDER);
        if (!hasRolesOfIssuer) {
            return Optional.of(identity);
        }
        List<String> groups =
                PrincipalNames.normalize(identity.activeRoles()).stream()
                        .filter(role -> policy.group(role) != null)
                        .toList();
        if (groups.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                Identity.ofExternal(
                                identity.authid(),
                                groups,
                                identity.authmethod(),
                                identity.authprovider())
                        .withExtra(identity.authextra())
                        .withAuthentication(identity.authentication()));
    }

    /** Resolves the roles of a user of the realm. */
    JoinDecision resolveUser(Account account, Authentication verified) {
        SessionRoles permitted =
                SessionRoles.of(policy, account.user().groups())
                        .limit(policy, verified.roleLimit());
        return choose(permitted, roles -> admitUser(account, verified, roles));
    }

    /**
     * Admits the client with the roles that it has requested, or with all if it has requested none.
     */
    private JoinDecision choose(
            SessionRoles permitted, Function<SessionRoles, JoinDecision> admission) {
        List<String> requested = requestedRoles();
        Set<String> selectable = permitted.selectable();
        for (String role : requested) {
            if (!selectable.contains(role)) {
                return mayOverrideAuthrole()
                        ? admission.apply(permitted)
                        : noSuchRole(role, permitted);
            }
        }
        return admission.apply(requested.isEmpty() ? permitted : permitted.withActive(requested));
    }

    private JoinDecision admitUser(Account account, Authentication verified, SessionRoles roles) {
        List<String> activeRoles = roles.active();
        boolean isRestricted =
                !requestedRoles().isEmpty() || !activeRoles.containsAll(roles.listed());
        List<Map<String, Object>> metas = metas(account, policy.expandGroups(activeRoles));
        if (!RecordLimits.SESSION_META.allows(metas)) {
            return new JoinDecision.Rejected(
                    WampError.NOT_AUTHORIZED,
                    "the meta of the user and its groups is too large, expected "
                            + RecordLimits.SESSION_META);
        }
        return new JoinDecision.Admitted(
                new Identity(
                        account.username(),
                        roles.authrole(),
                        authenticated.authmethod(),
                        Identity.REALM_USER,
                        extra(merge(metas), activeRoles),
                        isRestricted ? activeRoles : List.of(),
                        verified));
    }

    /**
     * Returns the identity of an admitted user with other active roles, and their meta if it fits.
     */
    Identity withRoles(Account account, SessionRoles roles) {
        List<String> activeRoles = roles.active();
        if (!authenticated.authextra().has("x_authroles") || hasRoles(roles)) {
            return authenticated;
        }
        List<Map<String, Object>> metas = metas(account, policy.expandGroups(activeRoles));
        return new Identity(
                authenticated.authid(),
                roles.authrole(),
                authenticated.authmethod(),
                authenticated.authprovider(),
                extra(
                        RecordLimits.SESSION_META.allows(metas) ? merge(metas) : Map.of(),
                        activeRoles),
                authenticated.roles(),
                authenticated.authentication());
    }

    /** Returns the identity of a client that is not a realm user with other roles. */
    Identity withRoles(SessionRoles roles) {
        if (hasRoles(roles)) {
            return authenticated;
        }
        String authrole = roles.authrole();
        return new Identity(
                authenticated.authid(),
                authrole,
                authenticated.authmethod(),
                authenticated.authprovider(),
                authenticated.authextra(),
                roles.active().equals(List.of(authrole)) ? List.of() : roles.active(),
                authenticated.authentication());
    }

    private boolean hasRoles(SessionRoles roles) {
        return authenticated.activeRoles().equals(roles.active())
                && authenticated.authrole().equals(roles.authrole());
    }

    /**
     * Resolves the roles of a client that is not a realm user, from those asserted by its
     * authentication method.
     */
    JoinDecision resolveExternal(Uri realm) {
        SessionRoles asserted = SessionRoles.of(policy, authenticated.activeRoles());
        // An anonymous client has no groups, so choosing that role would escape their denials.
        if (asserted.listed().size() > 1 && asserted.listed().contains(PrincipalNames.ANONYMOUS)) {
            return new JoinDecision.Rejected(
                    WampError.NO_SUCH_ROLE, "role 'anonymous' cannot be combined with other roles");
        }
        List<String> roles = asserted.listed();
        Authentication claimed = authenticated.authentication();
        var verified =
                claimed == null
                        ? new Authentication(realm, "", "", roles, Authentication.NO_EXPIRY)
                        : new Authentication(
                                        realm, "", "", roles, claimed.expiresAt(), claimed.token())
                                .withClient(claimed.client());
        return choose(
                asserted,
                chosen ->
                        new JoinDecision.Admitted(withRoles(chosen).withAuthentication(verified)));
    }

    /** A dynamic authenticator sees the requested {@code authrole} and may assign another. */
    private boolean mayOverrideAuthrole() {
        return authenticated.authprovider().equals(DynamicAuthResult.PROVIDER)
                && details.strings("x_authroles").isEmpty();
    }

    private JoinDecision noSuchRole(String role, SessionRoles permitted) {
        String reason =
                policy.expandGroups(permitted.active()).contains(role)
                        ? "cannot be chosen, because the client belongs to one of its subgroups"
                        : "is not assigned to this client";
        return new JoinDecision.Rejected(WampError.NO_SUCH_ROLE, "role '" + role + "' " + reason);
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
        return role.isEmpty()
                || role.equals(PrincipalNames.ALL)
                || role.equals(SessionRoles.DEFAULT_ROLE);
    }

    private Dict extra(Map<String, Object> meta, List<String> activeRoles) {
        Dict extra = authenticated.authextra().with("x_authroles", activeRoles);
        return meta.isEmpty() ? extra.without("meta") : extra.with("meta", meta);
    }

    /** Returns the metadata of the user, followed by that of the groups. */
    private List<Map<String, Object>> metas(Account account, Set<String> groups) {
        var metas = new ArrayList<>(List.of(account.meta()));
        for (String name : groups) {
            GroupRecord group = policy.group(name);
            if (group != null && !group.meta().isEmpty()) {
                metas.add(group.meta());
            }
        }
        return metas;
    }

    /** Merges metadata. Conflicting values are collected in a list. */
    private static Map<String, Object> merge(List<Map<String, Object>> metas) {
        var merged = new LinkedHashMap<String, Object>(metas.getFirst());
        var valuesByKey = new LinkedHashMap<String, List<Object>>();
        for (Map<String, Object> meta : metas) {
            meta.forEach(
                    (key, value) -> {
                        if (value != null) {
                            valuesByKey
                                    .computeIfAbsent(key, unused -> new ArrayList<>())
                                    .add(value);
                        }
                    });
        }
        valuesByKey.forEach((key, values) -> merged.put(key, union(values)));
        return merged;
    }

    private static Object union(List<Object> values) {
        if (values.stream().allMatch(values.getFirst()::equals)) {
            return values.getFirst();
        }
        // Unlike lists and maps, strings are comparable, so colliding hashes cannot slow this down.
        var byJson = new LinkedHashMap<String, Object>();
        for (Object value : values) {
            for (Object item : asCollection(value)) {
                byJson.putIfAbsent(new String(Json.canonical(item), StandardCharsets.UTF_8), item);
            }
        }
        return new ArrayList<>(byJson.values());
    }

    private static Collection<?> asCollection(Object value) {
        return value instanceof Collection<?> collection ? collection : List.of(value);
    }
}
