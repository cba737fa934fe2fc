package io.patchbay.store;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.store.backup.BackupKey;
import io.patchbay.support.memory.MemoryPolicy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Validated store configuration.
 *
 * @param directory the directory of the store files
 * @param valueLimit the maximum size of a value, in bytes
 * @param writeQueueLimit the maximum size of the write queue, in bytes
 * @param backupDirectory the directory used by the backup procedures
 * @param backupKey the backup encryption key, if any
 */
record StoreSettings(
        Path directory,
        int valueLimit,
        long writeQueueLimit,
        Path backupDirectory,
        Optional<BackupKey> backupKey) {
    private static final String KEY_FILE = "backup.key.file";
    private static final int MIN_LIMIT = 1024;

    /** A practical upper bound for one MVStore page. */
    private static final int MAX_VALUE_LIMIT = 64 << 20;

    private static final long MAX_WRITE_QUEUE_LIMIT = 1L << 40;

    /** A queued commit holds its values twice, so the queue uses at most 1/16 of the heap. */
    static final long HEAP_SHARE = MemoryPolicy.STORE_WRITE_QUEUE.bytes();

    /**
     * Parses and validates the configuration.
     *
     * @param base the directory against which relative paths are resolved
     * @throws io.patchbay.api.config.ConfigException if a value is invalid
     */
    static StoreSettings of(Map<String, ?> properties, Path base) {
        var settings =
                ComponentConfig.read(StoreComponent.PID, StoreComponent.Config.class, properties);
        return new StoreSettings(
                base.resolve(requirePath(settings, "data.dir")),
                settings.getInt("value.limit.bytes", MIN_LIMIT, MAX_VALUE_LIMIT),
                Math.min(
                        settings.getLong(
                                "write.queue.limit.bytes", MIN_LIMIT, MAX_WRITE_QUEUE_LIMIT),
                        HEAP_SHARE),
                base.resolve(requirePath(settings, "backup.dir")),
                settings.getPath(KEY_FILE).map(file -> readKey(base.resolve(file), settings)));
    }

    private static Path requirePath(ConfigReader settings, String key) {
        return settings.getPath(key).orElseThrow(() -> settings.invalid(key, "a path"));
    }

    private static BackupKey readKey(Path file, ConfigReader settings) {
        try {
            return BackupKey.read(file);
        } catch (IOException e) {
            throw settings.invalid(KEY_FILE, "a readable file with a key: " + e.getMessage());
        }
    }
}
