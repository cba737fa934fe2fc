package io.patchbay.store;

import io.patchbay.store.backup.BackupFile;
import io.patchbay.store.backup.BackupKey;
import io.patchbay.store.file.CorruptStoreException;
import io.patchbay.store.file.StoreFiles;
import io.patchbay.store.file.StoreSalvager;
import io.patchbay.store.file.StoredRecord;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
              salvage FOLDER                       copy the readable records to a new file; the old one is kept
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

    private int check(Path directory) throws IOException {
        requireStore(directory);
        var records = new ArrayList<StoredRecord>();
        try (var opened = StoreFiles.open(directory, "", records::add)) {
            int corrupt = reportCorrupt(records);
            out.printf(
                    "%d records, %d of them corrupt, in %d bytes%n",
                    records.size(), corrupt, opened.fileBytes());
            return corrupt == 0 ? 0 : 3;
        }
    }

    private int salvage(Path directory) throws IOException {
        requireStore(directory);
        var records = new ArrayList<StoredRecord>();
        List<String> problems = StoreSalvager.read(directory, records::add);
        int corrupt = reportCorrupt(records);
        records.replaceAll(record -> record.isIntact() ? record : record.quarantined());
        problems.forEach(out::println);
        if (records.isEmpty() && !problems.isEmpty()) {
            err.println(
                    "no records are readable, and the store was left unchanged; restore a backup");
            return 3;
        }
        Path file = StoreSalvager.replace(directory, records);
        out.printf(
                "%d records, %d of them corrupt, written to %s%n",
                records.size(), corrupt, file.getFileName());
        return 0;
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

    private int restore(Path directory, Path backup, Optional<BackupKey> key) throws IOException {
        var records = new ArrayList<StoredRecord>();
        try {
            BackupFile.read(backup, key, records::add);
        } catch (IOException e) {
            throw new IOException(backup + " cannot be restored: " + e.getMessage(), e);
        }
        Path file = StoreSalvager.replace(directory, records);
        out.printf("%d records restored to %s%n", records.size(), file.getFileName());
        return 0;
    }

    private static void requireStore(Path directory) throws IOException {
        if (!StoreSalvager.isStore(directory)) {
            throw new IOException("there is no store in " + directory);
        }
    }

    /** Prints the corrupt records and returns their number. */
    private int reportCorrupt(List<StoredRecord> records) {
        List<StoredRecord> corrupt = records.stream().filter(record -> !record.isIntact()).toList();
        corrupt.forEach(
                record -> out.printf("corrupt: map %s, key %s%n", record.map(), record.key()));
        return corrupt.size();
    }
}
