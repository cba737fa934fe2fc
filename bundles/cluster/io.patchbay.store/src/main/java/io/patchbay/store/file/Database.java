package io.patchbay.store.file;

import io.patchbay.support.disk.PrivateFiles;

import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteOpenMode;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A connection to the SQLite database of a store. Not thread-safe, and all methods block.
 *
 * <p>SQLite provides atomic and durable commits, but does not detect changed or stale pages. Each
 * record therefore has a checksum, and each commit updates the sum of all checksums.
 */
public final class Database implements Closeable {
    private static final int FORMAT = 1;
    private static final int PAGE_BYTES = 4096;

    /** The size at which the write-ahead log is copied to the database file and reused. */
    static final int LOG_BYTES = 1 << 20;

    /** The number of failed reads in a row after which a salvage expects no further records. */
    private static final int MAX_SALVAGE_FAILURES = 3000;

    private static final String SELECT_CHECKSUM =
            "SELECT substr(content, 1, 4) FROM records WHERE name = ?";
    private static final String DELETE = "DELETE FROM records WHERE name = ?";
    private static final String UPSERT =
            "INSERT INTO records VALUES (?, ?) ON CONFLICT DO UPDATE SET content = excluded.content";

    private static final String SELECT_INDEXED_NAME =
            "SELECT name FROM records INDEXED BY sqlite_autoindex_records_1 WHERE +rowid = ?"
                    + " ORDER BY name";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path file;
    private final Connection connection;

    /** The sum of the checksums in the file, once it has been loaded. */
    private long checksums;

    private boolean hasDamagedIndex;

    private Database(Path file) throws IOException, SQLException {
        NativeLibrary.load();
        var config = new SQLiteConfig();
        // A file that has disappeared, for example with its volume, must not become an empty store.
        config.resetOpenMode(SQLiteOpenMode.CREATE);
        config.setGetGeneratedKeys(false);
        this.file = file;
        this.connection = config.createConnection("jdbc:sqlite:" + file.toUri());
    }

    /** Returns the ID for a new history of the store, in hexadecimal. */
    public static String newIncarnation() {
        return HexFormat.of().toHexDigits(RANDOM.nextLong());
    }

    /** Returns the write-ahead log of a database file. It exists until the database is closed. */
    static Path logOf(Path file) {
        return file.resolveSibling(file.getFileName() + "-wal");
    }

    /** Writes a new database and syncs it. */
    static void create(
            Path file, Map<String, byte @Nullable []> contents, String incarnation, long commit)
            throws IOException {
        try (var database = new Database(PrivateFiles.createFile(file))) {
            database.execute(
                    "PRAGMA journal_mode = MEMORY", // the caller discards an incomplete file
                    "PRAGMA synchronous = OFF",
                    "PRAGMA page_size = " + PAGE_BYTES,
                    "PRAGMA auto_vacuum = FULL", // returns the space of deleted records
                    "PRAGMA user_version = " + FORMAT,
                    "CREATE TABLE records (name BLOB NOT NULL UNIQUE, content BLOB NOT NULL)",
                    "CREATE TABLE state (incarnation TEXT NOT NULL, checksums INTEGER NOT NULL,"
                            + " last_commit INTEGER NOT NULL)",
                    "INSERT INTO state VALUES ('', 0, 0)");
            database.commit(contents, incarnation, commit);
            database.execute("PRAGMA journal_mode = WAL"); // stored in the file
        } catch (SQLException e) {
            throw failure(file, "written", e);
        }
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /**
     * Opens an existing database, which completes or discards the commit of a crashed process.
     *
     * @throws CorruptStoreException if the file is not a database in a supported format
     */
    static Database open(Path file) throws IOException {
        if (!Files.isReadable(file) || !Files.isWritable(file)) {
            throw new IOException(file + " must exist, and be readable and writable");
        }
        // SQLite would take an empty file for a new database, and pad an incomplete page.
        long size = Files.size(file);
        if (size == 0 || (size % PAGE_BYTES != 0 && Files.notExists(logOf(file)))) {
            throw corrupt(file, "is truncated");
        }
        try {
            var database = new Database(file);
            try {
                database.configure();
                database.checkFormat();
                return database;
            } catch (SQLException | RuntimeException e) {
                database.close();
                throw e;
            }
        } catch (SQLException e) {
            throw readFailure(file, e);
        }
    }

    private void configure() throws SQLException {
        execute(
                // Needs no shared memory file, which a full disk or a network volume may refuse.
                "PRAGMA locking_mode = EXCLUSIVE",
                "PRAGMA synchronous = FULL",
                "PRAGMA fullfsync = ON", // on macOS, fsync does not flush the drive's cache
                "PRAGMA temp_store = MEMORY", // the temporary directory may be read-only
                "PRAGMA cell_size_check = ON",
                "PRAGMA wal_autocheckpoint = " + LOG_BYTES / PAGE_BYTES,
                "PRAGMA journal_size_limit = " + LOG_BYTES);
    }

    private void checkFormat() throws SQLException {
        String format = queryValue("PRAGMA user_version");
        if (!format.equals(Integer.toString(FORMAT))) {
            String problem =
                    "unsupported store format %s; this version supports formats up to %d"
                            .formatted(format, FORMAT);
            throw new CorruptStoreException(file.resolveSibling(""), problem);
        }
    }

    /**
     * Visits all records, including those that are not {@link StoredRecord#isIntact()}, and
     * verifies that none is missing or stale. A damaged name is read from the index instead; see
     * {@link #hasDamagedIndex}.
     *
     * @return the incarnation
     * @throws CorruptStoreException if the corruption goes beyond individual values
     */
    public String load(Consumer<StoredRecord> visitor) throws IOException {
        try {
            checkIntegrity();
            loadRecords(visitor);
            String incarnation = queryValue("SELECT incarnation FROM state");
            if (!incarnation.matches("[0-9a-f]{16}")) {
                throw corrupt(file, "has an invalid incarnation");
            }
            return incarnation;
        } catch (SQLException e) {
            throw readFailure(file, e);
        }
    }

    /** Returns the number of the last commit in the file. */
    long lastCommit() throws IOException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT last_commit FROM state")) {
            return rows.next() ? rows.getLong(1) : 0;
        } catch (SQLException e) {
            throw readFailure(file, e);
        }
    }

    private void checkIntegrity() throws SQLException {
        hasDamagedIndex = !queryValue("PRAGMA integrity_check(1)").equals("ok");
        // The quick check is the same, except that it does not compare the index with the table.
        String structure = hasDamagedIndex ? queryValue("PRAGMA quick_check(1)") : "ok";
        if (!structure.equals("ok")) {
            throw corrupt(file, "is damaged: " + structure.replace('\n', ' '));
        }
    }

    private void loadRecords(Consumer<StoredRecord> visitor) throws SQLException {
        // A damaged checksum changes the sum by a known amount. Any other difference means that
        // a record is missing or stale.
        var explainedDifferences = new HashSet<>(Set.of(0L));
        checksums = 0;
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery("SELECT name, content, rowid FROM records")) {
            while (rows.next()) {
                StoredRecord record = recordOf(rows);
                checksums += StoredRecord.storedChecksum(record.content());
                if (!record.isIntact() && !record.isQuarantined()) {
                    explainedDifferences.add(record.checksumError());
                    record = withIndexedName(record, rows.getLong("rowid"));
                }
                visitor.accept(record);
            }
        }
        String committed = queryValue("SELECT checksums FROM state");
        if (explainedDifferences.stream()
                .noneMatch(difference -> committed.equals(Long.toString(checksums - difference)))) {
            throw corrupt(file, "does not have the records of its last commit");
        }
    }

    /** Repairs a corrupt record with the index's copy of its name, if that matches the checksum. */
    private StoredRecord withIndexedName(StoredRecord record, long row) throws SQLException {
        if (!hasDamagedIndex) {
            return record;
        }
        try (PreparedStatement query = connection.prepareStatement(SELECT_INDEXED_NAME)) {
            query.setLong(1, row);
            ResultSet names = query.executeQuery();
            var renamed = new StoredRecord(names.next() ? nameOf(names) : "", record.content());
            return renamed.isIntact() ? renamed : record;
        }
    }

    /**
     * Returns whether {@link #load} found that the index disagrees with the table. SQLite cannot
     * change the affected records, so the file must be replaced before the next commit.
     */
    public boolean hasDamagedIndex() {
        return hasDamagedIndex;
    }

    /**
     * Visits the readable records of a file that may be corrupt.
     *
     * @return a description of each part that cannot be read
     */
    static List<String> salvage(Path file, Consumer<StoredRecord> visitor) throws IOException {
        var problems = new ArrayList<String>();
        try (var database = new Database(file)) {
            // Also makes SQLite accept a file that is shorter than its header says.
            database.execute("PRAGMA locking_mode = EXCLUSIVE", "PRAGMA writable_schema = ON");
            database.salvage(visitor, problems);
        } catch (SQLException e) {
            problems.add(failure(file, "read", e).getMessage());
        }
        return problems;
    }

    private void salvage(Consumer<StoredRecord> visitor, List<String> problems)
            throws SQLException {
        queryValue("SELECT rootpage FROM sqlite_schema"); // fails if nothing can be read
        String sql = "SELECT name, content, rowid FROM records WHERE rowid > ? ORDER BY rowid";
        long position = 0;
        long skipped = 0;
        int failures = 0;
        while (failures < MAX_SALVAGE_FAILURES) {
            try (PreparedStatement query = connection.prepareStatement(sql)) {
                query.setLong(1, position + skipped);
                ResultSet rows = query.executeQuery();
                while (rows.next()) {
                    visitor.accept(recordOf(rows));
                    position = Math.max(position + skipped, rows.getLong("rowid"));
                    skipped = 0;
                    failures = 0;
                }
                return;
            } catch (SQLException e) {
                if (failures++ == 0) {
                    problems.add("cannot read the records after row " + position);
                }
                // Deletions leave gaps between row IDs, so the steps grow.
                skipped += 1 + skipped / 100;
            }
        }
    }

    /**
     * Commits the changes atomically. They are durable when this method returns. An existing file
     * must have been loaded.
     *
     * @param changes the contents by full name; {@code null} removes a record
     * @param incarnation the ID of the history that the commit belongs to
     * @param number the new {@link #lastCommit}
     * @throws IOException if writing fails. The commit may then be complete or absent, and this
     *     connection must be closed.
     */
    void commit(Map<String, byte @Nullable []> changes, String incarnation, long number)
            throws IOException {
        String sql = "UPDATE state SET incarnation = ?, checksums = ?, last_commit = ?";
        try (PreparedStatement update = connection.prepareStatement(sql)) {
            connection.setAutoCommit(false);
            update.setString(1, incarnation);
            checksums += write(changes);
            update.setLong(2, checksums);
            update.setLong(3, number);
            update.executeUpdate();
            connection.setAutoCommit(true); // commits
        } catch (SQLException e) {
            throw failure(file, "written", e);
        }
    }

    /** Writes the changes and returns by how much they change the sum of all checksums. */
    private long write(Map<String, byte @Nullable []> changes) throws SQLException {
        long difference = 0;
        try (PreparedStatement select = connection.prepareStatement(SELECT_CHECKSUM);
                PreparedStatement delete = connection.prepareStatement(DELETE);
                PreparedStatement upsert = connection.prepareStatement(UPSERT)) {
            for (var change : changes.entrySet()) {
                byte[] name = StoredRecord.encodeName(change.getKey());
                select.setBytes(1, name);
                try (ResultSet previous = select.executeQuery()) {
                    if (previous.next()) {
                        difference -= StoredRecord.storedChecksum(bytesOf(previous, 1));
                    }
                }
                byte[] content = change.getValue();
                if (content == null) {
                    delete.setBytes(1, name);
                    delete.executeUpdate();
                } else {
                    upsert.setBytes(1, name);
                    upsert.setBytes(2, content);
                    upsert.executeUpdate();
                    difference += StoredRecord.storedChecksum(content);
                }
            }
        }
        return difference;
    }

    private static StoredRecord recordOf(ResultSet row) throws SQLException {
        return new StoredRecord(nameOf(row), bytesOf(row, 2));
    }

    private static String nameOf(ResultSet row) throws SQLException {
        return ByteBuffer.wrap(bytesOf(row, 1)).asCharBuffer().toString();
    }

    private static byte[] bytesOf(ResultSet row, int column) throws SQLException {
        return Objects.requireNonNullElse(row.getBytes(column), new byte[0]);
    }

    /** Returns the size of the database file and its log. */
    public long fileBytes() {
        return file.toFile().length() + logOf(file).toFile().length();
    }

    void execute(String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Returns the first value of a result as text, which is empty if there is none. */
    String queryValue(String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            return rows.next() ? Objects.requireNonNullElse(rows.getString(1), "") : "";
        }
    }

    /**
     * @throws CorruptStoreException if the error is in the file's content, and not in the access
     */
    private static IOException readFailure(Path file, SQLException cause) {
        return switch (SQLiteErrorCode.getErrorCode(cause.getErrorCode())) {
            // The statements are constant, so a generic error means that the schema has changed.
            case SQLITE_CORRUPT, SQLITE_NOTADB, SQLITE_TOOBIG, SQLITE_ERROR ->
                    throw corrupt(file, "cannot be read: " + cause.getMessage());
            default -> failure(file, "read", cause);
        };
    }

    private static IOException failure(Path file, String access, SQLException cause) {
        return new IOException(
                "%s cannot be %s: %s".formatted(file, access, cause.getMessage()), cause);
    }

    private static CorruptStoreException corrupt(Path file, String problem) {
        return new CorruptStoreException(
                file.resolveSibling(""), file.getFileName() + " " + problem);
    }

    /** Discards an incomplete commit and closes the connection. Has no effect if it is closed. */
    @Override
    public void close() throws IOException {
        try {
            connection.close();
        } catch (SQLException e) {
            throw failure(file, "closed", e);
        }
    }
}
