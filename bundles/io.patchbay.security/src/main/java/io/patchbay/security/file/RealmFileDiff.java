package io.patchbay.security.file;

import io.patchbay.api.store.Change;
import io.patchbay.security.record.BlockingPasswordHasher;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.JsonTree;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RealmTree;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.SecurityRepository;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.security.record.UserChanges;
import io.patchbay.security.record.UserDefinition;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Computes the changes that reconcile the store with the static realm file. Records removed from
 * the file are deleted, records created by other means are kept, and unchanged records are not
 * rewritten.
 */
final class RealmFileDiff {
    private final SecurityRepository repository;
    private final UserChanges userChanges;
    private final Map<RecordId, byte[]> desired = new LinkedHashMap<>();
    private final Set<RecordId> previousIds = new HashSet<>();
    private final Map<Uri, RealmRecord> realms = new HashMap<>();

    private RealmFileDiff(SecurityRepository repository, BlockingPasswordHasher hasher) {
        this.repository = repository;
        this.userChanges = new UserChanges(repository, hasher);
    }

    /** Computes the changes. Blocks while hashing the passwords in the file. */
    static List<Change> of(
            SecurityRepository repository, BlockingPasswordHasher hasher, List<RealmTree> trees) {
        var diff = new RealmFileDiff(repository, hasher);
        diff.previousIds.addAll(repository.fileRecordIds());
        trees.forEach(tree -> diff.realms.put(tree.realm().uri(), tree.realm()));
        trees.forEach(diff::addDesired);
        return diff.changes();
    }

    private void addDesired(RealmTree tree) {
        RealmRecord realm = tree.realm();
        Uri uri = realm.uri();
        addDesired(RecordId.realm(uri), withStoredKeys(realm).toJson());
        for (GroupRecord group : tree.groups()) {
            addDesired(RecordId.group(uri, group.name()), group.toJson());
        }
        for (UserDefinition user : tree.users()) {
            addDesired(realm, user);
        }
        for (SourceRecord source : tree.sources()) {
            addDesired(RecordId.source(uri, source), source.toJson());
        }
        for (GrantRecord grant : GrantRecord.splitByPermission(tree.grants())) {
            addDesired(RecordId.grant(uri, grant), grant.toJson());
        }
    }

    private void addDesired(RealmRecord realm, UserDefinition user) {
        Uri sso = user.user().ssoRealmUri();
        userChanges.build(realm, user, realm(sso)).forEach(desired::putIfAbsent);
        if (sso != null) {
            RecordId ssoUserId = RecordId.user(sso, user.user().username());
            repository
                    .bytes(ssoUserId)
                    .filter(value -> previousIds.contains(ssoUserId))
                    .ifPresent(value -> desired.putIfAbsent(ssoUserId, value));
        }
    }

    private void addDesired(RecordId id, Map<String, Object> json) {
        desired.put(id, JsonTree.write(json));
    }

    /** Preserves the realm's stored keys if the file specifies none. */
    private RealmRecord withStoredKeys(RealmRecord realm) {
        RealmRecord stored = repository.realm(realm.uri()).orElse(realm);
        return realm.withKeys(
                new RealmRecord.Keys(
                        realm.keys().signing().isEmpty()
                                ? stored.keys().signing()
                                : realm.keys().signing(),
                        realm.keys().encryption().isEmpty()
                                ? stored.keys().encryption()
                                : realm.keys().encryption()));
    }

    private @Nullable RealmRecord realm(@Nullable Uri uri) {
        if (uri == null) {
            return null;
        }
        RealmRecord declared = realms.get(uri);
        return declared == null ? repository.realm(uri).orElse(null) : declared;
    }

    private List<Change> changes() {
        var changes = new ArrayList<Change>();
        for (RecordId id : previousIds) {
            if (!desired.containsKey(id)) {
                changes.add(SecurityRepository.unmarkInFile(id));
                changes.addAll(removal(id));
            }
        }
        desired.forEach(
                (id, value) -> {
                    if (!previousIds.contains(id)) {
                        changes.add(SecurityRepository.markInFile(id));
                    }
                    if (!repository.hasValue(id, value)) {
                        changes.add(id.put(value));
                    }
                });
        return changes;
    }

    /**
     * Returns the changes that delete a record. The master realm is never deleted, because it is
     * needed to manage the others.
     */
    private List<Change> removal(RecordId id) {
        if (id.equals(RecordId.realm(RealmRecord.MASTER))) {
            return List.of();
        }
        return id.map().equals(RecordId.REALMS)
                ? repository.realmDeletionChanges(id.realm())
                : List.of(id.remove());
    }
}
