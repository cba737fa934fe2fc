package io.patchbay.security.authentication;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.ScramKey;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.session.Identity;
import io.patchbay.security.password.PasswordRecord;
import io.patchbay.security.realm.Account;
import io.patchbay.spi.realm.AutobahnScramPrincipal;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/** The principal of a stored user. Missing credentials are replaced with dummy values. */
final class StoredUserPrincipal implements AutobahnScramPrincipal {

    private final Account account;

    private final UnknownUserPrincipal dummy;
    private final BiConsumer<Account, String> onPasswordVerified;
    private final Optional<PasswordRecord> password;

    /**
     * @param onPasswordVerified receives the clear-text password after it was verified
     */
    StoredUserPrincipal(
            Account account,
            UnknownUserPrincipal dummy,
            BiConsumer<Account, String> onPasswordVerified) {
        this.onPasswordVerified = onPasswordVerified;

        this.account = account;

        this.dummy = dummy;
        Map<String, Object> stored = account.credentialOwner().passwordHash();
        this.password =
                stored.isEmpty() ? Optional.empty() : Optional.of(PasswordRecord.of(stored));
    }

    @Override
    public String username() {
        return account.username();
    }

    @Override
    public boolean has(CredentialType credential) {
        return switch (credential) {
            case PASSWORD, SCRAM -> password.isPresent();
            case CRA -> password.map(PasswordRecord::cra).isPresent();
            case KEY -> !account.credentialOwner().authorizedKeys().isEmpty();
        };
    }

    @Override
    public CompletionStage<Boolean> verifyPassword(String candidate) {
        return password.map(stored -> verify(stored, candidate))
                .orElseGet(() -> dummy.verifyPassword(candidate));
    }

    private CompletionStage<Boolean> verify(PasswordRecord stored, String candidate) {
        return dummy.hashExecutor()
                .verify(dummy.realm(), stored, candidate)
                .thenApply(
                        valid -> {
                            if (valid) {
                                onPasswordVerified.accept(account, candidate);
                            }
                            return valid;
                        });
    }

    @Override
    public CraKey cra() {
        return password.map(PasswordRecord::cra).orElseGet(dummy::cra);
    }

    @Override
    public ScramKey scram() {
        return password.map(PasswordRecord::scram).orElseGet(dummy::scram);
    }

    @Override
    public ScramKey autobahnScram() {
        return password.map(PasswordRecord::autobahnScram).orElseGet(dummy::scram);
    }

    @Override
    public List<byte[]> authorizedKeys() {
        return account.credentialOwner().authorizedKeys().stream()
                .map(HexFormat.of()::parseHex)
                .toList();
    }

    @Override
    public CompletionStage<Optional<Identity>> verifyToken(
            TokenKind kind, String token, String method) {
        return dummy.tokenAuthenticator().authenticate(kind, token, method, username()::equals);
    }
}
