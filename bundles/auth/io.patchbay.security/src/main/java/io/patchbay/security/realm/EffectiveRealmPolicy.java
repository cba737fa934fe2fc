package io.patchbay.security.realm;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;

import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.password.PasswordOptions;
import io.patchbay.security.realm.CompiledPermissions.CacheEntry;
import io.patchbay.security.record.AuthenticatorConfig;
import io.patchbay.security.record.DynamicAuthConfig;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupMembershipGraph;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.InheritableSettings;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RoleNameFormat;
import io.patchbay.spi.realm.RealmRules;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The effective settings, groups, sources and grants of a realm, including those inherited from its
 * prototype. Replaced whenever either realm changes. Thread-safe.
 */
public final class EffectiveRealmPolicy {
    /** A role set weighs at least 100, so at most 1,000 are cached. */
    private static final int MAX_CACHED_WEIGHT = 100_000;

    private static final GrantIndex IMPLICIT_GRANTS = new GrantIndex(CompiledGrant.IMPLICIT_GRANTS);

    private final RealmSnapshot state;

    /** The prototype's records, or none. Not copied, because any number of realms inherit them. */
    private final RealmSnapshot parent;

    private final InheritableSettings settings;
    private final RealmRules rules;
    private final Map<String, Uri> roleAuthorizers = new TreeMap<>();

    /** Includes role sets that were evicted while in use. Guarded by this. */
    private final Map<CompiledPermissions, WeakReference<PolicyReference>> references =
            new WeakHashMap<>(2);

    /** Created on first use, because many realms have no sessions. Guarded by this. */
    private @Nullable LoadingCache<RoleSet, CompiledPermissions> compiled;

    private volatile boolean current = true;

    EffectiveRealmPolicy(RealmSnapshot state, @Nullable RealmSnapshot prototype) {
        this.state = state;
        this.parent =
                prototype == null
                        ? RealmSnapshot.of(state.realm(), List.of(), List.of(), List.of())
                        : prototype;
        InheritableSettings defaults = InheritableSettings.defaults(state.realm().uri());
        InheritableSettings inherited =
                prototype == null
                        ? defaults
                        : prototype.realm().inheritable().withFallback(defaults);
        this.settings = state.realm().inheritable().withFallback(inherited);
        RealmRules own = state.realm().rules();
        // A quota on the master realm could lock out the only operators who can lift it.
        this.rules =
                prototype == null || isMaster()
                        ? own
                        : own.withQuotas(
                                own.quotas().withFallback(prototype.realm().rules().quotas()));
        // Inherited grants must stay subject to the authorizers that restrict them.
        roleAuthorizers.putAll(parent.realm().dynamicAuth().roleAuthorizers());
        roleAuthorizers.putAll(state.realm().dynamicAuth().roleAuthorizers());
    }

    /**
     * Returns whether the prototype's grants for a role are inherited. A realm's own group shadows
     * the prototype's, and user grants are never inherited.
     */
    private boolean isInherited(String role) {
        return role.startsWith(RoleNameFormat.GROUP_PREFIX)
                ? !state.groups().containsKey(role.substring(RoleNameFormat.GROUP_PREFIX.length()))
                : !role.startsWith(RoleNameFormat.USER_PREFIX);
    }

    /** Returns a policy for the same realm that rejects all joins and has no grants. */
    EffectiveRealmPolicy closed() {
        RealmRecord closed = state.realm().closed();
        return new EffectiveRealmPolicy(
                RealmSnapshot.of(closed, List.of(), List.of(), List.of()), null);
    }

    public RealmSnapshot state() {
        return state;
    }

    /** Returns the realm that stores a grant of this policy: this realm or its prototype. */
    public Uri definingRealm(GrantRecord grant) {
        RealmRecord realm = state.realm();
        return !parent.contains(grant) || state.contains(grant)
                ? realm.uri()
                : Objects.requireNonNullElse(realm.prototypeUri(), realm.uri());
    }

    public RealmRules rules() {
        return rules;
    }

    public boolean isSecured() {
        return isMaster() || !Boolean.FALSE.equals(settings.securityEnabled());
    }

    /**
     * Returns whether this is the master realm, which is always secured and rejects anonymous
     * clients.
     */
    private boolean isMaster() {
        return state.realm().uri().equals(RealmRecord.MASTER);
    }

    /**
     * Returns the realm that stores the credentials of SSO users, or {@code null} if there is none.
     */
    public @Nullable Uri ssoRealm() {
        return settings.ssoRealmUri();
    }

    /** Returns whether a session ends when its ticket or token expires. */
    public boolean closesOnTokenExpiry() {
        return !Boolean.FALSE.equals(settings.closeOnTokenExpiry());
    }

    /** Returns the realm's dynamic authenticators and authorizer. */
    public DynamicAuthConfig dynamicAuth() {
        return state.realm().dynamicAuth();
    }

    /** Returns the authorizers of the given groups, which inherit them as they do denials. */
    List<Uri> roleAuthorizers(Supplier<List<String>> groups) {
        if (roleAuthorizers.isEmpty()) {
            return List.of();
        }
        var roles = new HashSet<>(groups.get());
        roles.addAll(GroupMembershipGraph.expand(roles, this::groupForDenials));
        return roleAuthorizers.entrySet().stream()
                .filter(entry -> roles.contains(entry.getKey()))
                .map(Map.Entry::getValue)
                .distinct()
                .toList();
    }

    /** Returns whether a user's password is accepted as a ticket. */
    public boolean acceptsStaticTickets() {
        return Boolean.TRUE.equals(settings.staticTickets());
    }

    /** Returns the realm's password hashing parameters. */
    public PasswordOptions passwordOptions() {
        return state.realm().passwordOptions(authmethods());
    }

    /** Returns the authentication methods that the realm lists or inherits. */
    public List<String> authmethods() {
        return Objects.requireNonNullElse(settings.authmethods(), List.of());
    }

    /** Returns whether the realm accepts connections and the given authentication method. */
    public boolean acceptsMethod(String method) {
        return !state.realm().isPrototype()
                && !Boolean.FALSE.equals(settings.allowConnections())
                && authmethods().contains(method)
                && !(isMaster() && method.equals(PrincipalNames.ANONYMOUS));
    }

    /** Returns the dynamic authenticator of a method, if it applies to the client's listener. */
    public Optional<AuthenticatorConfig> authenticator(String method, ConnectionInfo connection) {
        return Optional.ofNullable(dynamicAuth().authenticators().get(method))
                .filter(config -> config.appliesTo(connection.listener()));
    }

    /** Returns the sources that apply to a client. */
    public LoginSources sources(ConnectionInfo connection) {
        return new LoginSources(this, parent.sources(), connection);
    }

    /** Returns the given groups and their transitive parents, ignoring unknown groups. */
    public Set<String> expandGroups(Collection<String> names) {
        return GroupMembershipGraph.expand(names, this::group);
    }

    /** Returns the given groups without those that are ancestors of another of them. */
    public Set<String> ownGroups(List<String> listed) {
        if (listed.size() <= 1) {
            return Set.copyOf(listed);
        }
        List<String> parents =
                listed.stream()
                        .map(this::group)
                        .filter(Objects::nonNull)
                        .flatMap(group -> group.groups().stream())
                        .toList();
        var own = new HashSet<>(listed);
        expandGroups(parents).forEach(own::remove);
        return own;
    }

    /** Returns the named group, or {@code null} if it does not exist. */
    @Nullable GroupRecord group(String name) {
        GroupRecord own = state.acyclicGroups().get(name);
        return own == null ? parent.acyclicGroups().get(name) : own;
    }

    /** Includes the memberships in cycles, which pass on denials but no permissions. */
    private @Nullable GroupRecord groupForDenials(String name) {
        GroupRecord own = state.groups().get(name);
        return own == null ? parent.groups().get(name) : own;
    }

    /** Returns the permissions of a user with the given active groups and memberships. */
    CompiledPermissions permissions(
            String username, Collection<String> activeGroups, Collection<String> memberGroups) {
        String role = RoleNameFormat.user(username);
        boolean isNamed = state.grantTable().role(role) != null;
        return permissions(
                RoleSet.of(isNamed ? username : "", known(activeGroups), known(memberGroups)));
    }

    /** Returns this policy's own strings, so that cached role sets retain no others. */
    private List<String> known(Collection<String> names) {
        return names.stream()
                .map(this::group)
                .filter(Objects::nonNull)
                .map(GroupRecord::name)
                .toList();
    }

    CompiledPermissions permissions(RoleSet roles) {
        return compiled().get(roles);
    }

    private synchronized LoadingCache<RoleSet, CompiledPermissions> compiled() {
        if (compiled == null) {
            @Nullable CacheEntry[] uris =
                    CompiledPermissions.newCache(state.grants().size() + parent.grants().size());
            compiled =
                    Caffeine.newBuilder()
                            .executor(Runnable::run)
                            .maximumWeight(MAX_CACHED_WEIGHT)
                            .<RoleSet, CompiledPermissions>weigher(
                                    (roles, unused) -> roles.weight())
                            .build(roles -> compile(roles, uris));
        }
        return compiled;
    }

    private CompiledPermissions compile(RoleSet roles, @Nullable CacheEntry[] uris) {
        if (isMaster() && roles.base().equals(PrincipalNames.ANONYMOUS)) {
            return CompiledPermissions.NONE;
        }
        var active = new RoleIndexes(state.grantTable(), parent.grantTable(), IMPLICIT_GRANTS);
        collect(roles.base(), active);
        collect(RoleNameFormat.user(roles.user()), active);
        Set<String> activeGroups = expandGroups(roles.activeGroups());
        activeGroups.forEach(name -> collect(RoleNameFormat.group(name), active));
        var inactive = new RoleIndexes(state.grantTable(), parent.grantTable());
        GroupMembershipGraph.expand(roles.memberGroups(), this::groupForDenials).stream()
                .filter(name -> !activeGroups.contains(name))
                .forEach(name -> collect(RoleNameFormat.group(name), inactive));
        Set<String> own = ownGroups(roles.memberGroups());
        // Most users list no ancestor, and their cached permissions can share the list.
        List<String> granting =
                own.containsAll(roles.activeGroups())
                        ? roles.activeGroups()
                        : roles.activeGroups().stream().filter(own::contains).toList();
        return new CompiledPermissions(
                active,
                inactive,
                new OwnGroups(roles.memberGroups(), granting, this::expandGroups),
                uris);
    }

    private void collect(String role, RoleIndexes target) {
        target.add(role, isInherited(role));
    }

    /** Returns how the grants decide a request of an identity with the given permissions. */
    GrantEvaluation evaluate(
            CompiledPermissions granted, String permission, Uri uri, MatchPolicy match) {
        RequestedUri request = granted.request(uri, match);
        GrantEvaluation evaluation =
                GrantEvaluation.of(
                        isSecured(), granted.decidingGrants(permission, request), granted.user());
        if (evaluation.outcome() != GrantEvaluation.Outcome.NO_GRANT) {
            return evaluation;
        }
        Stream<CompiledGrant> all =
                Stream.concat(
                                parent.grantTable().roles().filter(role -> isInherited(role.name)),
                                state.grantTable().roles())
                        .flatMap(role -> role.grants.stream());
        NearestGrant nearest =
                NearestGrant.find(all, granted.grants(), permission, request).orElse(null);
        return new GrantEvaluation(evaluation.outcome(), List.of(), nearest, granted.user());
    }

    /** Returns the reference that all sessions with the same role set share. */
    synchronized PolicyReference reference(CompiledPermissions permissions) {
        WeakReference<PolicyReference> known = references.get(permissions);
        PolicyReference reference = known == null ? null : known.get();
        if (reference == null) {
            reference = new PolicyReference(new PolicyReference.Target(this, permissions));
            references.put(permissions, new WeakReference<>(reference));
        }
        if (!current) {
            reference.clear();
        }
        return reference;
    }

    /** Marks this policy as superseded. */
    synchronized void invalidate() {
        current = false;
        references.values().stream()
                .map(WeakReference::get)
                .filter(Objects::nonNull)
                .forEach(PolicyReference::clear);
    }
}
