package io.patchbay.security.operation;

import static io.patchbay.security.operation.OperationExecutor.requireRealm;

import io.patchbay.api.session.WampException;
import io.patchbay.security.key.KeyRing;
import io.patchbay.security.key.SigningKey;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Provides the keys with which realms sign tickets and tokens. Thread-safe and non-blocking. */
public record SigningKeyProvider(StoredRealmDirectory directory, OperationExecutor executor) {

    /**
     * Returns the realm's active key, generating one if it has none. Fails with {@link
     * WampException} if the realm does not exist.
     */
    public CompletionStage<SigningKey> getOrCreate(Uri realm) {
        return ring(realm)
                .first()
                .<CompletionStage<SigningKey>>map(CompletableFuture::completedStage)
                .orElseGet(() -> generate(realm));
    }

    /** Returns the realm's key with the given key ID, if any. */
    public Optional<SigningKey> find(Uri realm, String kid) {
        return ring(realm).find(kid);
    }

    /** Returns {@code false} in the moment between a commit of keys and their first use. */
    public boolean isLoaded(Uri realm) {
        Optional<RealmRecord.Keys> stored = executor.records().realm(realm).map(RealmRecord::keys);
        return directory
                .find(realm)
                .map(StoredRealmSecurity::keyRecord)
                .map(loaded -> loaded.equals(stored.orElse(loaded)))
                .orElse(true);
    }

    /** Returns the public JSON Web Keys of a realm. */
    public List<Map<String, Object>> publicKeys(Uri realm) {
        return ring(realm).publicKeys();
    }

    private KeyRing ring(Uri realm) {
        return directory.find(realm).map(StoredRealmSecurity::keys).orElse(new KeyRing(List.of()));
    }

    private CompletionStage<SigningKey> generate(Uri uri) {
        return executor.submitGenerated(
                (transaction, events) -> {
                    RealmRecord stored = requireRealm(transaction, uri);
                    RealmRecord realm = ensureKey(stored);
                    if (stored.keys().signing().isEmpty()) {
                        transaction.put(RecordId.realm(uri), realm.toJson());
                    }
                    return KeyRing.of(uri, realm.keys().signing()).first().orElseThrow();
                });
    }

    /** Generates a key for each realm that has none. */
    public void generateMissing() {
        for (StoredRealmSecurity security : directory.realms()) {
            if (!security.hasKeys()) {
                generate(security.uri());
            }
        }
    }

    /** Returns the realm with a generated signing key, or unchanged if it has one. */
    static RealmRecord ensureKey(RealmRecord realm) {
        RealmRecord.Keys keys = realm.keys();
        return keys.signing().isEmpty()
                ? realm.withKeys(
                        new RealmRecord.Keys(List.of(SigningKey.generate()), keys.encryption()))
                : realm;
    }
}
