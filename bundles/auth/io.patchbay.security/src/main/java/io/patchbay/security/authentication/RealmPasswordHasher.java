package io.patchbay.security.authentication;

import io.patchbay.security.definition.BlockingPasswordHasher;
import io.patchbay.security.operation.AsyncPasswordHasher;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.password.PasswordOptions;
import io.patchbay.security.password.PasswordRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.wamp.Uri;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Hashes passwords with their realm's options. Passwords from the static realm file are hashed on
 * the calling thread, with salts derived from the realm and username; all others on the hash
 * executor.
 *
 * @param executor supplies the current hash executor, which is replaced on reconfiguration
 */
public record RealmPasswordHasher(Supplier<PasswordHashExecutor> executor)
        implements BlockingPasswordHasher, AsyncPasswordHasher {
    public RealmPasswordHasher(PasswordHashExecutor executor) {
        this(() -> executor);
    }

    @Override
    public CompletionStage<Map<String, Object>> hash(String password, RealmRecord realm) {
        return executor.get()
                .hash(realm.uri(), password, realm.passwordOptions())
                .thenApply(PasswordRecord::toMap);
    }

    @Override
    public CompletionStage<Boolean> verify(
            Uri realm, Map<String, Object> passwordHash, String password) {
        return passwordHash.isEmpty()
                ? CompletableFuture.completedStage(false)
                : executor.get().verify(realm, PasswordRecord.of(passwordHash), password);
    }

    @Override
    public Map<String, Object> hashBlocking(
            String username, String password, Uri realm, PasswordOptions options) {
        return executor.get()
                .hashDeterministic(realm.toString(), username, password, options)
                .toMap();
    }
}
