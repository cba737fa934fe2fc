package io.patchbay.store;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.store.backup.BackupKey;
import io.patchbay.support.memory.MemoryPolicy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The settings of the store. */
@SettingsFile(pid = StoreComponent.PID)
@Description("The store of this node and its backups. See docs/guides/backup-and-upgrade.md.")
record StoreSettings(
        @Setting(key = "data.dir", byDefault = "data/store", restart = true, writable = true)
                @Description("Directory of the store's files.")
                Path directory,
        @Setting(key = "value.limit", byDefault = "4MiB", min = "1KiB", max = "64MiB")
                @Description("Maximum size of a value.")
                int valueLimit,
        @Setting(key = "write.queue.limit", byDefault = "64MiB", min = "1KiB", max = "1024GiB")
                @Description(
                        "Maximum size of the write queue, capped at 1/64 of the heap."
                                + " Further writes are rejected.")
                long writeQueueLimit,
        @Setting(key = "backup.dir", byDefault = "data/backup", writable = true)
                @Description(
                        "Directory in which backups are created and from which they are restored.")
                Path backupDirectory,
        @Setting(key = "backup.key.file")
                @Description(
                        "File with a key of 64 hexadecimal digits (`openssl rand -hex 32`)."
                                + " If set, backups are encrypted.")
                Optional<Path> backupKeyFile) {

    StoreSettings {
        writeQueueLimit = Math.min(writeQueueLimit, MemoryPolicy.STORE_WRITE_QUEUE.bytes());
        try {
            readKey(backupKeyFile);
        } catch (IOException e) {
            require(false, "backup.key.file", "a readable file with a key: " + e.getMessage());
        }
    }

    /** Reads the key with which backups are encrypted, if there is one. */
    Optional<BackupKey> backupKey() throws IOException {
        return readKey(backupKeyFile);
    }

    private static Optional<BackupKey> readKey(Optional<Path> file) throws IOException {
        return file.isEmpty() ? Optional.empty() : Optional.of(BackupKey.read(file.get()));
    }
}
