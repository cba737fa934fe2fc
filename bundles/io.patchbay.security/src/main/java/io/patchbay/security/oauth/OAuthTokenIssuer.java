package io.patchbay.security.oauth;

import io.patchbay.api.auth.AccessTokens;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.session.Identity;
import io.patchbay.security.authentication.TokenSubject;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.OperationExecutor.Requester;
import io.patchbay.security.operation.Outcome;
import io.patchbay.security.operation.SigningKeyProvider;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.realm.TokenAccountBinding;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.repository.RecordTransaction;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.security.token.Jws;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Issues, verifies and revokes the OAuth 2 tokens of all realms. A grant is stored while any of its
 * tokens is valid, and tokens without a stored grant are invalid. Thread-safe and non-blocking.
 */
public final class OAuthTokenIssuer implements AccessTokens {
    /** The time within which a client must redeem an authorization code. */
    private static final long CODE_LIFETIME_S = 60;

    private final StoredRealmDirectory directory;
    private final OperationExecutor executor;
    private final SecurityRepository repository;
    private final SigningKeyProvider keys;
    private final InstantSource clock;
    private volatile OAuthSettings settings;

    public OAuthTokenIssuer(
            StoredRealmDirectory directory,
            OperationExecutor executor,
            SecurityRepository repository,
            SigningKeyProvider keys,
            OAuthSettings settings,
            InstantSource clock) {
        this.directory = directory;
        this.executor = executor;
        this.repository = repository;
        this.keys = keys;
        this.settings = settings;
        this.clock = clock;
        directory.addUserListener(this::revokeGrantsOfDeletedUser);
    }

    /** The realm file can recreate an identical user, which must not revive old tokens. */
    private void revokeGrantsOfDeletedUser(
            StoredRealmSecurity security, Uri realm, String username) {
        if (repository.hasUser(realm, username) || security.exactAccount(username).isPresent()) {
            return;
        }
        List<StoredOAuthGrant> obsolete = findStored(repository, security.uri(), username);
        if (!obsolete.isEmpty()) {
            removeGrants(security.uri(), username, obsolete::contains);
        }
    }

    private CompletionStage<Outcome> removeGrants(
            Uri realm, String username, Predicate<StoredOAuthGrant> condition) {
        return executor.submit(
                (transaction, events) -> {
                    List<StoredOAuthGrant> found =
                            findStored(transaction, realm, username).stream()
                                    .filter(condition)
                                    .toList();
                    found.forEach(stored -> transaction.remove(stored.recordId(realm)));
                    return Outcome.of(!found.isEmpty(), "'" + username + "' has no such tokens");
                });
    }

    public void setSettings(OAuthSettings newSettings) {
        settings = newSettings;
    }

    private long now() {
        return clock.instant().getEpochSecond();
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> grant(Uri realm, Grant grant) {
        long lifetimeS =
                grant.isRefreshable() ? settings.refreshLifetimeS() : settings.accessLifetimeS();
        return storeGrant(
                realm,
                grant,
                lifetimeS,
                (account, stored) ->
                        issueTokens(
                                realm,
                                account,
                                stored,
                                new TokenOptions(grant.options().issuer(), List.of())));
    }

    @Override
    public CompletionStage<Optional<String>> issueCode(
            Uri realm, Grant grant, CodeBinding binding) {
        return storeGrant(
                realm,
                grant,
                CODE_LIFETIME_S,
                (account, stored) ->
                        signer(realm, stored, grant.options().issuer())
                                .thenApply(signer -> Optional.of(signer.code(binding))));
    }

    private <T> CompletionStage<Optional<T>> storeGrant(
            Uri realm,
            Grant grant,
            long lifetimeS,
            BiFunction<Account, StoredOAuthGrant, CompletionStage<Optional<T>>> next) {
        Optional<StoredRealmSecurity> security = directory.find(realm);
        Optional<Account> account = security.flatMap(found -> found.account(grant.user()));
        Optional<TokenAccountBinding> binding =
                security.flatMap(found -> found.bind(grant.user(), 0));
        if (account.isEmpty() || binding.isEmpty()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        List<String> roles;
        try {
            roles = roles(realm, account.get(), binding.get(), grant.options().scopes());
        } catch (InvalidScopeException e) {
            return CompletableFuture.failedStage(e);
        }
        long now = now();
        String id = UUID.randomUUID().toString();
        var stored =
                new StoredOAuthGrant(
                        id,
                        account.get().username(),
                        grant.client(),
                        grant.device().isEmpty() ? id : grant.device(),
                        0,
                        now,
                        now + lifetimeS,
                        grant.isRefreshable(),
                        binding.get().withRoles(roles),
                        clientAccount(realm, grant.client()));
        return executor.execute(
                        new Requester(realm, stored.username()),
                        (transaction, events) -> {
                            transaction.put(stored.recordId(realm), stored.toJson());
                            evictGrants(transaction, realm, stored);
                        })
                .thenCompose(done -> next.apply(account.get(), stored));
    }

    /** Removes the user's expired grants, and those above the limit for the added grant's kind. */
    private void evictGrants(RecordTransaction transaction, Uri realm, StoredOAuthGrant added) {
        boolean keepsExpired = directory.keepsExpiredSessions(realm);
        long now = now();
        var competing = new ArrayList<StoredOAuthGrant>();
        for (StoredOAuthGrant other : findStored(transaction, realm, added.username())) {
            if (other.id().equals(added.id())) {
                continue;
            }
            if (other.expiresAt() <= now && !keepsExpired) {
                transaction.remove(other.recordId(realm));
            } else if (other.isRefreshable() == added.isRefreshable()) {
                competing.add(other);
            }
        }
        int limit =
                added.isRefreshable() ? settings.maxGrantsPerUser() : settings.maxTokensPerClient();
        // Repeated logins through one client must not displace the grants of other clients.
        Map<String, Long> perClient =
                competing.stream()
                        .collect(
                                Collectors.groupingBy(
                                        StoredOAuthGrant::client, Collectors.counting()));
        competing.stream()
                .sorted(
                        Comparator.comparing((StoredOAuthGrant other) -> other.expiresAt() > now)
                                .thenComparingLong(
                                        other -> -perClient.getOrDefault(other.client(), 0L))
                                .thenComparingLong(StoredOAuthGrant::issuedAt))
                .limit(Math.max(0, competing.size() + 1 - limit))
                .forEach(other -> transaction.remove(other.recordId(realm)));
    }

    private static List<StoredOAuthGrant> findStored(RecordView view, Uri realm, String username) {
        String prefix = RecordId.userPrefix(realm, username);
        return view.findAll(RecordId.TOKENS, prefix, StoredOAuthGrant::read);
    }

    /** Returns the bound roles that the user still has, narrowed to the scopes. */
    private List<String> roles(
            Uri realm, Account account, TokenAccountBinding binding, List<String> scopes) {
        return directory
                .find(realm)
                .map(StoredRealmSecurity::policy)
                .map(
                        policy ->
                                Scopes.narrow(
                                        policy,
                                        policy.roles(account, binding.roleLimit(realm)),
                                        scopes))
                .orElse(List.of());
    }

    private CompletionStage<Optional<TokenResponse>> issueTokens(
            Uri realm, Account account, StoredOAuthGrant stored, TokenOptions options) {
        List<String> roles = roles(realm, account, stored.binding(), options.scopes());
        long lifetimeS = settings.accessLifetimeS();
        return signer(realm, stored, options.issuer())
                .thenApply(
                        signer ->
                                Optional.of(
                                        signer.tokens(roles, account.user().meta(), lifetimeS)));
    }

    private CompletionStage<TokenSigner> signer(Uri realm, StoredOAuthGrant stored, String issuer) {
        return keys.getOrCreate(realm)
                .thenApply(key -> new TokenSigner(realm, stored, key, issuer, now()));
    }

    /** Returns a token's claims if the realm signed it and it has not expired. */
    private Optional<TokenClaims> verify(Uri realm, String token) {
        return Jws.parse(token).flatMap(jws -> verify(realm, jws));
    }

    private Optional<TokenClaims> verify(Uri realm, Jws jws) {
        try {
            TokenClaims claims = TokenClaims.read(jws.claims());
            boolean isValid =
                    jws.claims().get("aud").asString().equals(realm.toString())
                            && now() < claims.expiresAt()
                            && keys.find(realm, jws.kid()).filter(jws::isSignedBy).isPresent();
            return isValid ? Optional.of(claims) : Optional.empty();
        } catch (ConfigException e) {
            return Optional.empty();
        }
    }

    private static Optional<StoredOAuthGrant> findStored(
            RecordView view, Uri realm, TokenClaims claims) {
        RecordId id =
                RecordId.oauthGrant(realm, claims.username(), claims.client(), claims.device());
        return view.find(id, StoredOAuthGrant::read)
                .filter(stored -> stored.id().equals(claims.id()));
    }

    /**
     * Returns the username of an access token, or empty if the token is invalid, expired or
     * revoked.
     */
    public Optional<TokenSubject> verifyAccessToken(Uri realm, String token) {
        return verify(realm, token)
                .filter(TokenClaims::isAccessToken)
                .flatMap(claims -> subject(realm, claims));
    }

    private Optional<TokenSubject> subject(Uri realm, TokenClaims claims) {
        return findStored(repository, realm, claims)
                .flatMap(stored -> subject(realm, stored, claims));
    }

    private Optional<TokenSubject> subject(Uri realm, StoredOAuthGrant stored, TokenClaims claims) {
        Dict extra = Dict.of(TokenClaims.CLIENT, stored.client());
        return account(realm, stored)
                .map(account -> account.authentication(realm, claims.roles(), claims.expiresAt()))
                .map(verified -> verified.withToken(stored.recordId(realm).token(stored.id())))
                .map(verified -> new TokenSubject(stored.username(), List.of(), verified, extra));
    }

    private Optional<Account> account(Uri realm, StoredOAuthGrant stored) {
        return directory
                .exactAccount(realm, stored.username())
                .filter(found -> found.isEnabled() && stored.binding().matches(realm, found));
    }

    private String clientAccount(Uri realm, String client) {
        return directory.account(realm, client).map(Account::id).orElse("");
    }

    private boolean hasSameClient(Uri realm, StoredOAuthGrant stored) {
        return stored.clientAccount().isEmpty()
                || stored.clientAccount().equals(clientAccount(realm, stored.client()));
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> refresh(
            Uri realm, String client, String refreshToken, TokenOptions options) {
        Optional<TokenClaims> claims = verifyRefreshToken(realm, client, refreshToken);
        try {
            // An invalid scope must not use up the refresh token.
            claims.flatMap(found -> findCurrent(realm, found))
                    .ifPresent(stored -> checkScopes(realm, stored, options.scopes()));
        } catch (InvalidScopeException e) {
            return CompletableFuture.failedStage(e);
        }
        return rotateTokens(realm, claims, options);
    }

    private void checkScopes(Uri realm, StoredOAuthGrant stored, List<String> scopes) {
        account(realm, stored)
                .ifPresent(account -> roles(realm, account, stored.binding(), scopes));
    }

    private CompletionStage<Optional<TokenResponse>> rotateTokens(
            Uri realm, Optional<TokenClaims> claims, TokenOptions options) {
        if (claims.isEmpty()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        String issuer = options.issuer().isEmpty() ? claims.get().issuer() : options.issuer();
        var effective = new TokenOptions(issuer, options.scopes());
        return executor.submit(
                        new Requester(realm, claims.get().username()),
                        (transaction, events) -> rotateGrant(transaction, realm, claims.get()))
                .thenCompose(rotated -> reissueTokens(realm, rotated, effective));
    }

    private CompletionStage<Optional<TokenResponse>> reissueTokens(
            Uri realm, Optional<StoredOAuthGrant> rotated, TokenOptions options) {
        return rotated.flatMap(stored -> account(realm, stored))
                .map(account -> issueTokens(realm, account, rotated.get(), options))
                .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()));
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> redeemCode(
            Uri realm, String client, String code, String redirectUri, String verifier) {
        var expected = new CodeBinding(redirectUri, Hashes.pkceChallenge(verifier));
        return rotateTokens(
                realm,
                verify(realm, code)
                        .filter(claims -> claims.client().equals(client))
                        .filter(claims -> claims.binding().filter(expected::equals).isPresent()),
                TokenOptions.DEFAULT);
    }

    private Optional<TokenClaims> verifyRefreshToken(Uri realm, String client, String token) {
        return verify(realm, token)
                .filter(claims -> claims.isRefreshToken() && claims.client().equals(client));
    }

    /**
     * Advances the grant's generation. Reuse of an old token indicates theft and revokes the grant.
     */
    private Optional<StoredOAuthGrant> rotateGrant(
            RecordTransaction transaction, Uri realm, TokenClaims claims) {
        StoredOAuthGrant previous = findStored(transaction, realm, claims).orElse(null);
        if (previous == null) {
            return Optional.empty();
        }
        if (previous.generation() != claims.generation().orElseThrow()
                || account(realm, previous).isEmpty()
                || !hasSameClient(realm, previous)) {
            transaction.remove(previous.recordId(realm));
            return Optional.empty();
        }
        var next =
                new StoredOAuthGrant(
                        previous.id(),
                        previous.username(),
                        previous.client(),
                        previous.device(),
                        previous.generation() + 1,
                        now(),
                        now() + settings.refreshLifetimeS(),
                        true,
                        previous.binding(),
                        previous.clientAccount());
        transaction.put(next.recordId(realm), next.toJson());
        return Optional.of(next);
    }

    @Override
    public CompletionStage<Void> revoke(Uri realm, String client, String token) {
        return revokeGrant(realm, client, token).thenAccept(outcome -> {});
    }

    /** Like {@link #revoke}, but reports an unknown token, which RFC 7009 hides from clients. */
    public CompletionStage<Outcome> revokeGrant(Uri realm, String client, String token) {
        String unknown = "the token is not a valid token of this client";
        Optional<TokenClaims> claims =
                verify(realm, token).filter(found -> found.client().equals(client));
        // A public client has proved nothing, so it must not occupy the executor without a token.
        if (claims.flatMap(found -> findStored(repository, realm, found)).isEmpty()) {
            return CompletableFuture.completedStage(Outcome.of(false, unknown));
        }
        return executor.submit(
                new Requester(realm, claims.orElseThrow().username()),
                (transaction, events) -> {
                    Optional<StoredOAuthGrant> grant =
                            claims.flatMap(found -> findStored(transaction, realm, found));
                    grant.ifPresent(stored -> transaction.remove(stored.recordId(realm)));
                    return Outcome.of(grant.isPresent(), unknown);
                });
    }

    /** Revokes all of a user's grants for a client. */
    public CompletionStage<Outcome> revokeAll(Uri realm, String client, String username) {
        String name =
                directory.enabledAccount(realm, username).map(Account::username).orElse(username);
        return removeGrants(realm, name, stored -> stored.client().equals(client));
    }

    /** Returns the public view of a refresh token's grant, or empty if the token is invalid. */
    public Optional<Map<String, Object>> lookUp(Uri realm, String client, String refreshToken) {
        return verifyRefreshToken(realm, client, refreshToken)
                .flatMap(claims -> findCurrent(realm, claims))
                .map(StoredOAuthGrant::view);
    }

    @Override
    public Optional<Map<String, Object>> introspect(Uri realm, String token) {
        return verify(realm, token)
                .filter(claims -> claims.binding().isEmpty())
                .filter(claims -> isActive(realm, claims))
                .map(claims -> claims.introspection(realm.toString()));
    }

    private boolean isActive(Uri realm, TokenClaims claims) {
        return findCurrent(realm, claims).flatMap(stored -> account(realm, stored)).isPresent();
    }

    /** Returns the grant of a token, unless the token has been rotated. */
    private Optional<StoredOAuthGrant> findCurrent(Uri realm, TokenClaims claims) {
        Optional<Long> generation = claims.generation();
        return findStored(repository, realm, claims)
                .filter(stored -> generation.isEmpty() || generation.get() == stored.generation());
    }

    @Override
    public List<Map<String, Object>> jwks(Uri realm) {
        return keys.publicKeys(realm);
    }

    @Override
    public Optional<AccountInfo> accountInfo(Uri realm, String username) {
        return directory.enabledAccount(realm, username).map(OAuthTokenIssuer::toAccountInfo);
    }

    @Override
    public Optional<AccountInfo> accountInfo(Uri realm, Identity user) {
        return directory
                .find(realm)
                .flatMap(security -> security.account(user))
                .map(OAuthTokenIssuer::toAccountInfo);
    }

    private static AccountInfo toAccountInfo(Account account) {
        UserRecord user = account.user();
        return new AccountInfo(
                user.username(),
                user.groups().contains(OAuthAccountOperations.CLIENTS_GROUP),
                OAuthAccountOperations.isPublicClient(user.meta()),
                user.groups().contains(OAuthAccountOperations.OWNERS_GROUP),
                user.meta().get("redirect_uris") instanceof List<?> uris
                        ? uris.stream().map(String::valueOf).toList()
                        : List.of());
    }
}
