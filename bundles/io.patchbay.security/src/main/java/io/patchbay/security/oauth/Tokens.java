package io.patchbay.security.oauth;

import io.patchbay.api.auth.AccessTokens;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.security.key.SigningKey;
import io.patchbay.security.login.Holder;
import io.patchbay.security.operation.Operations;
import io.patchbay.security.operation.SigningKeys;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.CredentialBinding;
import io.patchbay.security.realm.Directory;
import io.patchbay.security.realm.Guard;
import io.patchbay.security.record.Draft;
import io.patchbay.security.record.InvalidRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.Records;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.token.Jws;
import io.patchbay.wamp.Uri;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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
 * The tokens of OAuth 2 that realms have issued. What they are for is kept as long as one of them
 * is good; tokens of what is not kept are not good. Any thread; nothing blocks.
 */
public final class Tokens implements AccessTokens {
    private static final String VERSION = "1.1";

    /** How long a client may take to get the tokens for a code. */
    private static final long CODE_S = 60;

    private final Directory directory;
    private final Operations operations;
    private final Records records;
    private final SigningKeys keys;
    private final InstantSource clock;
    private volatile OAuthSettings settings;

    public Tokens(
            Directory directory,
            Operations operations,
            Records records,
            SigningKeys keys,
            OAuthSettings settings,
            InstantSource clock) {
        this.directory = directory;
        this.operations = operations;
        this.records = records;
        this.keys = keys;
        this.settings = settings;
        this.clock = clock;
        directory.listen(this::dropOfDeletedUser);
    }

    /** The realm file can recreate an identical user, which must not revive old tokens. */
    private void dropOfDeletedUser(Guard guard, Uri realm, String username) {
        if (records.hasUser(realm, username) || guard.exactAccount(username).isPresent()) {
            return;
        }
        List<KeptGrant> obsolete = kept(records, guard.uri(), username);
        if (!obsolete.isEmpty()) {
            operations.perform(
                    (draft, happenings) ->
                            kept(draft, guard.uri(), username).stream()
                                    .filter(obsolete::contains)
                                    .forEach(kept -> draft.remove(kept.recordId(guard.uri()))));
        }
    }

    public void settings(OAuthSettings changed) {
        settings = changed;
    }

    private long now() {
        return clock.instant().getEpochSecond();
    }

    @Override
    public CompletionStage<Optional<Granted>> grant(Uri realm, Grant grant) {
        long lifetimeS = grant.isRefreshable() ? settings.refreshS() : settings.accessS();
        return keep(realm, grant, lifetimeS, (account, kept) -> signed(realm, account, kept));
    }

    @Override
    public CompletionStage<Optional<String>> code(Uri realm, Grant grant, CodeTerms terms) {
        return keep(
                realm,
                grant,
                CODE_S,
                (account, kept) ->
                        keys.of(realm)
                                .thenApply(key -> Optional.of(code(realm, kept, terms, key))));
    }

    private <T> CompletionStage<Optional<T>> keep(
            Uri realm,
            Grant grant,
            long lifetimeS,
            BiFunction<Account, KeptGrant, CompletionStage<Optional<T>>> next) {
        Optional<Account> account =
                directory.guard(realm).flatMap(guard -> guard.account(grant.user()));
        Optional<CredentialBinding> binding =
                directory.guard(realm).flatMap(guard -> guard.bind(grant.user(), 0));
        if (account.isEmpty() || binding.isEmpty()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        long now = now();
        var kept =
                new KeptGrant(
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
        return operations
                .perform(
                        (draft, happenings) -> {
                            draft.put(kept.recordId(realm), kept.json());
                            makeRoom(draft, realm, kept);
                        })
                .thenCompose(done -> next.apply(account.get(), kept));
    }

    /** What has expired goes, and what was issued first if there are too many. */
    private void makeRoom(Draft draft, Uri realm, KeptGrant added) {
        List<KeptGrant> others = kept(draft, realm, added.username());
        others.removeIf(other -> other.id().equals(added.id()));
        others.sort(Comparator.comparingLong(other -> -other.issuedAt()));
        for (int i = 0; i < others.size(); i++) {
            if (i >= settings.perUser() - 1 || others.get(i).expiresAt() <= now()) {
                draft.remove(others.get(i).recordId(realm));
            }
        }
    }

    private static List<KeptGrant> kept(RecordView view, Uri realm, String username) {
        var kept = new ArrayList<KeptGrant>();
        view.forEach(
                RecordId.TOKENS,
                RecordId.userPrefix(realm, username),
                (id, value) -> RecordView.read(id, value, KeptGrant::read).ifPresent(kept::add));
        return kept;
    }

    private CompletionStage<Optional<Granted>> signed(Uri realm, Account account, KeptGrant kept) {
        List<String> limit = kept.binding().roleLimit(realm);
        List<String> groups =
                directory
                        .guard(realm)
                        .map(guard -> guard.rulebook().roles(account, limit))
                        .orElse(List.of());
        return keys.of(realm)
                .thenApply(
                        key ->
                                Optional.of(
                                        new Granted(
                                                access(realm, account, groups, kept, key),
                                                settings.accessS(),
                                                kept.isRefreshable()
                                                        ? Optional.of(refresh(realm, kept, key))
                                                        : Optional.empty(),
                                                String.join(",", groups))));
    }

    private String access(
            Uri realm, Account account, List<String> groups, KeptGrant kept, SigningKey key) {
        Map<String, Object> claims = claims(realm, kept, key);
        claims.put("vsn", VERSION);
        claims.put("exp", now() + settings.accessS());
        claims.put("auth", Map.of("scope", String.join(",", groups), "roles", groups));
        claims.put("groups", groups);
        claims.put("meta", account.user().meta());
        return Jws.sign(key, claims);
    }

    private String refresh(Uri realm, KeptGrant kept, SigningKey key) {
        Map<String, Object> claims = claims(realm, kept, key);
        claims.put("turn", kept.turn());
        claims.put("exp", kept.expiresAt());
        return Jws.sign(key, claims);
    }

    /** Like a refresh token, it is good for one turn; what was granted is its client's alone. */
    private String code(Uri realm, KeptGrant kept, CodeTerms terms, SigningKey key) {
        Map<String, Object> claims = claims(realm, kept, key);
        claims.put("turn", kept.turn());
        claims.put("exp", kept.expiresAt());
        claims.putAll(ShownToken.claims(terms));
        return Jws.sign(key, claims);
    }

    private Map<String, Object> claims(Uri realm, KeptGrant kept, SigningKey key) {
        var claims = new LinkedHashMap<String, Object>();
        claims.put("id", kept.id());
        claims.put("iat", now());
        claims.put("kid", key.kid());
        claims.put("iss", kept.client());
        claims.put("device", kept.device());
        claims.put("aud", realm.toString());
        claims.put("sub", kept.username());
        return claims;
    }

    /** What a client sent, if the realm has signed it and it has not expired. */
    private Optional<ShownToken> read(Uri realm, String token) {
        return Jws.read(token).flatMap(jws -> read(realm, jws));
    }

    private Optional<ShownToken> read(Uri realm, Jws jws) {
        try {
            ShownToken shown = ShownToken.read(jws.claims());
            boolean isGood =
                    jws.claims().get("aud").text().equals(realm.toString())
                            && now() < shown.expiresAt()
                            && keys.find(realm, jws.kid()).filter(jws::isBy).isPresent();
            return isGood ? Optional.of(shown) : Optional.empty();
        } catch (InvalidRecord e) {
            return Optional.empty();
        }
    }

    private static Optional<KeptGrant> kept(RecordView view, Uri realm, ShownToken shown) {
        RecordId id =
                RecordId.grantOfToken(realm, shown.username(), shown.client(), shown.device());
        return view.bytes(id)
                .flatMap(value -> RecordView.read(id, value, KeptGrant::read))
                .filter(kept -> kept.id().equals(shown.id()));
    }

    /** The user of an access token; empty if it is none, or not good any more. */
    public Optional<Holder> holder(Uri realm, String token) {
        return read(realm, token)
                .filter(ShownToken::isForAccess)
                .flatMap(shown -> kept(records, realm, shown))
                .flatMap(kept -> holder(realm, kept));
    }

    private Optional<Holder> holder(Uri realm, KeptGrant kept) {
        return account(realm, kept)
                .map(
                        found ->
                                kept.binding()
                                        .authentication(
                                                realm, found, realm, Authentication.NO_EXPIRY))
                .map(verified -> Holder.ofUser(kept.username(), verified));
    }

    private Optional<Account> account(Uri realm, KeptGrant kept) {
        return directory
                .guard(realm)
                .flatMap(guard -> guard.exactAccount(kept.username()))
                .filter(found -> found.isEnabled() && kept.binding().matches(realm, found));
    }

    private boolean hasSameCredentials(Uri realm, KeptGrant kept) {
        return account(realm, kept).isPresent();
    }

    private String clientAccount(Uri realm, String client) {
        return directory
                .guard(realm)
                .flatMap(guard -> guard.account(client))
                .map(Account::id)
                .orElse("");
    }

    private boolean hasSameClient(Uri realm, KeptGrant kept) {
        return kept.clientAccount().isEmpty()
                || kept.clientAccount().equals(clientAccount(realm, kept.client()));
    }

    @Override
    public CompletionStage<Optional<Granted>> refresh(
            Uri realm, String client, String refreshToken) {
        return turn(realm, refreshToken(realm, client, refreshToken));
    }

    private CompletionStage<Optional<Granted>> turn(Uri realm, Optional<ShownToken> shown) {
        if (shown.isEmpty()) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        return operations
                .submit((draft, happenings) -> turned(draft, realm, shown.get()))
                .thenCompose(
                        kept ->
                                kept.isEmpty()
                                        ? CompletableFuture.completedStage(Optional.empty())
                                        : signedAgain(realm, kept.get()));
    }

    @Override
    public CompletionStage<Optional<Granted>> redeem(
            Uri realm, String client, String code, String redirectUri, String verifier) {
        var known = new CodeTerms(redirectUri, challenge(verifier));
        return turn(
                realm,
                read(realm, code)
                        .filter(shown -> shown.client().equals(client))
                        .filter(shown -> shown.terms().filter(known::equals).isPresent()));
    }

    /** RFC 7636, section 4.6. */
    private static String challenge(String verifier) {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256")
                            .digest(verifier.getBytes(StandardCharsets.US_ASCII));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // each Java has that
        }
    }

    private CompletionStage<Optional<Granted>> signedAgain(Uri realm, KeptGrant kept) {
        return account(realm, kept)
                .map(account -> signed(realm, account, kept))
                .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()));
    }

    private Optional<ShownToken> refreshToken(Uri realm, String client, String token) {
        return read(realm, token)
                .filter(shown -> shown.isForRefresh() && shown.client().equals(client));
    }

    /** Who comes with a token that was used before may have stolen it, or it was stolen from. */
    private Optional<KeptGrant> turned(Draft draft, Uri realm, ShownToken shown) {
        Optional<KeptGrant> kept = kept(draft, realm, shown);
        if (kept.isEmpty()) {
            return Optional.empty();
        }
        KeptGrant before = kept.get();
        if (before.turn() != shown.turn().orElseThrow()
                || !hasSameCredentials(realm, before)
                || !hasSameClient(realm, before)) {
            draft.remove(before.recordId(realm));
            return Optional.empty();
        }
        var next =
                new KeptGrant(
                        before.id(),
                        before.username(),
                        before.client(),
                        before.device(),
                        before.turn() + 1,
                        now(),
                        now() + settings.refreshS(),
                        true,
                        before.binding(),
                        before.clientAccount());
        draft.put(next.recordId(realm), next.json());
        return Optional.of(next);
    }

    @Override
    public CompletionStage<Void> revoke(Uri realm, String client, String token) {
        Optional<ShownToken> shown =
                read(realm, token).filter(found -> found.client().equals(client));
        return operations.perform(
                (draft, happenings) ->
                        shown.flatMap(found -> kept(draft, realm, found))
                                .ifPresent(kept -> draft.remove(kept.recordId(realm))));
    }

    /** All tokens that a user has at a client end. */
    public CompletionStage<Void> revokeAll(Uri realm, String client, String username) {
        String name = directory.enabled(realm, username).map(Account::username).orElse(username);
        return operations.perform(
                (draft, happenings) ->
                        kept(draft, realm, name).stream()
                                .filter(kept -> kept.client().equals(client))
                                .forEach(kept -> draft.remove(kept.recordId(realm))));
    }

    /** What may be told of a refresh token; empty if it is not good. */
    public Optional<Map<String, Object>> lookUp(Uri realm, String client, String refreshToken) {
        return refreshToken(realm, client, refreshToken)
                .flatMap(
                        shown ->
                                kept(records, realm, shown)
                                        .filter(kept -> kept.turn() == shown.turn().orElseThrow()))
                .map(KeptGrant::shown);
    }

    @Override
    public Optional<Map<String, Object>> describe(Uri realm, String token) {
        return read(realm, token)
                .filter(shown -> shown.terms().isEmpty())
                .filter(shown -> isKept(realm, shown))
                .map(shown -> shown.description(realm.toString()));
    }

    private boolean isKept(Uri realm, ShownToken shown) {
        return kept(records, realm, shown)
                .filter(kept -> shown.turn().isEmpty() || shown.turn().get() == kept.turn())
                .filter(kept -> hasSameCredentials(realm, kept))
                .isPresent();
    }

    @Override
    public List<Map<String, Object>> keys(Uri realm) {
        return keys.publicKeys(realm);
    }

    @Override
    public Optional<Party> party(Uri realm, String username) {
        return directory.enabled(realm, username).map(Account::user).map(Tokens::party);
    }

    @Override
    public Optional<Party> party(Uri realm, Identity user) {
        return directory
                .guard(realm)
                .flatMap(guard -> guard.account(user))
                .map(Account::user)
                .map(Tokens::party);
    }

    private static Party party(UserRecord user) {
        return new Party(
                user.groups().contains(Members.CLIENTS),
                user.groups().contains(Members.OWNERS),
                user.meta().get("redirect_uris") instanceof List<?> uris
                        ? uris.stream().map(String::valueOf).toList()
                        : List.of());
    }
}
