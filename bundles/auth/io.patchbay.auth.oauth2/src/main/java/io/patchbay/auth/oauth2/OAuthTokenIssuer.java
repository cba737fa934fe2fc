package io.patchbay.auth.oauth2;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.session.Identity;
import io.patchbay.spi.management.Outcome;
import io.patchbay.spi.token.AccessTokens;
import io.patchbay.spi.token.GrantRotation;
import io.patchbay.spi.token.TokenAccount;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.spi.token.TokenBinding;
import io.patchbay.spi.token.TokenRecords;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Issues, verifies and revokes the OAuth 2 tokens of all realms. A grant is stored while any of its
 * tokens is valid, and tokens without a stored grant are invalid. Thread-safe and non-blocking.
 */
@Component(name = OAuthSettings.PID, immediate = true)
public final class OAuthTokenIssuer implements AccessTokens, ManagementProcedures {
    /** The time within which a client must redeem an authorization code. */
    private static final long CODE_LIFETIME_S = 60;

    private final LiveSettings<OAuthSettings> settings = new LiveSettings<>(OAuthSettings.class);
    private final TokenAuthority authority;
    private final OAuthTokenVerifier verifier;
    private final List<ManagementProcedure> procedures = new TokenProcedures(this).procedures();

    /** Activates the component. Fails if the configuration is invalid. */
    @Activate
    public OAuthTokenIssuer(Map<String, Object> properties, @Reference TokenAuthority authority) {
        settings.load(properties);
        this.authority = authority;
        this.verifier = new OAuthTokenVerifier(authority);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        settings.update(properties, changed -> {});
    }

    @Deactivate
    void deactivate() {
        settings.close();
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return procedures;
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> grant(Uri realm, Grant grant) {
        Duration lifetime =
                grant.isRefreshable()
                        ? settings.get().refreshLifetime()
                        : settings.get().accessLifetime();
        return storeGrant(
                realm,
                grant,
                lifetime.toSeconds(),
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
            BiFunction<TokenAccount, StoredOAuthGrant, CompletionStage<Optional<T>>> next) {
        Optional<TokenAccount> account = authority.account(realm, grant.user());
        Optional<TokenBinding> binding = authority.bind(realm, grant.user(), 0);
        if (account.isEmpty() || binding.isEmpty()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        List<String> roles;
        try {
            roles = roles(realm, account.get(), binding.get(), grant.options().scopes());
        } catch (InvalidScopeException e) {
            return CompletableFuture.failedStage(e);
        }
        long now = authority.now();
        String id = UUID.randomUUID().toString();
        var stored =
                new StoredOAuthGrant(
                        id,
                        account.get().username(),
                        grant.client(),
                        grant.device().isEmpty() ? id : grant.device(),
                        GrantRotation.INITIAL,
                        now,
                        now + lifetimeS,
                        grant.isRefreshable(),
                        binding.get().withRoles(roles),
                        clientAccount(realm, grant.client()));
        Function<TokenRecords.Transaction, StoredOAuthGrant> change =
                transaction -> {
                    transaction.put(stored.key(realm), stored.toJson());
                    evictGrants(transaction, realm, stored);
                    return stored;
                };
        // The key is generated first, so that a node that has the grant also has the key.
        return authority
                .signer(realm)
                .thenCompose(key -> authority.update(realm, stored.username(), change))
                .thenCompose(added -> next.apply(account.get(), added));
    }

    /** Removes the user's expired grants, and those above the limit for the added grant's kind. */
    private void evictGrants(
            TokenRecords.Transaction transaction, Uri realm, StoredOAuthGrant added) {
        boolean keepsExpired = authority.keepsExpiredSessions(realm);
        long now = authority.now();
        var competing = new ArrayList<StoredOAuthGrant>();
        for (StoredOAuthGrant other : grants(transaction, realm, added.username())) {
            if (other.id().equals(added.id())) {
                continue;
            }
            if (other.expiresAt() <= now - TokenRecords.DISCARD_DELAY_S && !keepsExpired) {
                transaction.discard(other.key(realm));
            } else if (other.isRefreshable() == added.isRefreshable()) {
                competing.add(other);
            }
        }
        int limit =
                added.isRefreshable()
                        ? settings.get().maxGrantsPerUser()
                        : settings.get().maxTokensPerClient();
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
                .forEach(other -> transaction.discard(other.key(realm)));
    }

    private static List<StoredOAuthGrant> grants(TokenRecords view, Uri realm, String username) {
        return view.findAll(TokenKind.ACCESS_TOKEN, realm, username, StoredOAuthGrant::read);
    }

    /** Returns the bound roles that the user still has, narrowed to the scopes. */
    private List<String> roles(
            Uri realm, TokenAccount account, TokenBinding binding, List<String> scopes) {
        List<String> bound = Objects.requireNonNullElse(binding.roleLimit(realm), account.groups());
        Set<String> current = authority.expandGroups(realm, account.groups());
        return Scopes.narrow(
                authority,
                realm,
                account,
                bound.stream().filter(current::contains).toList(),
                scopes);
    }

    private CompletionStage<Optional<TokenResponse>> issueTokens(
            Uri realm, TokenAccount account, StoredOAuthGrant stored, TokenOptions options) {
        List<String> roles = roles(realm, account, stored.binding(), options.scopes());
        long lifetimeS = settings.get().accessLifetime().toSeconds();
        return signer(realm, stored, options.issuer())
                .thenApply(signer -> Optional.of(signer.tokens(roles, account.meta(), lifetimeS)));
    }

    private CompletionStage<TokenSigner> signer(Uri realm, StoredOAuthGrant stored, String issuer) {
        return authority
                .signer(realm)
                .thenApply(
                        key ->
                                new TokenSigner(
                                        realm,
                                        stored,
                                        key,
                                        issuer,
                                        authority.now(),
                                        authority.replicationClaims(stored.key(realm))));
    }

    private String clientAccount(Uri realm, String client) {
        return authority.account(realm, client).map(TokenAccount::id).orElse("");
    }

    private boolean hasSameClient(Uri realm, StoredOAuthGrant stored) {
        return stored.clientAccount().isEmpty()
                || stored.clientAccount().equals(clientAccount(realm, stored.client()));
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> refresh(
            Uri realm, String client, String refreshToken, TokenOptions options) {
        return redeem(realm, refreshToken, claims -> claims.isRefreshTokenOf(client), options);
    }

    /** Exchanges a refresh token or code whose claims satisfy the condition. */
    private CompletionStage<Optional<TokenResponse>> redeem(
            Uri realm, String token, Predicate<TokenClaims> condition, TokenOptions options) {
        return verifier.await(
                        realm, token, claims -> Optional.of(claims).filter(this::isUsableOrReused))
                // An unusable grant is still removed, once no change of its user is in transit.
                .thenApply(found -> found.or(() -> verifier.claims(realm, token)).filter(condition))
                .thenCompose(
                        claims -> {
                            // An invalid scope must not use up the refresh token.
                            claims.flatMap(verifier::currentGrant)
                                    .ifPresent(
                                            stored -> checkScopes(realm, stored, options.scopes()));
                            return rotateTokens(realm, claims, options);
                        });
    }

    private boolean isUsableOrReused(TokenClaims claims) {
        long generation = claims.generation().orElse(0L);
        return OAuthTokenVerifier.grant(authority.records(), claims)
                .filter(
                        stored ->
                                (stored.generation() == generation || isRepeated(stored, claims))
                                        ? isUsable(claims.realm(), stored)
                                        : stored.generation() > generation)
                .isPresent();
    }

    private boolean isRepeated(StoredOAuthGrant stored, TokenClaims claims) {
        return claims.isRefreshTokenOf(stored.client())
                && stored.rotation()
                        .isRepeatable(claims.generation().orElseThrow(), authority.now());
    }

    private boolean isUsable(Uri realm, StoredOAuthGrant stored) {
        return verifier.account(realm, stored).isPresent() && hasSameClient(realm, stored);
    }

    private void checkScopes(Uri realm, StoredOAuthGrant stored, List<String> scopes) {
        verifier.account(realm, stored)
                .ifPresent(account -> roles(realm, account, stored.binding(), scopes));
    }

    private CompletionStage<Optional<TokenResponse>> rotateTokens(
            Uri realm, Optional<TokenClaims> claims, TokenOptions options) {
        if (claims.isEmpty()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        String issuer = options.issuer().isEmpty() ? claims.get().issuer() : options.issuer();
        var effective = new TokenOptions(issuer, options.scopes());
        return authority
                .update(
                        realm,
                        claims.get().username(),
                        transaction -> rotateGrant(transaction, realm, claims.get()))
                .thenCompose(rotated -> reissueTokens(realm, rotated, effective));
    }

    private CompletionStage<Optional<TokenResponse>> reissueTokens(
            Uri realm, Optional<StoredOAuthGrant> rotated, TokenOptions options) {
        return rotated.flatMap(stored -> verifier.account(realm, stored))
                .map(account -> issueTokens(realm, account, rotated.get(), options))
                .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()));
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> redeemCode(
            Uri realm, String client, String code, String redirectUri, String codeVerifier) {
        var expected = new CodeBinding(redirectUri, Hashes.pkceChallenge(codeVerifier));
        return redeem(
                realm,
                code,
                claims ->
                        claims.client().equals(client)
                                && claims.binding().equals(Optional.of(expected)),
                TokenOptions.DEFAULT);
    }

    /**
     * Advances the grant's generation, unless the latest refresh is repeated. Any other reuse of an
     * old token indicates theft and revokes the grant.
     */
    private Optional<StoredOAuthGrant> rotateGrant(
            TokenRecords.Transaction transaction, Uri realm, TokenClaims claims) {
        StoredOAuthGrant previous = OAuthTokenVerifier.grant(transaction, claims).orElse(null);
        long generation = claims.generation().orElseThrow();
        // A token that is newer than its grant, as after the restore of a backup, was not reused.
        if (previous == null || previous.generation() < generation) {
            return Optional.empty();
        }
        boolean isRepeated = isRepeated(previous, claims);
        if ((previous.generation() > generation && !isRepeated) || !isUsable(realm, previous)) {
            transaction.remove(previous.key(realm));
            return Optional.empty();
        }
        if (isRepeated) {
            // The successor is signed again, so the client may keep any of the responses.
            return Optional.of(previous);
        }
        long now = authority.now();
        var next =
                new StoredOAuthGrant(
                        previous.id(),
                        previous.username(),
                        previous.client(),
                        previous.device(),
                        claims.binding().isPresent()
                                ? previous.rotation().redeemed(now)
                                : previous.rotation().refreshed(now),
                        now,
                        now + settings.get().refreshLifetime().toSeconds(),
                        true,
                        previous.binding(),
                        previous.clientAccount());
        transaction.put(
                next.key(realm),
                transaction.find(next.key(realm), next::toJsonReplacing).orElseThrow());
        return Optional.of(next);
    }

    @Override
    public CompletionStage<Void> revoke(Uri realm, String client, String token) {
        return revokeGrant(realm, client, token).thenAccept(outcome -> {});
    }

    /** Like {@link #revoke}, but reports an unknown token, which RFC 7009 hides from clients. */
    CompletionStage<Outcome> revokeGrant(Uri realm, String client, String token) {
        // A public client has proved nothing, so it must not occupy the executor without a token.
        return verifier.await(realm, token, claims -> Optional.of(claims).filter(this::isStored))
                .thenApply(found -> found.filter(claims -> claims.client().equals(client)))
                .thenCompose(
                        found ->
                                found.map(this::removeGrant)
                                        .orElseGet(() -> CompletableFuture.completedStage(false)))
                .thenApply(
                        isChanged ->
                                Outcome.of(
                                        isChanged,
                                        "the token is not a valid token of this client"));
    }

    private boolean isStored(TokenClaims claims) {
        return OAuthTokenVerifier.grant(authority.records(), claims).isPresent();
    }

    private CompletionStage<Boolean> removeGrant(TokenClaims claims) {
        return authority.update(
                claims.realm(),
                claims.username(),
                transaction -> {
                    boolean exists = OAuthTokenVerifier.grant(transaction, claims).isPresent();
                    if (exists) {
                        transaction.remove(claims.key());
                    }
                    return exists;
                });
    }

    /**
     * Revokes all of a user's grants for a client.
     *
     * @param callerRealm the realm whose share of the queue is used, so that a tenant cannot delay
     *     a revocation from the master realm
     */
    public CompletionStage<Outcome> revokeAll(
            Uri realm, String client, String username, Uri callerRealm) {
        Optional<TokenAccount> account = authority.account(realm, username);
        String name = account.map(TokenAccount::username).orElse(username);
        return authority
                .update(
                        callerRealm,
                        "",
                        transaction -> {
                            List<StoredOAuthGrant> found = grants(transaction, realm, name);
                            found.removeIf(stored -> !stored.client().equals(client));
                            found.forEach(stored -> transaction.remove(stored.key(realm)));
                            transaction.revokeUnseen(TokenKind.ACCESS_TOKEN, realm, name, client);
                            return Outcome.of(
                                    !found.isEmpty(), "'" + name + "' has no such tokens");
                        })
                .thenApply(
                        outcome -> {
                            if (account.isEmpty() && !outcome.isChanged()) {
                                authority.checkUnknownName(username);
                            }
                            return outcome;
                        });
    }

    /** Returns the public view of a refresh token's grant, or empty if the token is invalid. */
    public CompletionStage<Optional<Map<String, Object>>> lookUp(
            Uri realm, String client, String refreshToken) {
        return verifier.await(
                realm,
                refreshToken,
                claims ->
                        verifier.currentGrant(claims)
                                .filter(stored -> claims.isRefreshTokenOf(client))
                                .map(StoredOAuthGrant::view));
    }

    @Override
    public CompletionStage<Optional<Map<String, Object>>> introspect(Uri realm, String token) {
        return verifier.await(
                realm,
                token,
                claims ->
                        claims.binding().isEmpty() && isActive(realm, claims)
                                ? Optional.of(claims.introspection())
                                : Optional.empty());
    }

    private boolean isActive(Uri realm, TokenClaims claims) {
        return verifier.currentGrant(claims)
                .flatMap(stored -> verifier.account(realm, stored))
                .isPresent();
    }

    @Override
    public List<Map<String, Object>> jwks(Uri realm) {
        return authority.publicKeys(realm);
    }

    @Override
    public Optional<AccountInfo> accountInfo(Uri realm, String username) {
        return authority
                .account(realm, username)
                .filter(TokenAccount::isEnabled)
                .map(OAuthTokenIssuer::toAccountInfo);
    }

    @Override
    public Optional<AccountInfo> accountInfo(Uri realm, Identity user) {
        return authority.account(realm, user).map(OAuthTokenIssuer::toAccountInfo);
    }

    private static AccountInfo toAccountInfo(TokenAccount user) {
        return new AccountInfo(
                user.username(),
                user.groups().contains(TokenAccount.CLIENTS_GROUP),
                TokenAccount.isPublicClient(user.meta()),
                user.groups().contains(TokenAccount.OWNERS_GROUP),
                user.meta().get("redirect_uris") instanceof List<?> uris
                        ? uris.stream().map(String::valueOf).toList()
                        : List.of());
    }
}
