package io.patchbay.security.operation;

import io.patchbay.security.record.RealmRecord;
import io.patchbay.wamp.Uri;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Hashes and verifies passwords without blocking the calling thread. Thread-safe. */
public interface AsyncPasswordHasher {
    /** Hashes a password with the realm's options and returns its stored form. */
    CompletionStage<Map<String, Object>> hash(String password, RealmRecord realm);

    /** Checks a password against a stored hash, for a request to the given realm. */
    CompletionStage<Boolean> verify(Uri realm, Map<String, Object> passwordHash, String password);
}
