package io.patchbay.store;

import io.patchbay.spi.store.LocalStore;
import io.patchbay.store.backup.BackupFile;
import io.patchbay.store.backup.BackupKey;
import io.patchbay.store.file.CorruptStoreException;
import io.patchbay.store.file.Database;
import io.patchbay.store.file.StoreDirectory;
import io.patchbay.store.file.StoredRecord;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The {@code patchbay store} command, which checks, salvages or restores a store while the router
 * is stopped.
 */
public final class StoreTool {
    private static final String USAGE =
            """
            Usage: patchbay store COMMAND

              check FOLDER                         open the store as the router would and verify its integrity
              salvage FOLDER                       accept a loss and keep the readable records; the old file is kept
              restore FOLDER BACKUP [KEYFILE]      replace all records with those of a backup; the old file is kept

            Exit code 0: success, 1: failure, 2: invalid arguments, 3: the store is corrupt
            """;

    private final PrintStream out;
    private final PrintStream err;

    StoreTool(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    public static void main(String[] arguments) {
        System.exit(new StoreTool(System.out, System.err).run(List.of(arguments)));
    }

    /** Runs the command and returns the exit code. */
    int run(List<String> arguments) {
        try {
            return switch (arguments.isEmpty() ? "" : arguments.getFirst()) {
                case "check" -> arguments.size() == 2 ? check(path(arguments, 1)) : usage();
                case "salvage" -> arguments.size() == 2 ? salvage(path(arguments, 1)) : usage();
                case "restore" -> restore(arguments);
                default -> usage();
            };
        } catch (CorruptStoreException e) {
            err.println(e.getMessage());
            return 3;
        } catch (IOException e) {
            err.println(e.getMessage());
            return 1;
        }
    }

    private static Path path(List<String> arguments, int index) {
        return Path.of(arguments.get(index));
    }

    private int usage() {
        err.print(USAGE);
        return 2;
    }

    private int check(Path path) throws IOException {
        var records = new ArrayList<StoredRecord>();
        try (StoreDirectory directory = acquireExisting(path);
                Database database = directory.open()) {
            database.load(records::add);
            directory.verifyCommits(database);
            if (database.hasDamagedIndex()) {
                out.println("the index is damaged; the router rebuilds it when it starts");
            }
            int corrupt = reportCorrupt(records);
            out.printf(
                    "%d records, %d of them corrupt, in %d bytes%n",
                    records.size(), corrupt, database.fileBytes());
            return corrupt == 0 ? 0 : 3;
        }
    }

    private int salvage(Path path) throws IOException {
        var records = new ArrayList<StoredRecord>();
        try (StoreDirectory directory = acquireExisting(path)) {
            List<String> problems = directory.salvage(records::add);
            int corrupt = reportCorrupt(records);
            records.replaceAll(record -> record.isIntact() ? record : record.quarantined());
            problems.forEach(out::println);
            if (records.isEmpty()) {
                out.println(
                        "no records are readable; the router starts as a new one unless you restore a backup");
            }
            Path file = directory.replace(contentsOf(records));
            out.printf(
                    "%d records, %d of them corrupt, written to %s%n",
                    records.size(), corrupt, file.getFileName());
            return 0;
        }
    }

    private int restore(List<String> arguments) throws IOException {
        return switch (arguments.size()) {
            case 3 -> restore(path(arguments, 1), path(arguments, 2), Optional.empty());
            case 4 -> {
                var key = BackupKey.read(path(arguments, 3));
                yield restore(path(arguments, 1), path(arguments, 2), Optional.of(key));
            }
            default -> usage();
        };
    }

    private int restore(Path path, Path backup, Optional<BackupKey> key) throws IOException {
        var records = new ArrayList<StoredRecord>();
        try {
            BackupFile.read(backup, key, records::add);
        } catch (IOException e) {
            throw new IOException(backup + " cannot be restored: " + e.getMessage(), e);
        }
        try (var directory = StoreDirectory.acquire(path)) {
            Path file = directory.replace(contentsOf(records));
            out.printf("%d records restored to %s%n", records.size(), file.getFileName());
            return 0;
        }
    }

    private static Map<String, byte @Nullable []> contentsOf(List<StoredRecord> records) {
        var contents = new LinkedHashMap<String, byte @Nullable []>();
        records.forEach(record -> contents.put(record.name(), record.content()));
        StoredRecord restored =
                StoredRecord.of(LocalStore.RESTORED_MAP, LocalStore.RESTORED_KEY, new byte[0]);
        contents.put(restored.name(), restored.content());
        return contents;
    }

    private static StoreDirectory acquireExisting(Path path) throws IOException {
        if (!StoreDirectory.containsStore(path)) {
            throw new IOException("there is no store in " + path);
        }
        return StoreDirectory.acquire(path);
    }

    /** Prints the corrupt records that no salvage has quarantined, and returns their number. */
    private int reportCorrupt(List<StoredRecord> records) {
        List<StoredRecord> corrupt =
                records.stream().filter(each -> !each.isIntact() && !each.isQuarantined()).toList();
        corrupt.forEach(
                record -> out.printf("corrupt: map %s, key %s%n", record.map(), record.key()));
        return corrupt.size();
    }
}
