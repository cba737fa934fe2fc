package io.patchbay.security.file;

import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.support.reload.FileOwnership;
import io.patchbay.wamp.Uri;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Defers the edits of the realm file that would delete or restore a realm in part, or delete users
 * that no file declares.
 *
 * @param declaredRealms the realms in this node's file
 */
record RealmGuard(SecurityRepository repository, FileOwnership ownership, Set<Uri> declaredRealms)
        implements FileOwnership.Veto {

    @Override
    public Map<String, String> select(Set<String> edits, Set<String> deferred) {
        var byRealm = new HashMap<Uri, Optional<String>>();
        var vetoes = new HashMap<String, String>();
        for (String key : edits) {
            byRealm.computeIfAbsent(
                            RecordId.ofFileKey(key).realm(), uri -> veto(uri, edits, deferred))
                    .ifPresent(reason -> vetoes.put(key, reason));
        }
        return vetoes;
    }

    private Optional<String> veto(Uri realm, Set<String> edits, Set<String> deferred) {
        RecordId id = RecordId.realm(realm);
        boolean isStored = repository.bytes(id).isPresent();
        boolean isDeclared = declaredRealms.contains(realm);
        if (isStored != isDeclared && deferred.contains(id.fileKey())) {
            return Optional.of("the nodes do not agree on whether realm " + realm + " exists");
        }
        if (isStored
                && !isDeclared
                && edits.contains(id.fileKey())
                && !realm.equals(RealmRecord.MASTER)
                && hasUndeclaredUsers(realm)) {
            return Optional.of(
                    "realm "
                            + realm
                            + " has users that no file declares; declare it again, or delete it"
                            + " with bondy.realm.delete and the option force");
        }
        return Optional.empty();
    }

    private boolean hasUndeclaredUsers(Uri realm) {
        var found = new AtomicBoolean();
        repository.forEach(
                RecordId.USERS,
                RecordId.prefix(realm),
                (id, value) -> found.set(found.get() || !ownership.isFileOwned(id.fileKey())));
        return found.get();
    }
}
