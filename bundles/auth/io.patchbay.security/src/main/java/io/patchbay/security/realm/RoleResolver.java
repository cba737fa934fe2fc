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
import io.patchbay.spi.token.TokenAccount;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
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
                        authroleOf(activeRoles),
                        authenticated.authmethod(),
                        Identity.REALM_USER,
                        extra(merge(metas), activeRoles),
                        isRestricted ? activeRoles : List.of(),
                        verified));
    }

    /**
     * Returns the identity of an admitted user with other active roles, and their meta if it fits.
     */
    Identity withRoles(Account account, List<String> activeRoles) {
        if (!authenticated.authextra().has("x_authroles")
                || authenticated.activeRoles().equals(activeRoles)) {
            return authenticated;
        }
        List<Map<String, Object>> metas = metas(account, policy.expandGroups(activeRoles));
        return new Identity(
                authenticated.authid(),
                authroleOf(activeRoles),
                authenticated.authmethod(),
                authenticated.authprovider(),
                extra(
                        RecordLimits.SESSION_META.allows(metas) ? merge(metas) : Map.of(),
                        activeRoles),
                authenticated.roles(),
                authenticated.authentication());
    }

    /** The OAuth 2 groups say how a user may log in, which must not change what callees see. */
    private static String authroleOf(List<String> roles) {
        List<String> candidates = new ArrayList<>(roles);
        if (roles.size() > 1) {
            candidates.removeAll(List.of(TokenAccount.OWNERS_GROUP, TokenAccount.CLIENTS_GROUP));
        }
        return candidates.size() == 1 ? candidates.getFirst() : DEFAULT_ROLE;
    }

    /**
     * Resolves the roles of a client that is not a realm user, from those asserted by its
     * authentication method.
     */
    JoinDecision resolveExternal(Uri realm) {
        List<String> roles = authenticated.activeRoles();
        var requested = new ArrayList<String>();
        var byName = new HashMap<String, String>();
        roles.forEach(name -> byName.putIfAbsent(PrincipalNames.normalize(name), name));
        for (String role : requestedRoles()) {
            Optional<String> assigned = Optional.ofNullable(byName.get(role));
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
                                        realm, "", "", roles, claimed.expiresAt(), claimed.token())
                                .withClient(claimed.client());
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
