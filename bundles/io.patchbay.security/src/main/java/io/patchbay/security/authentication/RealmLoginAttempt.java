package io.patchbay.security.authentication;

import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.realm.JoinDecision;
import io.patchbay.api.realm.LoginAttempt;
import io.patchbay.api.realm.LoginRejectedException;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.dynamic.DynamicAuthenticator;
import io.patchbay.security.password.PasswordRecord;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.EffectiveRealmPolicy;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.AuthenticatorConfig;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** One client's attempt to authenticate and join a realm. */
final class RealmLoginAttempt implements LoginAttempt {
    private static final JoinDecision.Rejected THROTTLED =
            new JoinDecision.Rejected(
                    WampError.AUTHENTICATION_FAILED, "too many attempts failed, try again later");

    /** The methods that verify a signed token, which cannot be guessed. */
    private static final Set<String> TOKEN_METHODS = Set.of("ticket", "cookie", "oauth2", "jwt");

    private static final String NO_SOURCE =
            "no source allows this user and method from this address";

    private static final String TICKET = "ticket";
    private static final String CRYPTOSIGN = "cryptosign";

    private final LoginService service;
    private final StoredRealmSecurity security;
    private final EffectiveRealmPolicy policy;
    private final @Nullable String authid;
    private final ConnectionInfo connection;
    // Set on another thread if the user is found by public key.
    private volatile Optional<Account> account = Optional.empty();
    private volatile @Nullable AccountSnapshot snapshot;
    private volatile @Nullable DynamicLogin dynamicLogin;

    /** The method that the handshake selected. A plug-in's identity may name another one. */
    private volatile @Nullable String selectedMethod;

    private volatile boolean isDeniedBySource;

    private final TokenAuthenticator tokenAuthenticator;
    private final Principal principal;

    RealmLoginAttempt(
            LoginService service,
            StoredRealmSecurity security,
            @Nullable String authid,
            ConnectionInfo connection) {
        this.service = service;
        this.security = security;
        this.policy = security.policy();
        this.authid = authid;
        this.connection = connection;
        if (authid != null) {
            loadAccount(authid);
        }
        this.tokenAuthenticator = new TokenAuthenticator(service.tokenResolver, security.uri());
        this.principal = resolvePrincipal();
    }

    private void loadAccount(String name) {
        AccountSnapshot loaded = AccountSnapshot.of(security, name);
        snapshot = loaded;
        account =
                loaded.account()
                        .filter(Account::isEnabled)
                        .filter(found -> policy.allowsUser(found.username(), connection));
    }

    private Principal resolvePrincipal() {
        if (account.isPresent()) {
            return new StoredUserPrincipal(account.get(), unknownUser(), this::onPasswordVerified);
        }
        return authid == null ? new PrincipalWithoutAuthid(tokenAuthenticator) : unknownUser();
    }

    private void onPasswordVerified(Account found, String password) {
        service.passwordListener.onPasswordVerified(
                found.credentialRealm(security.uri()), found.credentialOwner(), password);
    }

    private UnknownUserPrincipal unknownUser() {
        String name = PrincipalNames.normalize(String.valueOf(authid));
        PasswordRecord dummy =
                service.dummyRecords.record(
                        security.uri().toString(), name, policy.passwordOptions());
        return new UnknownUserPrincipal(
                service.hashExecutor(), security.uri(), name, dummy, tokenAuthenticator);
    }

    /** Applies login throttling. Only failures from the client's own origin can delay it. */
    @Override
    public Optional<JoinDecision.Rejected> rejection(String method) {
        if (!isGuessable(method) || (authid == null && authenticator(method).isEmpty())) {
            return Optional.empty();
        }
        if (addressKey().filter(service.addressThrottle::isThrottled).isPresent()
                && (authid == null || !service.successfulLogins.contains(authidKey(authid)))) {
            service.counters.throttledByAddress.increment();
            return Optional.of(THROTTLED);
        }
        if (authid != null && service.authidThrottle.isThrottled(authidKey(authid))) {
            service.counters.throttledByAuthid.increment();
            return Optional.of(THROTTLED);
        }
        return Optional.empty();
    }

    private boolean isGuessable(String method) {
        return !TOKEN_METHODS.contains(method)
                || authenticator(method).isPresent()
                || (method.equals(TICKET) && policy.acceptsStaticTickets());
    }

    /**
     * Returns the key of the realm, listener and client address. The listener is included so that
     * the clients of a local proxy cannot block the admin listener.
     */
    private String originKey() {
        return security.uri()
                + " "
                + connection.listener()
                + ' '
                + connection.address().map(BackoffThrottle::key).orElse("");
    }

    private Optional<String> addressKey() {
        return connection.address().map(address -> originKey());
    }

    private String authidKey(String name) {
        return BackoffThrottle.key(originKey(), name);
    }

    /**
     * Checks the method against the realm's sources. An unknown user may try any method that some
     * user could use from this address.
     */
    @Override
    public boolean allowsMethod(String method) {
        if (!policy.acceptsMethod(method)) {
            return false;
        }
        if (method.equals(PrincipalNames.ANONYMOUS)) {
            return policy.hasSource(method, PrincipalNames.ANONYMOUS, connection);
        }
        return account.map(found -> policy.hasSource(method, found.username(), connection))
                .orElseGet(() -> policy.allowsAnyUser(method, connection));
    }

    /**
     * Checks for the required credentials. With a dynamic authenticator they are assumed to exist,
     * since only calling it would tell.
     */
    @Override
    public boolean hasCredentials(String method, Set<CredentialType> required) {
        return authenticator(method).isPresent()
                || (authid == null && method.equals(CRYPTOSIGN))
                || required.stream().allMatch(principal::has);
    }

    @Override
    public boolean resolvesAuthid(String method) {
        return method.equals(CRYPTOSIGN) || authenticator(method).isPresent();
    }

    private Optional<AuthenticatorConfig> authenticator(String method) {
        return policy.authenticator(method, connection);
    }

    @Override
    public CompletionStage<Principal> principal(
            String method, long session, Dict details, boolean isRealmRequested) {
        selectedMethod = method;
        Supplier<DynamicAuthenticator.Request> request =
                () ->
                        DynamicLogin.request(
                                security.uri(),
                                method,
                                session,
                                details,
                                isRealmRequested,
                                connection);
        if (authid == null
                && method.equals(CRYPTOSIGN)
                && details.dict("authextra").get("pubkey") instanceof String key) {
            return security.keyOwner(key)
                    .thenCompose(
                            owner -> {
                                owner.ifPresent(this::loadAccount);
                                return principal(resolvePrincipal(), method, request);
                            });
        }
        return principal(principal, method, request);
    }

    /** Chooses between the stored user, which may be a dummy, and the dynamic authenticator. */
    private CompletionStage<Principal> principal(
            Principal user, String method, Supplier<DynamicAuthenticator.Request> request) {
        AuthenticatorConfig config = authenticator(method).orElse(null);
        if (config == null
                || (config.allowsStoredUsers() && hasStoredCredential(user, method))
                || (method.equals("tls") && connection.peerCertificates().isEmpty())) {
            boolean isStatic = method.equals(TICKET) && policy.acceptsStaticTickets();
            return CompletableFuture.completedStage(
                    isStatic ? TicketPrincipal.withStaticTicket(user) : user);
        }

        var login =
                new DynamicLogin(service.authenticator, security, config, method, request.get());
        dynamicLogin = login;
        var dynamic = new DynamicPrincipal(login, unknownUser(), List.of());
        return switch (method) {
            case TICKET ->
                    CompletableFuture.completedStage(
                            config.allowsStoredUsers()
                                    ? new TicketPrincipal(user, login::verify, true)
                                    : dynamic);
            case "password" -> CompletableFuture.completedStage(dynamic);
            case PrincipalNames.ANONYMOUS, "tls" ->
                    login.authenticate()
                            .thenApply(
                                    result ->
                                            result.map(accepted -> dynamic)
                                                    .orElseThrow(
                                                            () ->
                                                                    new LoginRejectedException(
                                                                            JoinDecision
                                                                                    .AUTHENTICATION_FAILED)));
            default -> login.authenticate().thenCompose(result -> dynamic.withDerivedCraSecret());
        };
    }

    private boolean hasStoredCredential(Principal user, String method) {
        return account.isPresent()
                && switch (method) {
                    case "password", "wamp-scram" -> user.has(CredentialType.PASSWORD);
                    case TICKET ->
                            policy.acceptsStaticTickets() && user.has(CredentialType.PASSWORD);
                    case "wampcra" -> user.has(CredentialType.CRA);
                    case CRYPTOSIGN -> user.has(CredentialType.KEY);
                    case "tls" -> true;
                    default -> false;
                };
    }

    /**
     * Hands the client to the realm that its authenticator assigned, subject to that realm's
     * sources.
     */
    private JoinDecision redirect(DynamicLogin login, Uri realm, Identity authenticated) {
        StoredRealmSecurity target = login.redirectTarget(realm).orElse(null);
        if (target != null
                && target.policy()
                        .authenticator(authenticated.authmethod(), connection)
                        .isPresent()) {
            LoginAttempt attempt = target.login(authenticated.authid(), connection);
            if (attempt.allowsMethod(authenticated.authmethod())) {
                recordSuccess(authenticated);
                return new JoinDecision.Redirected(target, attempt);
            }
        }
        recordFailure(authenticated.authmethod());
        return JoinDecision.AUTHENTICATION_FAILED;
    }

    @Override
    public JoinDecision authorizeJoin(Identity authenticated, Dict details) {
        DynamicLogin login = dynamicLogin;
        Uri otherRealm = login == null ? null : login.otherRealm().orElse(null);
        if (login != null && otherRealm != null) {
            return redirect(login, otherRealm, authenticated);
        }
        boolean isAnonymous = authenticated.authrole().equals(PrincipalNames.ANONYMOUS);
        if (!isAnonymous && (snapshot == null || !snapshot.isForUser(authenticated.authid()))) {
            // The authentication method has resolved the authid.
            snapshot = AccountSnapshot.of(security, authenticated.authid());
        }
        JoinDecision decision =
                security.authorizeJoin(bindToAccount(withSourceRole(authenticated)), details);
        if (decision instanceof JoinDecision.Admitted admitted) {
            Identity identity = admitted.identity();
            if (isSourceAllowed(identity)) {
                recordSuccess(identity);
                return decision;
            }
            isDeniedBySource = true;
            decision = JoinDecision.AUTHENTICATION_FAILED;
        }
        if (decision.equals(JoinDecision.AUTHENTICATION_FAILED)) {
            recordFailure(authenticated.authmethod());
        }
        return decision;
    }

    /** Gives a client of the method {@code anonymous} the role that its source names, if any. */
    private Identity withSourceRole(Identity identity) {
        if (dynamicLogin != null || !identity.authmethod().equals(PrincipalNames.ANONYMOUS)) {
            return identity;
        }
        return policy.anonymousRole(connection)
                .map(
                        role ->
                                Identity.ofExternal(
                                        identity.authid(),
                                        List.of(role),
                                        identity.authmethod(),
                                        identity.authprovider()))
                .orElse(identity);
    }

    /**
     * Binds the identity to the account that was challenged, which may have been replaced since.
     */
    private Identity bindToAccount(Identity authenticated) {
        Authentication claimed = authenticated.authentication();
        if ((claimed != null && !claimed.account().isEmpty())
                || !authenticated.authprovider().equals(Identity.REALM_USER)) {
            return authenticated;
        }
        Uri realm = security.uri();
        if (claimed != null) {
            return Optional.ofNullable(snapshot)
                    .flatMap(AccountSnapshot::account)
                    .map(
                            found ->
                                    found.authentication(
                                            realm, claimed.roleLimit(), claimed.expiresAt()))
                    .map(authenticated::withAuthentication)
                    .orElse(authenticated);
        }
        return account.filter(found -> found.username().equals(authenticated.authid()))
                .map(found -> found.authentication(realm, authenticated.authmethod()))
                .map(authenticated::withAuthentication)
                .orElse(authenticated);
    }

    @Override
    public boolean confirmJoin(Identity admitted) {
        if ((snapshot != null && snapshot.isRevokedFor(admitted))
                || !security.watchToken(admitted)) {
            return false;
        }
        if (admitted.authprovider().equals(Identity.REALM_USER)) {
            service.loginListener.onLogin(security.uri(), admitted.authid());
        }
        return true;
    }

    private void recordSuccess(Identity identity) {
        if (authid != null && isGuessable(identity.authmethod()) && provesAuthid(identity)) {
            service.authidThrottle.reset(authidKey(identity.authid()));
            service.authidThrottle.reset(authidKey(authid));
            service.successfulLogins.add(authidKey(authid));
        }
    }

    /**
     * Returns whether a login proves the authid in HELLO. Otherwise it must not reset that authid's
     * throttle, which would let a client continue to guess another user's password.
     */
    private boolean provesAuthid(Identity identity) {
        return !identity.authmethod().equals(PrincipalNames.ANONYMOUS)
                && account.map(found -> found.username().equalsIgnoreCase(identity.authid()))
                        .orElse(true);
    }

    /**
     * Checks the sources for the authenticated identity, which may differ from the authid in HELLO.
     * An external identity needs a source for {@code all}, or for the user with the same name.
     */
    private boolean isSourceAllowed(Identity identity) {
        if (identity.authprovider().equals(Identity.REALM_USER)) {
            return policy.hasSource(identity.authmethod(), identity.authid(), connection);
        }
        String method = Objects.requireNonNullElse(selectedMethod, identity.authmethod());
        Optional<String> username = security.account(identity.authid()).map(Account::username);
        if (method.equals(PrincipalNames.ANONYMOUS)) {
            return identity.authrole().equals(PrincipalNames.ANONYMOUS)
                    || username.map(name -> policy.allowsUser(name, connection)).orElse(true);
        }
        return policy.hasSource(method, username.orElse(PrincipalNames.ALL), connection);
    }

    @Override
    public void recordFailure(String method) {
        service.counters.failed.increment();
        if (!isGuessable(method)) {
            return;
        }
        addressKey().ifPresent(service.addressThrottle::recordFailure);
        if (authid != null) {
            service.authidThrottle.recordFailure(authidKey(authid));
            service.successfulLogins.remove(authidKey(authid));
        }
    }

    @Override
    public String failureReason(String method) {
        if (isDeniedBySource) {
            return NO_SOURCE;
        }
        if (dynamicLogin != null) {
            return "rejected by the dynamic authenticator or by a source rule";
        }
        AccountSnapshot loaded = snapshot;
        Account user = loaded == null ? null : loaded.account().orElse(null);
        if (user == null) {
            return loaded == null || !isGuessable(method)
                    ? "invalid, expired or revoked credentials"
                    : "unknown user";
        }
        if (!user.isEnabled()) {
            return "the user is disabled";
        }
        return policy.hasSource(method, user.username(), connection)
                ? "invalid credentials"
                : NO_SOURCE;
    }
}
