package io.patchbay.security.authentication;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.dynamic.DynamicAuthenticator;
import io.patchbay.security.password.PasswordRecord;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.EffectiveRealmPolicy;
import io.patchbay.security.realm.RenewalPolicy;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.AuthenticatorConfig;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.realm.LoginRejectedException;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** One client's attempt to authenticate and join a realm. */
final class RealmLoginAttempt implements LoginAttempt {
    /** The methods that verify a signed token, which cannot be guessed. */
    private static final Set<String> TOKEN_METHODS = Set.of("ticket", "cookie", "oauth2", "jwt");

    /** The methods that identify a client by a key that cannot be guessed, if it has no authid. */
    private static final Set<String> KEY_METHODS = Set.of("cryptosign", "tls");

    private static final String NO_SOURCE =
            "no source allows this user and method from this address";

    private static final String TICKET = "ticket";
    private static final String CRYPTOSIGN = "cryptosign";

    private final LoginService service;
    private final StoredRealmSecurity security;
    private final @Nullable String authid;
    private final ConnectionInfo connection;
    // Set on another thread if the user is found by public key.
    private volatile Optional<Account> account = Optional.empty();
    private volatile @Nullable AccountSnapshot snapshot;
    private volatile @Nullable DynamicLogin dynamicLogin;

    /** The method that the handshake selected. A plug-in's identity may name another one. */
    private volatile @Nullable String selectedMethod;

    private volatile LoginThrottle.@Nullable Client throttleClient;
    private volatile @Nullable String joinFailure;

    private volatile boolean isRenewal;
    private final TokenAuthenticator tokenAuthenticator;

    RealmLoginAttempt(
            LoginService service,
            StoredRealmSecurity security,
            @Nullable String authid,
            ConnectionInfo connection) {
        this.service = service;
        this.security = security;
        this.authid = authid;
        this.connection = connection;
        if (authid != null) {
            loadAccount(authid);
        }
        this.tokenAuthenticator =
                new TokenAuthenticator(this::resolveToken, security.uri(), this::reloadUser);
    }

    /** A renewal needs no new connection, so a client could otherwise occupy its event loop. */
    private CompletionStage<Optional<TokenSubject>> resolveToken(
            Uri realm, TokenKind kind, String token) {
        Supplier<CompletionStage<Optional<TokenSubject>>> resolve =
                () -> service.tokenResolver.resolve(realm, kind, token);
        return isRenewal
                ? service.renewalExecutor.submit(realm, resolve).thenCompose(stage -> stage)
                : resolve.get();
    }

    /** A new token may have arrived together with the changes that admit its user. */
    private boolean reloadUser(String subject) {
        AccountSnapshot previous = snapshot;
        if (previous == null) {
            return false;
        }
        AccountSnapshot current = AccountSnapshot.of(security, previous.authid());
        if (!current.isForUser(subject)) {
            return false;
        }
        snapshot = current;
        return true;
    }

    /** Not a field, with which each pending login could retain another replaced policy. */
    private EffectiveRealmPolicy policy() {
        return security.policy();
    }

    private void loadAccount(String name) {
        AccountSnapshot loaded = AccountSnapshot.of(security, name);
        snapshot = loaded;
        account = loaded.account().filter(Account::isEnabled);
    }

    /** Treats a user without a source for the method as unknown. */
    private Principal resolvePrincipal(String method) {
        account =
                account.filter(
                        found -> policy().sources(connection).allows(method, found.username()));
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
                        security.uri().toString(), name, policy().passwordOptions());
        return new UnknownUserPrincipal(
                service.hashExecutor(), security.uri(), name, dummy, tokenAuthenticator);
    }

    @Override
    public <T> CompletionStage<T> throttle(
            String method, Executor loop, Supplier<CompletionStage<T>> step) {
        if (isGuessable(method)) {
            return throttleClient().check(loop, step, RealmLoginAttempt::isFailure);
        }
        return step.get()
                .whenComplete(
                        (result, failure) -> {
                            if (isFailure(result, failure)) {
                                recordFailure(method);
                            }
                        });
    }

    @Override
    public void cancel() {
        LoginThrottle.Client client = throttleClient;
        if (client != null) {
            client.cancel();
        }
    }

    /** An unexpected exception counts, because a method may throw only for wrong secrets. */
    private static boolean isFailure(@Nullable Object result, @Nullable Throwable failure) {
        return switch (WampException.unwrap(failure)) {
            case null -> result instanceof AuthOutcome.Rejected;
            case WampException unavailable -> false;
            case InvalidOptionException malformed -> false;
            case CancellationException abandoned -> false;
            default -> true;
        };
    }

    private boolean isGuessable(String method) {
        if (authenticator(method).isPresent()) {
            return true;
        }
        if (TOKEN_METHODS.contains(method)) {
            return method.equals(TICKET) && policy().acceptsStaticTickets();
        }
        return !method.equals(PrincipalNames.ANONYMOUS)
                && (authid != null || !KEY_METHODS.contains(method));
    }

    private LoginThrottle.Client throttleClient() {
        LoginThrottle.Client client = throttleClient;
        if (client == null) {
            String accountId = account.map(Account::id).orElse("");
            client = service.throttle().client(security.uri(), connection, authid, accountId);
            throttleClient = client;
        }
        return client;
    }

    @Override
    public boolean allowsMethod(String method) {
        return policy().acceptsMethod(method)
                && (method.equals(PrincipalNames.ANONYMOUS)
                        ? policy().sources(connection).allows(method, PrincipalNames.ANONYMOUS)
                        : policy().sources(connection).allowsAnyUser(method));
    }

    @Override
    public CompletionStage<String> selectMethod(List<String> methods, Dict details) {
        return new MethodSelector(security, policy(), connection).select(methods, details);
    }

    @Override
    public boolean resolvesAuthid(String method) {
        return method.equals(CRYPTOSIGN) || authenticator(method).isPresent();
    }

    private Optional<AuthenticatorConfig> authenticator(String method) {
        return policy().authenticator(method, connection);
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
            return security.keyOwners(key)
                    .thenCompose(
                            owners -> {
                                if (owners.size() == 1) {
                                    loadAccount(owners.getFirst());
                                }
                                return principal(method, details, request);
                            });
        }
        return principal(method, details, request);
    }

    /** Chooses between the stored user, which may be a dummy, and the dynamic authenticator. */
    private CompletionStage<Principal> principal(
            String method, Dict details, Supplier<DynamicAuthenticator.Request> request) {
        Principal user = resolvePrincipal(method);
        AuthenticatorConfig config = authenticator(method).orElse(null);
        if (config == null
                || (config.allowsStoredUsers() && hasStoredCredential(user, method, details))
                || (method.equals("tls") && connection.peerCertificates().isEmpty())) {
            boolean isStatic = method.equals(TICKET) && policy().acceptsStaticTickets();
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

    private boolean hasStoredCredential(Principal user, String method, Dict details) {
        return account.isPresent()
                && switch (method) {
                    case "password", "wamp-scram" -> user.has(CredentialType.PASSWORD);
                    case TICKET ->
                            policy().acceptsStaticTickets() && user.has(CredentialType.PASSWORD);
                    case "wampcra" -> user.has(CredentialType.CRA);
                    // Only an authenticator accepts a HELLO without the key; an error would reveal
                    // the user.
                    case CRYPTOSIGN ->
                            user.has(CredentialType.KEY) && details.dict("authextra").has("pubkey");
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
                && !login.usurpsName(target)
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
        if (login != null && login.usurpsName(security)) {
            recordFailure(authenticated.authmethod());
            return JoinDecision.AUTHENTICATION_FAILED;
        }
        boolean isAnonymous = authenticated.authrole().equals(PrincipalNames.ANONYMOUS);
        if (!isAnonymous && (snapshot == null || !snapshot.isForUser(authenticated.authid()))) {
            // The authentication method has resolved the authid.
            snapshot = AccountSnapshot.of(security, authenticated.authid());
        }
        Identity identity = bindToAccount(withSourceRole(authenticated));
        // Checked first, because an error about roles would reveal that the user exists.
        boolean isDeniedBySource = !isSourceAllowed(identity);
        JoinDecision decision =
                isDeniedBySource
                        ? JoinDecision.AUTHENTICATION_FAILED
                        : security.authorizeJoin(identity, details);
        if (decision instanceof JoinDecision.Admitted admitted) {
            recordSuccess(admitted.identity());
        } else if (decision.equals(JoinDecision.AUTHENTICATION_FAILED)) {
            joinFailure =
                    isDeniedBySource ? NO_SOURCE : security.explainRejection(identity).orElse(null);
            recordFailure(authenticated.authmethod());
        }
        return decision;
    }

    /** Gives a client of the method {@code anonymous} the role that its source names, if any. */
    private Identity withSourceRole(Identity identity) {
        if (dynamicLogin != null || !identity.authmethod().equals(PrincipalNames.ANONYMOUS)) {
            return identity;
        }
        return policy().sources(connection)
                .anonymousRole()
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
                    .map(bound -> bound.withClient(claimed.client()))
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
        if (!isRenewal && admitted.authprovider().equals(Identity.REALM_USER)) {
            service.loginListener.onLogin(security.uri(), admitted.authid());
        }
        return true;
    }

    @Override
    public CompletionStage<Principal> renewalPrincipal(String method, long session, Dict details) {
        isRenewal = true;
        return principal(method, session, details);
    }

    @Override
    public JoinDecision authorizeRenewal(Session session, Identity authenticated, long now) {
        return authorizeJoin(authenticated, Dict.EMPTY) instanceof JoinDecision.Admitted fresh
                ? new RenewalPolicy(security).decide(session, fresh.identity(), now)
                : JoinDecision.AUTHENTICATION_FAILED;
    }

    private void recordSuccess(Identity identity) {
        if (isGuessable(method(identity)) && provesAuthid(identity)) {
            throttleClient().recordSuccess();
        }
    }

    /**
     * Returns whether a login proves the authid in HELLO. Otherwise it must not reset that authid's
     * throttle, which would let a client continue to guess another user's password.
     */
    private boolean provesAuthid(Identity identity) {
        return authid != null
                && !identity.authmethod().equals(PrincipalNames.ANONYMOUS)
                && account.map(Account::username)
                        .orElse(authid)
                        .equalsIgnoreCase(identity.authid());
    }

    private String method(Identity identity) {
        return Objects.requireNonNullElse(selectedMethod, identity.authmethod());
    }

    /**
     * Checks the sources for the authenticated identity, which may differ from the authid in HELLO.
     * An external identity needs a source for {@code all}, or for the user with the same name.
     */
    private boolean isSourceAllowed(Identity identity) {
        Optional<String> username = security.account(identity.authid()).map(Account::username);
        if (identity.authprovider().equals(Identity.REALM_USER) || identity.authrole().isEmpty()) {
            return policy().sources(connection)
                    .allows(identity.authmethod(), username.orElse(PrincipalNames.ALL));
        }
        String method = method(identity);
        if (method.equals(PrincipalNames.ANONYMOUS)) {
            return allowsMethod(method)
                    && (identity.authrole().equals(PrincipalNames.ANONYMOUS)
                            || username.map(name -> policy().sources(connection).allowsUser(name))
                                    .orElse(true));
        }
        return policy().sources(connection).allows(method, username.orElse(PrincipalNames.ALL));
    }

    private void recordFailure(String method) {
        if (isGuessable(method)) {
            throttleClient().recordFailure();
        } else {
            service.throttle().failed.increment();
        }
    }

    @Override
    public String failureReason(String method) {
        String reason = joinFailure;
        if (reason != null) {
            return reason;
        }
        if (dynamicLogin != null) {
            return dynamicLogin.usurpsName(security)
                    ? "the authid belongs to another user, and the dynamic authenticator did not return it"
                    : "rejected by the dynamic authenticator or by a source rule";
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
        return policy().sources(connection).allows(method, user.username())
                ? "invalid credentials"
                : NO_SOURCE;
    }
}
