package io.patchbay.security.file;

import io.patchbay.security.definition.BlockingPasswordHasher;
import io.patchbay.security.definition.RealmDefinition;
import io.patchbay.security.definition.UserDefinition;
import io.patchbay.security.definition.UserRecordBuilder;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.store.Change;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.reload.FileOwnership;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Computes the record changes for the edits of the static realm file that {@link FileOwnership}
 * selects.
 */
final class RealmFileDiff {
    private static final Logger LOG = LoggerFactory.getLogger(RealmFileDiff.class);
    private static final int MAX_LOGGED_RECORDS = 10;

    private final SecurityRepository repository;
    private final FileOwnership ownership;
    private final DeclarationMerger merger;
    private final BlockingPasswordHasher hasher;
    private final Map<List<Object>, Map<String, Object>> hashCache = new HashMap<>();
    private final UserRecordBuilder userChanges;
    private final UserRecordBuilder userDeclarations;

    /** The records as declared in the file, independent of the store. */
    private final Map<RecordId, byte[]> declarations = new HashMap<>();

    /** The declarations, completed with the stored keys and credentials that they omit. */
    private final Map<RecordId, byte[]> desired = new LinkedHashMap<>();

    private final Set<RecordId> previousIds = new HashSet<>();
    private final Map<Uri, RealmRecord> realms = new HashMap<>();

    /** The edits of the file and the record changes that carry them out. */
    record Result(FileOwnership.Plan plan, List<Change> changes) {}

    private RealmFileDiff(
            SecurityRepository repository, FileOwnership ownership, BlockingPasswordHasher hasher) {
        this.repository = repository;
        this.ownership = ownership;
        this.merger = new DeclarationMerger(repository);
        this.hasher = hasher;
        this.userChanges = new UserRecordBuilder(repository, this::hash);
        this.userDeclarations = new UserRecordBuilder(RecordView.EMPTY, this::hash);
    }

    /**
     * Computes the changes. Blocks while hashing the passwords in the file.
     *
     * @param baselineOnly whether to record the declarations without applying them
     */
    static Result of(
            SecurityRepository repository,
            FileOwnership ownership,
            BlockingPasswordHasher hasher,
            List<RealmDefinition> definitions,
            boolean baselineOnly) {
        var diff = new RealmFileDiff(repository, ownership, hasher);
        diff.previousIds.addAll(repository.fileRecordIds());
        definitions.forEach(
                definition -> diff.realms.put(definition.realm().uri(), definition.realm()));
        definitions.forEach(diff::addDesired);
        FileOwnership.Plan plan = diff.plan(baselineOnly);
        return new Result(plan, diff.changes(plan));
    }

    /** Hashes each password once, although it is needed for the declaration and for the record. */
    private Map<String, Object> hash(
            String username, String password, RealmRecord realm, Map<String, Object> previous) {
        Map<String, Object> hash =
                hashCache.computeIfAbsent(
                        List.of(realm.uri(), username, password),
                        key -> hasher.hashBlocking(username, password, realm, Map.of()));
        return previous.isEmpty() || previous.equals(hash)
                ? hash
                : hasher.hashBlocking(username, password, realm, previous);
    }

    private void addDesired(RealmDefinition definition) {
        RealmRecord realm = definition.realm();
        Uri uri = realm.uri();
        addDesired(RecordId.realm(uri), withStoredKeys(realm).toJson());
        declarations.put(RecordId.realm(uri), RecordJsonCodec.write(realm.toJson()));
        definition.policyRecords().forEach(this::addDesired);
        definition.users().forEach(user -> addDesired(realm, user));
    }

    private void addDesired(RealmRecord realm, UserDefinition user) {
        Uri sso = user.user().ssoRealmUri();
        userDeclarations
                .build(realm, user, user.hasCredentials() ? realm(sso) : null)
                .forEach(declarations::putIfAbsent);
        Map<RecordId, byte[]> records = userChanges.build(realm, user, realm(sso));
        if (!user.hasCredentials() && !isEdited(RecordId.user(realm.uri(), user.username()))) {
            // An unchanged link does not recreate a deleted SSO user.
            records.keySet().removeIf(id -> !id.realm().equals(realm.uri()));
        }
        records.forEach(desired::putIfAbsent);
        if (sso != null) {
            RecordId ssoUserId = RecordId.user(sso, user.username());
            repository
                    .bytes(ssoUserId)
                    .filter(value -> previousIds.contains(ssoUserId))
                    .ifPresent(value -> desired.putIfAbsent(ssoUserId, value));
        }
    }

    private void addDesired(RecordId id, Map<String, Object> json) {
        byte[] value = RecordJsonCodec.write(json);
        desired.put(id, value);
        declarations.put(id, value);
    }

    private byte[] digest(RecordId id) {
        return Hashes.sha256(declaration(id));
    }

    private byte[] declaration(RecordId id) {
        return declarations.getOrDefault(id, new byte[0]);
    }

    private boolean isEdited(RecordId id) {
        return !ownership.isLoaded(id.fileKey(), digest(id));
    }

    /** Preserves the realm's stored keys if the file specifies none. */
    private RealmRecord withStoredKeys(RealmRecord realm) {
        RealmRecord.Keys declared = realm.keys();
        RealmRecord.Keys stored = repository.realm(realm.uri()).orElse(realm).keys();
        return realm.withKeys(
                new RealmRecord.Keys(
                        (declared.signing().isEmpty() ? stored : declared).signing(),
                        (declared.encryption().isEmpty() ? stored : declared).encryption()));
    }

    private @Nullable RealmRecord realm(@Nullable Uri uri) {
        if (uri == null) {
            return null;
        }
        RealmRecord declared = realms.get(uri);
        return declared == null ? repository.realm(uri).orElse(null) : declared;
    }

    private FileOwnership.Plan plan(boolean baselineOnly) {
        var digests = new LinkedHashMap<String, byte[]>();
        desired.keySet().forEach(id -> digests.put(id.fileKey(), digest(id)));
        var guard = new RealmGuard(repository, ownership, Set.copyOf(realms.keySet()));
        return ownership.plan(digests, key -> baselineOnly, guard);
    }

    private List<Change> changes(FileOwnership.Plan plan) {
        var changes = new ArrayList<Change>();
        for (String key : plan.removals()) {
            changes.addAll(removal(RecordId.ofFileKey(key)));
            changes.addAll(merger.removeBase(RecordId.ofFileKey(key)));
        }
        var newRealms = new HashSet<Uri>(); // an edit in a missing realm creates the whole realm
        for (String key : plan.writes()) {
            Uri realm = RecordId.ofFileKey(key).realm();
            if (repository.bytes(RecordId.realm(realm)).isEmpty()) {
                newRealms.add(realm);
            }
        }
        var skipped = new ArrayList<RecordId>();
        desired.forEach(
                (id, value) -> {
                    if (plan.deferred().contains(id.fileKey())) {
                        return;
                    }
                    boolean isWrite = plan.writes().contains(id.fileKey());
                    changes.addAll(baseChanges(id, isWrite));
                    if (repository.hasValue(id, value)) {
                        return;
                    }
                    if (newRealms.contains(id.realm())
                            || repository.corruptIds(id.map()).contains(id)) {
                        changes.add(id.put(value));
                    } else if (isWrite) {
                        changes.add(id.put(merger.merge(id, declaration(id), value)));
                    } else {
                        skipped.add(id);
                    }
                });
        if (!skipped.isEmpty()) {
            LOG.warn(
                    "{} records in the realm file differ from the store and are not applied until"
                            + " they are edited in the file, including {}",
                    skipped.size(),
                    skipped.stream().limit(MAX_LOGGED_RECORDS).toList());
        }
        return changes;
    }

    /** Also adds the base of a declaration that an earlier release applied without storing one. */
    private List<Change> baseChanges(RecordId id, boolean isWrite) {
        boolean lacksBase =
                !isEdited(id) && ownership.isFileOwned(id.fileKey()) && !merger.hasBase(id);
        return isWrite || lacksBase ? merger.putBase(id, declaration(id)) : List.of();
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
