package io.patchbay.spi.store;

import java.nio.file.Path;
import java.time.Instant;

/**
 * The metadata of a backup.
 *
 * @param file the backup file
 * @param created the creation time
 * @param incarnation the {@linkplain Store#incarnation incarnation} of the store that was backed up
 * @param records the number of records
 * @param bytes the size of the backup
 */
public record BackupSummary(
        Path file, Instant created, String incarnation, long records, long bytes) {}
