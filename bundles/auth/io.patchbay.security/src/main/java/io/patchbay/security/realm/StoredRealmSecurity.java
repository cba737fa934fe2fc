package io.patchbay.security.realm;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.key.KeyRing;
import io.patchbay.security.record.AuthenticatorConfig;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.realm.RealmRules;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.spi.token.PresentedToken;
import io.patchbay.spi.token.TokenBinding;
import io.patchbay.spi.token.TokenRecord;
import io.patchbay.support.log.LogFields;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The authentication and authorization of a realm, based on its stored records. Thread-safe. */
public final class StoredRealmSecurity implements RealmSecurity {
    private final Uri uri;
    private final long generation;
    private final RecordView records;
    private final LoginAttemptFactory loginFactory;
    private final DynamicAuthorizer authorizer;
    private final Function<Uri, Optional<StoredRealmSecurity>> realms;
    private final AuthorizedKeyIndex keyIndex;
    private final UserChangeCounters epochs = new UserChangeCounters();
    private final TokenSessionTracker tokenSessions = new TokenSessionTracker();
    private volatile EffectiveRealmPolicy currentPolicy;
    private volatile @Nullable ParsedKeys parsedKeys;

    StoredRealmSecurity(
            long generation,
            RealmSnapshot state,
            @Nullable RealmSnapshot prototype,
            RecordView records,
            LoginAttemptFactory loginFactory,
            DynamicAuthorizer authorizer,
            Function<Uri, Optional<StoredRealmSecurity>> realms) {
        this.uri = state.realm().uri();
        this.generation = generation;
        this.records = records;
        this.loginFactory = loginFactory;
        this.authorizer = authorizer;
        this.realms = realms;
        this.keyIndex = new AuthorizedKeyIndex(() -> records.usernames(uri), this::authorizedKeys);
        this.currentPolicy = new EffectiveRealmPolicy(state, prototype);
    }

    /** Replaces the policy and invalidates the previous one. Must not be called concurrently. */
    void update(RealmSnapshot state, @Nullable RealmSnapshot prototype) {
        EffectiveRealmPolicy previous = currentPolicy;
        currentPolicy = new EffectiveRealmPolicy(state, prototype);
        previous.invalidate();
    }

    /** Revokes the permissions of the realm's sessions after it was removed. */
    void close() {
        EffectiveRealmPolicy previous = currentPolicy;
        currentPolicy = previous.closed();
        previous.invalidate();
    }

    /** Returns whether the given realm is this realm or its SSO realm. */
    public boolean usesUsersOf(Uri realm) {
        return uri.equals(realm) || Objects.equals(realm, currentPolicy.ssoRealm());
    }

    /** Invalidates the permissions of a user that changed in this realm or its SSO realm. */
    void userChanged(String username) {
        epochs.advance(username);
        keyIndex.userChanged(username);
    }

    private List<String> authorizedKeys(String username) {
        return exactAccount(username)
                .filter(Account::isEnabled)
                .map(account -> account.credentialOwner().authorizedKeys())
                .orElse(List.of());
    }

    /**
     * Returns the names of the enabled users with the hex-encoded public key, or some if there are
     * many.
     */
    public CompletionStage<List<String>> keyOwners(String key) {
        return keyIndex.owners(PrincipalNames.normalize(key));
    }

    /**
     * Returns the realm of an authenticator's procedure; empty if it does not share the procedure.
     */
    public Optional<StoredRealmSecurity> authenticatorHost(AuthenticatorConfig config) {
        Uri host = config.hostRealm(uri);
        return host.equals(uri)
                ? Optional.of(this)
                : realms.apply(host)
                        .filter(
                                other ->
                                        other.policy()
                                                .dynamicAuth()
                                                .shares(config.procedure(), uri));
    }

    /**
     * Returns the realm to which an authenticator of this realm assigned a client. Empty unless
     * that realm relies on the same procedure in the same realm for the method, so that an
     * authenticator never grants roles in a realm that does not trust it.
     */
    public Optional<StoredRealmSecurity> redirectTarget(
            Uri target, String method, AuthenticatorConfig config) {
        return realms.apply(target)
                .filter(
                        other -> {
                            AuthenticatorConfig theirs =
                                    other.policy().dynamicAuth().authenticators().get(method);
                            return theirs != null
                                    && theirs.procedure().equals(config.procedure())
                                    && theirs.hostRealm(target).equals(config.hostRealm(uri))
                                    && other.authenticatorHost(theirs).isPresent();
                        });
    }

    @Override
    public Uri uri() {
        return uri;
    }

    @Override
    public long generation() {
        return generation;
    }

    @Override
    public RealmRules rules() {
        return currentPolicy.rules();
    }

    TokenSessionTracker tokenSessions() {
        return tokenSessions;
    }

    /**
     * Watches the ticket or token of a session that has joined.
     *
     * @return {@code false} if it was revoked during the login
     */
    public boolean watchToken(Identity admitted) {
        Authentication verified = admitted.authentication();
        if (verified == null) {
            return true;
        }
        tokenSessions.track(verified);
        return !isRevoked(verified);
    }

    boolean isRevoked(Authentication verified) {
        PresentedToken token = PresentedToken.of(verified);
        return token != null
                && (records.isRevoked(token.current())
                        || token.predecessors().keySet().stream().anyMatch(records::isRevoked));
    }

    boolean isRevoked(TokenRecord token) {
        return records.isRevoked(token);
    }

    /** Returns whether a session may still exchange a ticket for the one that replaced it. */
    boolean isSuccessor(TokenRecord previous, TokenRecord next, long now) {
        return next.key().equals(previous.key()) && now < records.renewalDeadline(previous);
    }

    public EffectiveRealmPolicy policy() {
        return currentPolicy;
    }

    /** Returns whether the realm has a signing key. */
    public boolean hasKeys() {
        return !keyRecord().signing().isEmpty();
    }

    /** Returns the stored form of the keys that are in use. */
    public RealmRecord.Keys keyRecord() {
        return currentPolicy.state().realm().keys();
    }

    /** Returns the realm's signing keys. Keys are not inherited from the prototype. */
    public KeyRing keys() {
        RealmRecord realm = currentPolicy.state().realm();
        ParsedKeys parsed = parsedKeys;
        if (parsed == null || !parsed.stored.equals(realm.keys())) {
            parsed = new ParsedKeys(realm.keys(), KeyRing.of(realm.uri(), realm.keys().signing()));
            parsedKeys = parsed;
        }
        return parsed.ring;
    }

    @Override
    public LoginAttempt login(@Nullable String authid, ConnectionInfo connection) {
        return loginFactory.begin(this, authid, connection);
    }

    /**
     * Looks up an account by username or alias.
     *
     * @param authid the case-insensitive username or alias
     */
    public Optional<Account> account(String authid) {
        return records.findUserOrAlias(uri, PrincipalNames.normalize(authid))
                .flatMap(this::account);
    }

    /**
     * Returns the account that authenticated; empty if it was disabled, deleted or replaced. A
     * session that a bundle opened without a login is identified by name only.
     */
    public Optional<Account> account(Identity identity) {
        return identity.authprovider().equals(Identity.REALM_USER)
                ? account(identity.authid())
                        .filter(found -> found.isEnabled() && !isReplaced(identity, found))
                : Optional.empty();
    }

    private Optional<Account> account(UserRecord user) {
        Uri sso = user.ssoRealmUri();
        return sso == null
                ? Optional.of(new Account(user, user))
                : records.findUser(sso, user.username())
                        .map(credentialOwner -> new Account(user, credentialOwner));
    }

    /** Returns the account with exactly this username, ignoring aliases. */
    public Optional<Account> exactAccount(String username) {
        return records.findUser(uri, username).flatMap(this::account);
    }

    private static boolean isReplaced(Identity identity, Account current) {
        Authentication verified = identity.authentication();
        return verified != null && !current.isIdentifiedBy(verified.account());
    }

    /**
     * Returns the binding for a credential that a session issues. Empty unless the account and
     * credentials verified at login are still current, or the session changed those credentials
     * itself.
     *
     * @param session the session ID, or 0 if there is no open session
     */
    public Optional<TokenBinding> bind(Identity identity, long session) {
        Authentication verified = identity.authentication();
        Account account = account(identity).orElse(null);
        if (verified == null || account == null) {
            return Optional.empty();
        }
        String credentials = account.credentialsDigest();
        boolean isOwnChange =
                session != 0 && account.credentialOwner().revision().changedBy() == session;
        if (!isOwnChange && !credentials.equals(verified.credentials())) {
            return Optional.empty();
        }
        var issuer =
                new TokenBinding.Issuer(
                        uri,
                        verified.account(),
                        SessionRoles.ofUser(currentPolicy, identity, account).active(),
                        !identity.roles().isEmpty());
        return Optional.of(new TokenBinding(credentials, issuer));
    }

    /**
     * Decides whether an authenticated client may join, and with which roles. An enabled realm user
     * gets the requested subset of its roles. An external identity gets the roles asserted for it,
     * unless its authid names a disabled user.
     *
     * @param details {@code HELLO.Details}
     */
    public JoinDecision authorizeJoin(Identity authenticated, Dict details) {
        return RoleResolver.withoutForeignGroups(currentPolicy, authenticated)
                .map(identity -> decideJoin(identity, details))
                .orElse(JoinDecision.AUTHENTICATION_FAILED);
    }

    /** Tells an operator why {@link #authorizeJoin} has rejected an external identity, if known. */
    public Optional<String> explainRejection(Identity identity) {
        String id = identity.authid();
        if (!ExternalIds.isExternal(id)) {
            return Optional.empty();
        }
        if (RoleResolver.withoutForeignGroups(currentPolicy, identity).isEmpty()) {
            return Optional.of(
                    "none of the claimed roles is a group of the realm: "
                            + LogFields.list(identity.activeRoles()));
        }
        Optional<Account> linked = account(id);
        return linked.isEmpty()
                ? Optional.of("no user has the alias " + id)
                : linked.filter(user -> !user.isEnabled()).map(user -> "the user is disabled");
    }

    private JoinDecision decideJoin(Identity authenticated, Dict details) {
        if (authenticated.authrole().equals(Identity.TRUSTED)
                || PrincipalNames.normalize(authenticated.activeRoles())
                        .contains(Identity.TRUSTED)) {
            return JoinDecision.AUTHENTICATION_FAILED;
        }
        var roleResolver = new RoleResolver(currentPolicy, authenticated, details);
        Optional<Account> account =
                authenticated.authrole().equals(PrincipalNames.ANONYMOUS)
                        ? Optional.empty()
                        : account(authenticated.authid());
        boolean mayBeDisabled =
                account.map(found -> !found.isEnabled())
                        .orElseGet(
                                () ->
                                        records.isUnreadableUser(
                                                uri,
                                                PrincipalNames.normalize(authenticated.authid())));
        if (mayBeDisabled) {
            return JoinDecision.AUTHENTICATION_FAILED;
        }
        if (!authenticated.authrole().isEmpty()
                && !authenticated.authprovider().equals(Identity.REALM_USER)) {
            return roleResolver.resolveExternal(uri);
        }
        if (account.isEmpty() || isReplaced(authenticated, account.get())) {
            return JoinDecision.AUTHENTICATION_FAILED;
        }
        Authentication verified = authenticated.authentication();
        if (verified == null) {
            verified = account.get().authentication(uri, null, Authentication.NO_EXPIRY);
        }
        if (ExternalIds.isExternal(authenticated.authid())) {
            verified =
                    new Authentication(
                                    verified.realm(),
                                    account.get().id(authenticated.authid()),
                                    verified.credentials(),
                                    verified.roleLimit(),
                                    verified.expiresAt(),
                                    verified.token())
                            .withClient(verified.client());
        }
        return verified.credentials().equals(account.get().credentialsDigest())
                ? roleResolver.resolveUser(account.get(), verified)
                : JoinDecision.AUTHENTICATION_FAILED;
    }

    @Override
    public AccountPermissions permissions(Identity identity) {
        EffectiveRealmPolicy policy = currentPolicy;
        if (identity.authrole().equals(Identity.TRUSTED) || !policy.isSecured()) {
            return new UnrestrictedPermissions(this, policy.reference(CompiledPermissions.NONE));
        }
        GrantedPermissions granted =
                identity.authprovider().equals(Identity.REALM_USER)
                        ? userSessionPermissions(policy, identity)
                        : externalSessionPermissions(policy, identity);
        Uri realmAuthorizer = policy.dynamicAuth().authorizer();
        List<Uri> roleAuthorizers = policy.roleAuthorizers(() -> roles(policy, identity).listed());
        return realmAuthorizer == null && roleAuthorizers.isEmpty()
                ? granted
                : new DynamicPermissions(
                        granted,
                        authorizer,
                        realmAuthorizer,
                        roleAuthorizers,
                        this,
                        granted.identity());
    }

    SessionRoles roles(EffectiveRealmPolicy policy, Identity identity) {
        return identity.authprovider().equals(Identity.REALM_USER)
                ? account(identity)
                        .map(account -> SessionRoles.ofUser(policy, identity, account))
                        .orElse(SessionRoles.NONE)
                : SessionRoles.ofExternal(policy, identity);
    }

    private GrantedPermissions externalSessionPermissions(
            EffectiveRealmPolicy policy, Identity identity) {
        Authentication verified = identity.authentication();
        boolean isRevocable = verified != null && verified.token() != null;
        int stripe = UserChangeCounters.stripe(identity.authid());
        CompiledPermissions granted = externalPermissions(policy, identity);
        return new GrantedPermissions(
                this,
                withCurrentRoles(policy, identity),
                policy.reference(granted.shared()),
                granted.user(),
                isRevocable ? epochs : null,
                stripe,
                epochs.get(stripe),
                false,
                0);
    }

    private static CompiledPermissions externalPermissions(
            EffectiveRealmPolicy policy, Identity identity) {
        if (identity.authrole().equals(PrincipalNames.ANONYMOUS)) {
            return policy.permissions(RoleSet.ANONYMOUS).forUser(identity.authid());
        }
        SessionRoles roles = SessionRoles.ofExternal(policy, identity);
        return policy.permissions("", roles.active(), roles.listed()).forUser(identity.authid());
    }

    /** Returns the grants that decide a permission of an identity, ignoring dynamic authorizers. */
    public GrantEvaluation evaluate(
            Identity identity, String permission, Uri uri, MatchPolicy match) {
        EffectiveRealmPolicy policy = currentPolicy;

        return policy.evaluate(grantsOf(policy, identity), permission, uri, match);
    }

    private CompiledPermissions grantsOf(EffectiveRealmPolicy policy, Identity identity) {
        return identity.authprovider().equals(Identity.REALM_USER)
                ? userPermissions(policy, identity)
                : externalPermissions(policy, identity);
    }

    /** Returns the active groups of an identity, including their ancestors. */
    public List<String> effectiveRoles(Identity identity) {
        EffectiveRealmPolicy policy = currentPolicy;
        var roles = new TreeSet<>(roles(policy, identity).active());
        roles.addAll(policy.expandGroups(roles));
        return List.copyOf(roles);
    }

    /**
     * Computes a user's permissions. The epoch is read before the user so that no concurrent change
     * is missed.
     */
    private GrantedPermissions userSessionPermissions(
            EffectiveRealmPolicy policy, Identity identity) {
        int stripe = UserChangeCounters.stripe(identity.authid());
        int epoch = epochs.get(stripe);
        Optional<Account> account = account(identity.authid());
        CompiledPermissions granted = userPermissions(policy, identity);
        return new GrantedPermissions(
                this,
                withCurrentRoles(policy, identity),
                policy.reference(granted.shared()),
                granted.user(),
                epochs,
                stripe,
                epoch,
                account.filter(found -> isReplaced(identity, found)).isPresent(),
                account.map(Account::nameOwnedSince).orElse(0L));
    }

    private Identity withCurrentRoles(EffectiveRealmPolicy policy, Identity identity) {
        var resolver = new RoleResolver(policy, identity, Dict.EMPTY);
        if (!identity.authprovider().equals(Identity.REALM_USER)) {
            // A session that a bundle has opened without a login keeps the role that it was given.
            return identity.authentication() == null
                    ? identity
                    : resolver.withRoles(SessionRoles.ofExternal(policy, identity));
        }
        return account(identity)
                .map(user -> resolver.withRoles(user, SessionRoles.ofUser(policy, identity, user)))
                .orElse(identity);
    }

    private CompiledPermissions userPermissions(EffectiveRealmPolicy policy, Identity identity) {
        Optional<Account> account = account(identity);
        if (account.isEmpty()) {
            return CompiledPermissions.NONE;
        }
        SessionRoles roles = SessionRoles.ofUser(policy, identity, account.get());
        return policy.permissions(identity.authid(), roles.active(), roles.listed())
                .forUser(account.get().username());
    }

    /** Keys are parsed on first use, because most realms never use them. */
    private record ParsedKeys(RealmRecord.Keys stored, KeyRing ring) {}

    /** The permissions of internal sessions, and of all sessions if security is disabled. */
    private record UnrestrictedPermissions(StoredRealmSecurity realm, PolicyReference policy)
            implements AccountPermissions {
        @Override
        public Set<String> groupsOf(List<String> roles) {
            return realm.currentPolicy.expandGroups(PrincipalNames.normalize(roles));
        }

        @Override
        public boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
            return action != Action.RELAY; // publishers rely on eligible lists in every realm
        }

        @Override
        public String explain(Action action, Uri uri, MatchPolicy match) {
            return realm.currentPolicy.isSecured()
                    ? "internal sessions need no grant"
                    : "security is disabled in this realm";
        }

        @Override
        public boolean isCurrent() {
            return policy.get() != null;
        }
    }

    /**
     * The permissions that follow from the realm's grants. Once their policy is replaced, they
     * consult the current one.
     *
     * @param epochs detects changes to the user and revoked tokens; {@code null} if the client has
     *     neither
     */
    private record GrantedPermissions(
            StoredRealmSecurity realm,
            Identity identity,
            PolicyReference policy,
            String user,
            @Nullable UserChangeCounters epochs,
            int stripe,
            int epoch,
            boolean isAccountReplaced,
            long nameOwnedSince)
            implements AccountPermissions {
        private CompiledPermissions permissions() {
            PolicyReference.Target target = policy.get();
            return target == null
                    ? realm.grantsOf(realm.currentPolicy, identity)
                    : target.permissions().withUser(user);
        }

        @Override
        public Set<String> groupsOf(List<String> roles) {
            return realm.currentPolicy.expandGroups(PrincipalNames.normalize(roles));
        }

        @Override
        public boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
            return permissions().isAllowed(action, uri, match);
        }

        @Override
        public boolean requiresPerUserGrant(Action action, Uri uri) {
            return !permissions().isAllowedForAnyName(action, uri);
        }

        @Override
        public String explain(Action action, Uri uri, MatchPolicy match) {
            PolicyReference.Target target = policy.get();
            return target == null
                    ? "the grants of the realm have changed since"
                    : target.policy()
                            .evaluate(
                                    target.permissions().withUser(user),
                                    action.permission(),
                                    uri,
                                    match)
                            .describe(action.permission(), uri);
        }

        @Override
        public boolean isCurrent() {
            return policy.get() != null && (epochs == null || epochs.get(stripe) == epoch);
        }
    }
}
