package io.patchbay.security.oauth;

import io.patchbay.api.auth.AccessTokens;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.security.authentication.TokenSubject;
import io.patchbay.security.key.SigningKey;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.SigningKeyProvider;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.realm.TokenAccountBinding;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordTransaction;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.SecurityRepository;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.token.Jws;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.wamp.Uri;

import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Issues, verifies and revokes the OAuth 2 tokens of all realms. A grant is stored while any of its
 * tokens is valid, and tokens without a stored grant are invalid. Thread-safe and non-blocking.
 */
public final class OAuthTokenIssuer implements AccessTokens {
    private static final String VERSION = "1.1";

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
        directory.addUserListener(this::dropOfDeletedUser);
    }

    /** The realm file can recreate an identical user, which must not revive old tokens. */
    private void dropOfDeletedUser(
            StoredRealmSecurity storedRealmSecurity, Uri realm, String username) {
        if (repository.hasUser(realm, username)
                || storedRealmSecurity.exactAccount(username).isPresent()) {
            return;
        }
        List<StoredOAuthGrant> obsolete =
                findStored(repository, storedRealmSecurity.uri(), username);
        if (!obsolete.isEmpty()) {
            executor.execute(
                    (transaction, events) ->
                            findStored(transaction, storedRealmSecurity.uri(), username).stream()
                                    .filter(obsolete::contains)
                                    .forEach(
                                            stored ->
                                                    transaction.remove(
                                                            stored.recordId(
                                                                    storedRealmSecurity.uri()))));
        }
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
                realm, grant, lifetimeS, (account, stored) -> issueTokens(realm, account, stored));
    }

    @Override
    public CompletionStage<Optional<String>> issueCode(
            Uri realm, Grant grant, CodeBinding binding) {
        return storeGrant(
                realm,
                grant,
                CODE_LIFETIME_S,
                (account, stored) ->
                        keys.getOrCreate(realm)
                                .thenApply(
                                        key -> Optional.of(signCode(realm, stored, binding, key))));
    }

    private <T> CompletionStage<Optional<T>> storeGrant(
            Uri realm,
            Grant grant,
            long lifetimeS,
            BiFunction<Account, StoredOAuthGrant, CompletionStage<Optional<T>>> next) {
        Optional<Account> account =
                directory
                        .find(realm)
                        .flatMap(storedRealmSecurity -> storedRealmSecurity.account(grant.user()));
        Optional<TokenAccountBinding> binding =
                directory
                        .find(realm)
                        .flatMap(storedRealmSecurity -> storedRealmSecurity.bind(grant.user(), 0));
        if (account.isEmpty() || binding.isEmpty()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        long now = now();
        var stored =
                new StoredOAuthGrant(
                        UUID.randomUUID().toString(),
                        account.get().username(),
                        grant.client(),
                        grant.device(),
                        0,
                        now,
                        now + lifetimeS,
                        grant.isRefreshable(),
                        binding.get(),
                        clientAccount(realm, grant.client()));
        return executor.execute(
                        (transaction, events) -> {
                            transaction.put(stored.recordId(realm), stored.toJson());
                            evictGrants(transaction, realm, stored);
                        })
                .thenCompose(done -> next.apply(account.get(), stored));
    }

    /** Removes the user's expired grants, and the oldest ones above the per-user limit. */
    private void evictGrants(RecordTransaction transaction, Uri realm, StoredOAuthGrant added) {
        List<StoredOAuthGrant> others = findStored(transaction, realm, added.username());
        others.removeIf(other -> other.id().equals(added.id()));
        others.sort(Comparator.comparingLong(other -> -other.issuedAt()));
        for (int i = 0; i < others.size(); i++) {
            if (i >= settings.maxGrantsPerUser() - 1 || others.get(i).expiresAt() <= now()) {
                transaction.remove(others.get(i).recordId(realm));
            }
        }
    }

    private static List<StoredOAuthGrant> findStored(RecordView view, Uri realm, String username) {
        var stored = new ArrayList<StoredOAuthGrant>();
        view.forEach(
                RecordId.TOKENS,
                RecordId.userPrefix(realm, username),
                (id, value) ->
                        RecordView.read(id, value, StoredOAuthGrant::read).ifPresent(stored::add));
        return stored;
    }

    private CompletionStage<Optional<TokenResponse>> issueTokens(
            Uri realm, Account account, StoredOAuthGrant stored) {
        List<String> limit = stored.binding().roleLimit(realm);
        List<String> groups =
                directory
                        .find(realm)
                        .map(
                                storedRealmSecurity ->
                                        storedRealmSecurity.policy().roles(account, limit))
                        .orElse(List.of());
        return keys.getOrCreate(realm)
                .thenApply(
                        key ->
                                Optional.of(
                                        new TokenResponse(
                                                signAccessToken(
                                                        realm, account, groups, stored, key),
                                                settings.accessLifetimeS(),
                                                stored.isRefreshable()
                                                        ? Optional.of(
                                                                signRefreshToken(
                                                                        realm, stored, key))
                                                        : Optional.empty(),
                                                String.join(",", groups))));
    }

    private String signAccessToken(
            Uri realm,
            Account account,
            List<String> groups,
            StoredOAuthGrant stored,
            SigningKey key) {
        Map<String, Object> claims = commonClaims(realm, stored, key);
        claims.put("vsn", VERSION);
        claims.put("exp", now() + settings.accessLifetimeS());
        claims.put("auth", Map.of("scope", String.join(",", groups), "roles", groups));
        claims.put("groups", groups);
        claims.put("meta", account.user().meta());
        return Jws.sign(key, claims);
    }

    private String signRefreshToken(Uri realm, StoredOAuthGrant stored, SigningKey key) {
        Map<String, Object> claims = commonClaims(realm, stored, key);
        claims.put("generation", stored.generation());
        claims.put("exp", stored.expiresAt());
        return Jws.sign(key, claims);
    }

    /**
     * Signs an authorization code. Like a refresh token, it is single-use and bound to its client.
     */
    private String signCode(
            Uri realm, StoredOAuthGrant stored, CodeBinding binding, SigningKey key) {
        Map<String, Object> claims = commonClaims(realm, stored, key);
        claims.put("generation", stored.generation());
        claims.put("exp", stored.expiresAt());
        claims.putAll(TokenClaims.bindingClaims(binding));
        return Jws.sign(key, claims);
    }

    private Map<String, Object> commonClaims(Uri realm, StoredOAuthGrant stored, SigningKey key) {
        var claims = new LinkedHashMap<String, Object>();
        claims.put("id", stored.id());
        claims.put("iat", now());
        claims.put("kid", key.kid());
        claims.put("iss", stored.client());
        claims.put("device", stored.device());
        claims.put("aud", realm.toString());
        claims.put("sub", stored.username());
        return claims;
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
        return view.bytes(id)
                .flatMap(value -> RecordView.read(id, value, StoredOAuthGrant::read))
                .filter(stored -> stored.id().equals(claims.id()));
    }

    /**
     * Returns the username of an access token, or empty if the token is invalid, expired or
     * revoked.
     */
    public Optional<TokenSubject> verifyAccessToken(Uri realm, String token) {
        return verify(realm, token)
                .filter(TokenClaims::isAccessToken)
                .flatMap(claims -> findStored(repository, realm, claims))
                .flatMap(stored -> verifyAccessToken(realm, stored));
    }

    private Optional<TokenSubject> verifyAccessToken(Uri realm, StoredOAuthGrant stored) {
        return account(realm, stored)
                .map(
                        found ->
                                stored.binding()
                                        .authentication(
                                                realm, found, realm, Authentication.NO_EXPIRY))
                .map(verified -> TokenSubject.ofUser(stored.username(), verified));
    }

    private Optional<Account> account(Uri realm, StoredOAuthGrant stored) {
        return directory
                .find(realm)
                .flatMap(storedRealmSecurity -> storedRealmSecurity.exactAccount(stored.username()))
                .filter(found -> found.isEnabled() && stored.binding().matches(realm, found));
    }

    private boolean hasSameCredentials(Uri realm, StoredOAuthGrant stored) {
        return account(realm, stored).isPresent();
    }

    private String clientAccount(Uri realm, String client) {
        return directory
                .find(realm)
                .flatMap(storedRealmSecurity -> storedRealmSecurity.account(client))
                .map(Account::id)
                .orElse("");
    }

    private boolean hasSameClient(Uri realm, StoredOAuthGrant stored) {
        return stored.clientAccount().isEmpty()
                || stored.clientAccount().equals(clientAccount(realm, stored.client()));
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> refresh(
            Uri realm, String client, String refreshToken) {
        return rotateTokens(realm, verifyRefreshToken(realm, client, refreshToken));
    }

    private CompletionStage<Optional<TokenResponse>> rotateTokens(
            Uri realm, Optional<TokenClaims> claims) {
        if (claims.isEmpty()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        return executor.submit(
                        (transaction, events) -> rotateGrant(transaction, realm, claims.get()))
                .thenCompose(
                        stored ->
                                stored.isEmpty()
                                        ? CompletableFuture.completedStage(Optional.empty())
                                        : reissueTokens(realm, stored.get()));
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> redeemCode(
            Uri realm, String client, String code, String redirectUri, String verifier) {
        var expected = new CodeBinding(redirectUri, pkceChallenge(verifier));
        return rotateTokens(
                realm,
                verify(realm, code)
                        .filter(claims -> claims.client().equals(client))
                        .filter(claims -> claims.binding().filter(expected::equals).isPresent()));
    }

    /** Computes the S256 code challenge (RFC 7636, section 4.6). */
    private static String pkceChallenge(String verifier) {
        byte[] hash = Hashes.sha256(verifier.getBytes(StandardCharsets.US_ASCII));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
    }

    private CompletionStage<Optional<TokenResponse>> reissueTokens(
            Uri realm, StoredOAuthGrant stored) {
        return account(realm, stored)
                .map(account -> issueTokens(realm, account, stored))
                .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()));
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
        Optional<StoredOAuthGrant> stored = findStored(transaction, realm, claims);
        if (stored.isEmpty()) {
            return Optional.empty();
        }
        StoredOAuthGrant previous = stored.get();
        if (previous.generation() != claims.generation().orElseThrow()
                || !hasSameCredentials(realm, previous)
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
        Optional<TokenClaims> claims =
                verify(realm, token).filter(found -> found.client().equals(client));
        return executor.execute(
                (transaction, events) ->
                        claims.flatMap(found -> findStored(transaction, realm, found))
                                .ifPresent(stored -> transaction.remove(stored.recordId(realm))));
    }

    /** Revokes all of a user's grants for a client. */
    public CompletionStage<Void> revokeAll(Uri realm, String client, String username) {
        String name =
                directory.enabledAccount(realm, username).map(Account::username).orElse(username);
        return executor.execute(
                (transaction, events) ->
                        findStored(transaction, realm, name).stream()
                                .filter(stored -> stored.client().equals(client))
                                .forEach(stored -> transaction.remove(stored.recordId(realm))));
    }

    /** Returns the public view of a refresh token's grant, or empty if the token is invalid. */
    public Optional<Map<String, Object>> lookUp(Uri realm, String client, String refreshToken) {
        return verifyRefreshToken(realm, client, refreshToken)
                .flatMap(
                        claims ->
                                findStored(repository, realm, claims)
                                        .filter(
                                                stored ->
                                                        stored.generation()
                                                                == claims.generation()
                                                                        .orElseThrow()))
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
        return findStored(repository, realm, claims)
                .filter(
                        stored ->
                                claims.generation().isEmpty()
                                        || claims.generation().get() == stored.generation())
                .filter(stored -> hasSameCredentials(realm, stored))
                .isPresent();
    }

    @Override
    public List<Map<String, Object>> jwks(Uri realm) {
        return keys.publicKeys(realm);
    }

    @Override
    public Optional<AccountInfo> accountInfo(Uri realm, String username) {
        return directory
                .enabledAccount(realm, username)
                .map(Account::user)
                .map(OAuthTokenIssuer::toAccountInfo);
    }

    @Override
    public Optional<AccountInfo> accountInfo(Uri realm, Identity user) {
        return directory
                .find(realm)
                .flatMap(storedRealmSecurity -> storedRealmSecurity.account(user))
                .map(Account::user)
                .map(OAuthTokenIssuer::toAccountInfo);
    }

    private static AccountInfo toAccountInfo(UserRecord user) {
        return new AccountInfo(
                user.groups().contains(OAuthAccountOperations.CLIENTS_GROUP),
                user.groups().contains(OAuthAccountOperations.OWNERS_GROUP),
                user.meta().get("redirect_uris") instanceof List<?> uris
                        ? uris.stream().map(String::valueOf).toList()
                        : List.of());
    }
}
