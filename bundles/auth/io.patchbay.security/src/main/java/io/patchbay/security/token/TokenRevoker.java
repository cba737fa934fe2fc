package io.patchbay.security.token;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.token.TokenBinding;
import io.patchbay.spi.token.TokenRecord;
import io.patchbay.spi.token.TokenRecords;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Removes the tickets and OAuth 2 grants that a change of their user has invalidated. That ends
 * their sessions, and keeps them invalid if the realm file restores an identical user. Thread-safe.
 *
 * <p>Every node does this for the records that it knows. The removals are cleanups, so that they do
 * not revoke a successor that another node has stored under the same key.
 */
public final class TokenRevoker implements AutoCloseable {
    /** Bounds the size of one transaction. */
    private static final int MAX_REMOVALS = 1000;

    private final SecurityRepository repository;
    private final OperationExecutor executor;
    private final ListenerRegistration registration;

    /** The fields that the records of all issuers have. */
    private record Token(String id, TokenBinding binding, long removeAt) {
        static Token read(ConfigReader json) {
            return new Token(
                    json.get("id").asString(),
                    TokenBinding.read(json),
                    json.getLong(TokenRecords.REMOVE_AT, Long.MAX_VALUE, 0, Long.MAX_VALUE));
        }
    }

    public TokenRevoker(
            StoredRealmDirectory directory,
            SecurityRepository repository,
            OperationExecutor executor) {
        this.repository = repository;
        this.executor = executor;
        this.registration = repository.listen(this::onCommit);
        directory.addUserListener(this::onUserChanged);
    }

    private void onCommit(List<Change> changes) {
        changes.stream()
                .filter(change -> change.map().equals(RecordId.USERS))
                .map(RecordId::of)
                .forEach(user -> revokeTicketsOfOldCredentials(user.realm(), user.name()));
    }

    private void onUserChanged(StoredRealmSecurity security, Uri realm, String username) {
        if (repository.hasUser(realm, username)) {
            security.exactAccount(username)
                    .ifPresent(account -> revokeUnlinked(security.uri(), account));
            return;
        }
        if (!security.uri().equals(realm)) {
            revokeTicketsOfOldCredentials(security.uri(), username);
        }
        if (security.exactAccount(username).isEmpty()) {
            revoke(find(repository, RecordId.TOKENS, security.uri(), username, binding -> true));
        }
    }

    /** Linking an external identity again must not revive its tokens. */
    private void revokeUnlinked(Uri realm, Account account) {
        Predicate<TokenBinding> isUnlinked =
                binding ->
                        binding.accountIn(realm)
                                .filter(
                                        id ->
                                                ExternalIds.isExternal(id)
                                                        && !account.isIdentifiedBy(id))
                                .isPresent();
        for (String map : List.of(RecordId.TICKETS, RecordId.TOKENS)) {
            revoke(find(repository, map, realm, account.username(), isUnlinked));
        }
    }

    private void revokeTicketsOfOldCredentials(Uri realm, String username) {
        if (repository.ids(RecordId.TICKETS, RecordId.userPrefix(realm, username)).isEmpty()) {
            return;
        }
        executor.executeCleanup(
                (transaction, events) -> {
                    Optional<UserRecord> user = transaction.findUser(realm, username);
                    Uri sso = user.map(UserRecord::ssoRealmUri).orElse(null);
                    Optional<UserRecord> credentialOwner =
                            sso == null ? user : transaction.findUser(sso, username);
                    String current = credentialOwner.map(UserRecord::credentialsDigest).orElse("");
                    find(
                                    transaction,
                                    RecordId.TICKETS,
                                    realm,
                                    username,
                                    binding -> !binding.credentials().equals(current))
                            .forEach(ticket -> transaction.remove(RecordId.of(ticket)));
                });
    }

    /** Removes some of the tickets whose {@link TokenRecords#REMOVE_AT} has passed. */
    public void removeAbandoned(long now) {
        var abandoned = new ArrayList<TokenRecord>();
        for (RecordId id : repository.ids(RecordId.TICKETS, "")) {
            repository
                    .find(id, Token::read)
                    .filter(token -> token.removeAt() <= now && abandoned.size() < MAX_REMOVALS)
                    .ifPresent(token -> abandoned.add(id.token(token.id())));
        }
        revoke(abandoned);
    }

    private static List<TokenRecord> find(
            RecordView view,
            String map,
            Uri realm,
            String username,
            Predicate<TokenBinding> condition) {
        var found = new ArrayList<TokenRecord>();
        for (RecordId id : view.ids(map, RecordId.userPrefix(realm, username))) {
            view.find(id, Token::read)
                    .filter(token -> condition.test(token.binding()))
                    .ifPresent(token -> found.add(id.token(token.id())));
        }
        return found;
    }

    /** Removes the records, except those that a new token has replaced in the meantime. */
    private void revoke(List<TokenRecord> tokens) {
        if (!tokens.isEmpty()) {
            executor.executeCleanup(
                    (transaction, events) ->
                            tokens.stream()
                                    .filter(token -> !transaction.isRevoked(token))
                                    .forEach(token -> transaction.remove(RecordId.of(token))));
        }
    }

    @Override
    public void close() {
        registration.close();
    }
}
