package io.patchbay.store;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.optional;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.anyOf;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementEvents;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.Schema;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.store.BackupSummary;
import io.patchbay.spi.store.Store;
import io.patchbay.store.backup.BackupFile;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Implements {@code bondy.backup.*}. All backups are confined to one directory. Operations continue
 * after the call returns and report their outcome through events.
 */
@Component(
        name = "io.patchbay.store.backup",
        configurationPid = StoreComponent.PID,
        // The management bundle would otherwise activate it while its own events are unavailable.
        immediate = true,
        service = ManagementProcedures.class)
public final class BackupProcedures implements ManagementProcedures {
    private static final String TOPIC_PREFIX = "bondy.backup.";
    private static final String FILENAME = "filename";
    private static final String PATH = "path";
    private static final String STATUS = "status";

    private final Path base;
    private final Store store;
    private volatile Path directory;

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable ManagementEvents events;

    private volatile @Nullable BackupJob lastJob;

    @Activate
    public BackupProcedures(
            BundleContext bundle, Map<String, Object> properties, @Reference Store store) {
        this.base = Path.of(Optional.ofNullable(bundle.getProperty("patchbay.base")).orElse("."));
        this.store = store;
        this.directory =
                backupDirectory(properties)
                        .orElseGet(() -> backupDirectory(Map.of()).orElseThrow());
    }

    @Modified
    void modified(Map<String, Object> properties) {
        directory = backupDirectory(properties).orElse(directory);
    }

    /**
     * Returns the backup directory, or empty if the configuration is invalid, which the store
     * component logs.
     */
    private Optional<Path> backupDirectory(Map<String, Object> properties) {
        try {
            Path configured =
                    SettingsBinder.bind(StoreSettings.class, properties, base).backupDirectory();
            return Optional.of(configured.toAbsolutePath().normalize());
        } catch (ConfigException e) {
            return Optional.empty();
        }
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        Schema location = object("Backup").optional(STRING, PATH).closed();
        Schema file = object("BackupFile").required(STRING, FILENAME).closed();
        Schema status =
                object("BackupStatus")
                        .optional(STRING, FILENAME, STATUS)
                        .optional(anyOf(INTEGER, STRING), "timestamp")
                        .optional(INTEGER, "bytes")
                        .optional(BOOLEAN, "encrypted");
        return List.of(
                onMaster("backup.create", "Start a backup of the store", optional("info", location))
                        .onNode()
                        .returns(status)
                        .route("POST /services/create_backup")
                        .answers(this::create),
                onMaster("backup.restore", "Start to restore a backup", required("info", file))
                        .onNode()
                        .returns(status)
                        .route("POST /services/restore_backup")
                        .answers(this::restore),
                onMaster("backup.status", "Get the status of a backup", optional("info", file))
                        .onNode()
                        .returns(status)
                        .route("GET /services/backup_status")
                        .answers(this::status));
    }

    private Map<String, Object> create(ManagementCall call) {
        Instant now = Instant.now();
        String name = "patchbay_backup." + now.toEpochMilli() + ".bak";
        Path file = resolveInBackupDirectory(PATH, infoField(call, PATH).orElse("")).resolve(name);
        return startJob(new BackupJob("backup", "", file, now), store::backup);
    }

    private Map<String, Object> restore(ManagementCall call) {
        Path file = requireExistingFile(call);
        return startJob(new BackupJob("restore", "restore_", file, Instant.now()), store::restore);
    }

    private Map<String, Object> startJob(
            BackupJob job, Function<Path, CompletionStage<BackupSummary>> operation) {
        CompletableFuture<BackupSummary> done = operation.apply(job.file).toCompletableFuture();
        if (done.isCompletedExceptionally()) {
            throw ManagementError.exception(
                    ManagementError.TOO_MANY_REQUESTS,
                    String.valueOf(done.exceptionNow().getMessage()));
        }
        lastJob = job;
        publishEvent(job, "started");
        done.whenComplete(
                (summary, failure) -> {
                    job.complete(failure);
                    publishEvent(job, failure == null ? "finished" : "failed");
                });
        long timestamp = job.started.getEpochSecond();
        return Map.of(FILENAME, job.file.toString(), "timestamp", timestamp);
    }

    private void publishEvent(BackupJob job, String event) {
        ManagementEvents publisher = events;
        if (publisher != null) {
            Uri topic = Uri.of(TOPIC_PREFIX + job.topicPrefix + event);
            publisher.publish(RealmDirectory.MASTER, topic, Payload.of(job.file.toString()));
        }
    }

    /** Returns the status of the current job or of the given file. */
    private Map<String, Object> status(ManagementCall call) {
        BackupJob job = lastJob;
        if (!call.has("info") || call.dictArg("info").isEmpty()) {
            return job == null || job.isDone() ? Map.of(STATUS, "idle") : job.status();
        }
        if (job != null
                && job.isRunningOrFailedFor(resolveInBackupDirectory(FILENAME, filename(call)))) {
            return job.status();
        }
        Path file = requireExistingFile(call);
        try {
            BackupFile.Metadata metadata = BackupFile.readMetadata(file);
            return Map.of(
                    FILENAME,
                    file.toString(),
                    "timestamp",
                    metadata.created().getEpochSecond(),
                    "encrypted",
                    metadata.isEncrypted(),
                    "bytes",
                    metadata.bytes());
        } catch (IOException e) {
            throw invalidValue(FILENAME, "cannot read backup '" + file + "': " + e.getMessage());
        }
    }

    private Path requireExistingFile(ManagementCall call) {
        Path file = resolveInBackupDirectory(FILENAME, filename(call));
        if (!Files.isRegularFile(file)) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND, "file '" + file + "' does not exist", FILENAME);
        }
        return file;
    }

    private static String filename(ManagementCall call) {
        Optional<String> filename = infoField(call, FILENAME);
        if (filename.isEmpty()) {
            throw ManagementError.exception(
                    ManagementError.MISSING_REQUIRED_VALUE,
                    "'" + FILENAME + "' is missing",
                    FILENAME);
        }
        return filename.get();
    }

    private static Optional<String> infoField(ManagementCall call, String field) {
        Object value = call.has("info") ? call.dictArg("info").get(field) : null;
        if (value != null && !(value instanceof String)) {
            throw ManagementError.exception(
                    ManagementError.INVALID_DATATYPE, "'" + field + "' is not a string", field);
        }
        return Optional.ofNullable((String) value);
    }

    /** Resolves a path and rejects it if it is outside the backup directory. */
    private Path resolveInBackupDirectory(String field, String text) {
        try {
            Path path = directory.resolve(text).normalize();
            if (path.startsWith(directory)) {
                return path;
            }
        } catch (InvalidPathException e) {
            throw invalidValue(field, "'" + field + "' is not a valid path");
        }
        throw invalidValue(
                field, "'" + field + "' is outside the backup directory '" + directory + "'");
    }

    private static WampException invalidValue(String field, String message) {
        return ManagementError.exception(ManagementError.INVALID_VALUE, message, field);
    }
}
