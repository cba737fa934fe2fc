package io.patchbay.security.file;

import io.patchbay.api.config.ConfigException;
import io.patchbay.security.definition.BlockingPasswordHasher;
import io.patchbay.security.definition.RealmDefinition;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordReferenceException;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.reload.FileOwnership;
import io.patchbay.support.reload.FileReloader;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies the realm file by the rule of {@link FileOwnership}. An invalid file changes nothing. Not
 * thread-safe; blocks on the store.
 */
public final class RealmFileWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RealmFileWatcher.class);

    /** Begins the internal records that hold the digest of each node's last valid file. */
    private static final String ACCEPTED = "realm_file/accepted/";

    private final FileReloader reloader;
    private final FileOwnership ownership;
    private final boolean isRequired;
    private final SecurityRepository repository;
    private final BlockingPasswordHasher hasher;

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
        this.ownership = new FileOwnership(repository.store(), "realms");
        this.repository = repository;
        this.hasher = hasher;
        this.reloader = new FileReloader(file, this::load);
    }

    /** Applies the edits of the file that need no confirmation. */
    public void reloadIfChanged() {
        reloader.poll();
        ownership.poll();
    }

    public FileOwnership ownership() {
        return ownership;
    }

    /** Drops the pending plan and the problems of the file. Thread-safe. */
    @Override
    public void close() {
        ownership.close();
        reloader.close();
    }

    /** Returns the error until a valid file has been applied. Thread-safe. */
    public Optional<String> unmetCondition() {
        return reloader.unmetCondition();
    }

    private void load(Path file) throws IOException {
        ownership.withdraw();
        if (!repository.contains(RecordId.MASTER_CREATED)) {
            ownership.claim(); // even if the file is invalid, so that its correction is applied
        }
        if (!isRequired && FileReloader.isAbsent(file)) {
            LOG.error("Realm file {} does not exist; realms are unchanged", file);
            return;
        }
        FileReloader.requireExists(file, "realms.file");
        var content = new RealmFile(file);
        byte[] digest = content.digest();
        if (wasAccepted(digest)) {
            // The management API may have deleted a record to which the file refers.
            reloader.markLoaded();
        }
        Set<RecordId> declared =
                ownership.loadedKeys().stream()
                        .map(RecordId::ofFileKey)
                        .collect(Collectors.toSet());
        List<RealmDefinition> definitions =
                content.read(new RecordsOutsideRealmFile(repository, declared));
        ownership.declare(
                String.valueOf(file.getFileName()),
                new RealmDeclarations(definitions, repository, hasher, this::commit));
        RecordId accepted = RecordId.internal(ACCEPTED + repository.store().nodeName());
        if (!repository.hasValue(accepted, digest)) {
            repository.commit(List.of(accepted.put(digest)), WriteOrigin.GENERATED);
        }
        List<Uri> realms = definitions.stream().map(each -> each.realm().uri()).toList();
        LOG.info("Loaded realm file {}: {}", file, realms);
        definitions.forEach(each -> warnIfUnreachable(each.realm()));
    }

    private boolean wasAccepted(byte[] digest) {
        return repository.ids(RecordId.INTERNAL, ACCEPTED).stream()
                .anyMatch(id -> repository.hasValue(id, digest));
    }

    /** Bondy ignores sources while security is disabled, so its files may have none. */
    private void warnIfUnreachable(RealmRecord realm) {
        if (Boolean.FALSE.equals(realm.inheritable().securityEnabled())
                && !realm.isPrototype()
                && realm.prototypeUri() == null
                && repository.contains(RecordId.realm(realm.uri()))
                && repository.ids(RecordId.SOURCES, RecordId.prefix(realm.uri())).isEmpty()) {
            LOG.warn(
                    "Realm {} has security disabled but no sources, so no client can join it; add one with 'patchbay source add'",
                    realm.uri());
        }
    }

    private void commit(List<Change> changes) {
        repository.commit(changes, WriteOrigin.FILE).toCompletableFuture().join();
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
        } catch (IOException e) {
            throw new ConfigException(file + ": cannot be read: " + e.getMessage());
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
