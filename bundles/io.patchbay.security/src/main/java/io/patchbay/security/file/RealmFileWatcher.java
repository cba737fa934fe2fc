package io.patchbay.security.file;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.security.definition.BlockingPasswordHasher;
import io.patchbay.security.definition.RealmDefinition;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordReferenceException;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.reload.FileOwnership;
import io.patchbay.support.reload.FileReloader;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Applies changes in the static realm file to the store. An invalid file changes nothing. Not
 * thread-safe; blocks on the store.
 */
public final class RealmFileWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(RealmFileWatcher.class);

    private final FileReloader reloader;
    private final FileOwnership ownership;
    private final boolean isRequired;
    private final SecurityRepository repository;
    private final BlockingPasswordHasher hasher;
    private volatile BiConsumer<Uri, String> listener = (realm, username) -> {};

    /** Whether the store was initialized by another node and this node has no baseline yet. */
    private boolean isJoining;

    /** Creates a watcher for a file that may be absent. */
    public RealmFileWatcher(
            Path file, SecurityRepository repository, BlockingPasswordHasher hasher) {
        this(file, false, repository, hasher);
    }

    /**
     * Creates a watcher.
     *
     * @param isRequired whether a missing file is treated like an invalid one
     */
    public RealmFileWatcher(
            Path file,
            boolean isRequired,
            SecurityRepository repository,
            BlockingPasswordHasher hasher) {
        this.isRequired = isRequired;
        this.ownership =
                new FileOwnership(
                        repository.store(),
                        "realms",
                        RecordId.FILE_MARKERS,
                        changes -> repository.commit(changes, WriteOrigin.FILE));
        this.repository = repository;
        this.hasher = hasher;
        this.isJoining =
                repository.bytes(RecordId.MASTER_CREATED).isPresent()
                        && repository.bytes(RecordId.FILE_BASELINE).isEmpty()
                        && repository.fileRecordIds().isEmpty();
        this.reloader = new FileReloader(file, this::load);
    }

    /**
     * Sets the listener that receives the realm and name of each user whose credentials the file
     * changes.
     */
    public void setCredentialsListener(BiConsumer<Uri, String> credentialsListener) {
        listener = credentialsListener;
    }

    /** Applies new edits of the file, and deferred ones that have become due. */
    public void reloadIfChanged() {
        reloader.poll();
        if (ownership.poll()) {
            reloader.reloadIfAccepted();
        }
    }

    /** Reports the alarms about this file. Thread-safe. */
    public void collect(Sink sink) {
        ownership.collect(sink);
    }

    /** Returns the error until a valid file has been applied. Thread-safe. */
    public Optional<String> unmetCondition() {
        return reloader.unmetCondition();
    }

    private void load(Path file) {
        if (!isRequired && Files.notExists(file)) {
            LOG.error("Realm file {} does not exist; realms are unchanged", file);
            ownership.withdraw();
            markBaseline();
            return;
        }
        if (!isJoining) {
            markBaseline(); // even if the file is invalid, so that its correction is applied
        }
        FileReloader.requireExists(file, "realms.file");
        var lookup = new RecordsOutsideRealmFile(repository, repository.fileRecordIds());
        List<RealmDefinition> definitions = new RealmFile(file).read(lookup);
        apply(RealmFileDiff.of(repository, ownership, hasher, definitions, isJoining));
        markBaseline();
        List<Uri> realms = definitions.stream().map(each -> each.realm().uri()).toList();
        LOG.info("Loaded realm file {}: {}", file, realms);
        definitions.forEach(each -> warnIfUnreachable(each.realm()));
    }

    /** Bondy ignores sources while security is disabled, so its files may have none. */
    private void warnIfUnreachable(RealmRecord realm) {
        if (Boolean.FALSE.equals(realm.inheritable().securityEnabled())
                && !realm.isPrototype()
                && realm.prototypeUri() == null
                && repository.ids(RecordId.SOURCES, RecordId.prefix(realm.uri())).isEmpty()) {
            LOG.warn(
                    "Realm {} has security disabled but no sources, so no client can join it; add"
                            + " a source or call bondy.realm.security.disable",
                    realm.uri());
        }
    }

    private void markBaseline() {
        if (repository.bytes(RecordId.FILE_BASELINE).isEmpty()) {
            Change marker = RecordId.FILE_BASELINE.put(new byte[] {'1'});
            repository.commit(List.of(marker), WriteOrigin.FILE).toCompletableFuture().join();
        }
        isJoining = false;
    }

    private void apply(RealmFileDiff.Result diff) {
        List<RecordId> users = usersWithChangedCredentials(diff.changes());
        ownership.commit(diff.plan(), diff.changes());
        users.forEach(user -> listener.accept(user.realm(), user.name()));
    }

    private List<RecordId> usersWithChangedCredentials(List<Change> changes) {
        return changes.stream()
                .filter(change -> change.map().equals(RecordId.USERS))
                .filter(change -> hasChangedCredentials(RecordId.of(change), change.value()))
                .map(RecordId::of)
                .toList();
    }

    private boolean hasChangedCredentials(RecordId id, byte @Nullable [] value) {
        Optional<String> previous =
                repository.find(id, UserRecord::readStored).map(UserRecord::credentialsDigest);
        return value != null
                && previous.isPresent()
                && RecordView.read(id, value, UserRecord::readStored)
                        .filter(updated -> !updated.credentialsDigest().equals(previous.get()))
                        .isPresent();
    }

    /**
     * Validates a realm file without the store. Validation stops at the first reference to a record
     * that the file does not declare, which is returned as a warning because the store may have
     * that record.
     *
     * @throws ConfigException if the file is invalid
     */
    public static List<String> validate(Path file) {
        try {
            new RealmFile(file).read(RecordView.EMPTY);
            return List.of();
        } catch (ConfigException e) {
            boolean isMissingRecord =
                    e instanceof RecordReferenceException reference
                            ? !reference.errorName().equals("already_exists")
                            : e.path().endsWith("/prototype_uri")
                                    || e.path().endsWith("/sso_realm_uri");
            if (!isMissingRecord) {
                throw e;
            }
            return List.of(e.getMessage() + "; this is an error unless the store has that record");
        }
    }
}
