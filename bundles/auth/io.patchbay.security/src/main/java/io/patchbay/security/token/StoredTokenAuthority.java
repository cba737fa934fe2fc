package io.patchbay.security.token;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.Identity;
import io.patchbay.security.key.Jws;
import io.patchbay.security.key.SigningKey;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.OperationExecutor.Requester;
import io.patchbay.security.operation.SigningKeyProvider;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.repository.RecordTransaction;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.token.TokenAccount;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.spi.token.TokenBinding;
import io.patchbay.spi.token.TokenKey;
import io.patchbay.spi.token.TokenRecord;
import io.patchbay.spi.token.TokenRecords;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** The {@link TokenAuthority} of the stored realms. Thread-safe. */
public class StoredTokenAuthority implements TokenAuthority {
    /** Covers the gossip of a large cluster. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);

    private static final int MAX_WAITING_REQUESTS = 1000;

    /** A record that is missing for longer was lost, for example in the restore of a backup. */
    private static final Duration MAX_LAG = Duration.ofDays(1);

    private static final String STORED_CLAIM = "stored";

    private final ReplicationWait recordWait;

    /** Separate, because anyone can make up a token that names an unknown key. */
    private final ReplicationWait keyWait;

    private final StoredRealmDirectory directory;
    private final OperationExecutor executor;
    private final SigningKeyProvider keys;
    private final InstantSource clock;

    public StoredTokenAuthority(
            StoredRealmDirectory directory, OperationExecutor executor, InstantSource clock) {
        this(directory, executor, clock, MAX_WAIT);
    }

    public StoredTokenAuthority(
            StoredRealmDirectory directory,
            OperationExecutor executor,
            InstantSource clock,
            Duration maxWait) {
        this.recordWait = new ReplicationWait(MAX_WAITING_REQUESTS, maxWait);
        this.keyWait = new ReplicationWait(MAX_WAITING_REQUESTS, maxWait);
        this.directory = directory;
        this.executor = executor;
        this.keys = new SigningKeyProvider(directory, executor);
        this.clock = clock;
    }

    @Override
    public long now() {
        return clock.instant().getEpochSecond();
    }

    @Override
    public CompletionStage<Signer> signer(Uri realm) {
        return keys.getOrCreate(realm).thenApply(key -> key);
    }

    @Override
    public <T> Optional<T> verify(
            String token, String realmClaim, Function<ConfigReader, T> parser) {
        try {
            return Jws.parse(token)
                    .filter(jws -> isSigned(jws, realmClaim))
                    .map(Jws::claims)
                    .map(parser);
        } catch (ConfigException e) {
            return Optional.empty();
        }
    }

    private boolean isSigned(Jws jws, String realmClaim) {
        Uri realm = RealmRecord.readUri(jws.claims().get(realmClaim));
        return keys.find(realm, jws.kid()).filter(jws::isSignedBy).isPresent();
    }

    @Override
    public Map<String, Object> replicationClaims(TokenKey key) {
        RecordId id = RecordId.of(key);
        String version = executor.store().version(id.map(), id.key());
        return version.isEmpty()
                ? Map.of()
                : Map.of(STORED_CLAIM, Map.of("at", now(), "version", version));
    }

    @Override
    public <T> CompletionStage<Optional<T>> await(
            String token,
            Function<ConfigReader, Optional<TokenKey>> keyOf,
            Supplier<Optional<T>> lookup) {
        Optional<T> found = lookup.get();
        try {
            Jws jws = Jws.parse(token).filter(this::mayBeInTransit).orElse(null);
            TokenKey key = jws == null ? null : keyOf.apply(jws.claims()).orElse(null);
            if (jws == null || key == null || (found.isPresent() && isSettled(key))) {
                return CompletableFuture.completedStage(found);
            }
            // A record can overtake the changes of a third node that admit its holder.
            CompletionStage<Void> arrival =
                    found.isPresent() ? recordWait.until(() -> isSettled(key)) : arrival(jws, key);
            return arrival.thenApply(done -> lookup.get());
        } catch (ConfigException e) {
            return CompletableFuture.completedStage(found);
        }
    }

    private boolean isSettled(TokenKey token) {
        RecordId id = RecordId.of(token);
        return executor.store().isSettled(id.map(), id.key());
    }

    private boolean mayBeInTransit(Jws jws) {
        return jws.claims().has(STORED_CLAIM)
                && jws.claims().get(STORED_CLAIM).get("at").asLong() > now() - MAX_LAG.toSeconds();
    }

    private CompletionStage<Void> arrival(Jws jws, TokenKey token) {
        RecordId id = RecordId.of(token);
        String version = jws.claims().get(STORED_CLAIM).get("version").asString();
        BooleanSupplier hasRecord = () -> executor.store().hasReceived(id.map(), id.key(), version);
        SigningKey key = keys.find(token.realm(), jws.kid()).orElse(null);
        if (key == null) {
            return keyWait.until(() -> hasRecord.getAsBoolean() && keys.isLoaded(token.realm()));
        }
        return hasRecord.getAsBoolean() || !jws.isSignedBy(key)
                ? CompletableFuture.completedStage(null)
                : recordWait.until(hasRecord);
    }

    @Override
    public List<Map<String, Object>> publicKeys(Uri realm) {
        return keys.publicKeys(realm);
    }

    @Override
    public Optional<TokenAccount> account(Uri realm, String authid) {
        return directory.account(realm, authid).map(StoredTokenAuthority::view);
    }

    @Override
    public Optional<TokenAccount> account(Uri realm, Identity user) {
        return directory
                .find(realm)
                .flatMap(security -> security.account(user))
                .map(StoredTokenAuthority::view);
    }

    @Override
    public void checkUnknownName(String authid) {
        if (!executor.store().peerNames().isEmpty()) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND,
                    "this node knows no user, alias or credential of '" + authid + "'",
                    "authid");
        }
    }

    private static TokenAccount view(Account account) {
        return view(account, account.id());
    }

    private static TokenAccount view(Account account, String id) {
        UserRecord user = account.user();
        return new TokenAccount(
                id,
                user.username(),
                account.isEnabled(),
                user.ssoRealmUri(),
                user.groups(),
                user.meta());
    }

    @Override
    public Identity admit(Uri realm, Identity claimed) {
        JoinDecision decision =
                directory
                        .find(realm)
                        .map(security -> security.authorizeJoin(claimed, Dict.EMPTY))
                        .orElse(JoinDecision.AUTHENTICATION_FAILED);
        if (decision instanceof JoinDecision.Admitted admitted) {
            return admitted.identity();
        }
        throw ManagementError.exception(
                WampError.AUTHENTICATION_FAILED,
                directory
                        .find(realm)
                        .flatMap(security -> security.explainRejection(claimed))
                        .orElse("the realm does not admit the user"));
    }

    @Override
    public Optional<TokenBinding> bind(Uri realm, Identity user, long session) {
        return directory.find(realm).flatMap(security -> security.bind(user, session));
    }

    @Override
    public Optional<TokenAccount> holder(Uri realm, String username, TokenBinding binding) {
        return directory
                .exactAccount(realm, username)
                .filter(account -> account.holds(binding, realm))
                .map(account -> view(account, binding.accountIn(realm).orElse(account.id())));
    }

    @Override
    public Set<String> expandGroups(Uri realm, List<String> groups) {
        return directory
                .find(realm)
                .map(security -> security.policy().expandGroups(groups))
                .orElse(Set.of());
    }

    @Override
    public Set<String> ownGroups(Uri realm, List<String> groups) {
        return directory
                .find(realm)
                .map(security -> security.policy().ownGroups(groups))
                .orElse(Set.of());
    }

    @Override
    public Optional<Uri> ssoRealm(Uri realm) {
        return directory.find(realm).map(security -> security.policy().ssoRealm());
    }

    @Override
    public Map<String, Object> info(Uri realm) {
        return executor.records().realm(realm).map(RealmRecord::info).orElse(Map.of());
    }

    @Override
    public TokenRecords records() {
        return new Reader(executor.records());
    }

    @Override
    public <T> CompletionStage<T> update(
            Uri realm, String requester, Function<TokenRecords.Transaction, T> change) {
        return executor.submit(
                new Requester(realm, requester),
                (transaction, events) -> change.apply(new Writer(transaction)));
    }

    @Override
    public TokenRecord reference(TokenKey key, String id) {
        return RecordId.of(key).token(id);
    }

    @Override
    public boolean keepsExpiredSessions(Uri issuer) {
        return directory.realms().stream()
                .anyMatch(
                        realm ->
                                realm.usesUsersOf(issuer) && !realm.policy().closesOnTokenExpiry());
    }

    private static class Reader implements TokenRecords {
        private final RecordView view;

        Reader(RecordView view) {
            this.view = view;
        }

        @Override
        public <T> Optional<T> find(TokenKey key, Function<ConfigReader, T> parser) {
            return view.find(RecordId.of(key), parser);
        }

        @Override
        public <T> List<T> findAll(
                TokenKind kind, Uri realm, String holder, Function<ConfigReader, T> parser) {
            return view.findAll(RecordId.mapOf(kind), RecordId.userPrefix(realm, holder), parser);
        }
    }

    private static final class Writer extends Reader implements TokenRecords.Transaction {
        private final RecordTransaction transaction;

        Writer(RecordTransaction transaction) {
            super(transaction);
            this.transaction = transaction;
        }

        @Override
        public void put(TokenKey key, Map<String, Object> json) {
            transaction.put(RecordId.of(key), json);
        }

        @Override
        public void remove(TokenKey key) {
            transaction.remove(RecordId.of(key));
        }

        @Override
        public void discard(TokenKey key) {
            transaction.discard(RecordId.of(key));
        }

        @Override
        public void revokeUnseen(TokenKind kind, Uri realm, String holder, String scope) {
            String name = PrincipalNames.normalize(holder);
            transaction.revokeScope(RecordId.revocation(RecordId.mapOf(kind), realm, name, scope));
        }
    }
}
