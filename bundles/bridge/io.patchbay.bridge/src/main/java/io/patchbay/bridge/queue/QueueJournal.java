package io.patchbay.bridge.queue;

import io.patchbay.journal.Journal;
import io.patchbay.journal.JournalReader;
import io.patchbay.journal.JournalRecord;
import io.patchbay.journal.RangeSet;
import io.patchbay.support.binary.LengthPrefixed;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.disk.DamageReports;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.PrivateFiles;
import io.patchbay.support.disk.Range;
import io.patchbay.wamp.format.ByteSink;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * The journal of a queue, dead-letter queue or replica, and its replication state. The journal
 * starts at the first unacknowledged record. The state is in a file next to the directory, so each
 * reveals the loss of the other. Thread-safe, within the rules of {@link Journal}.
 */
public final class QueueJournal implements AutoCloseable {
    public static final String STATE_SUFFIX = ".state";
    public static final String DELETED_SUFFIX = ".deleted";

    /** Further ranges are joined, which can only cause duplicates. */
    public static final int MAX_RANGES = 32;

    private static final int MAX_STATE_BYTES = 4096;
    private static final Duration VERIFY_PAUSE = Duration.ofSeconds(5);

    private final Path directory;
    private final Path stateFile;
    private final DataOwner owner;
    private final long segmentBytes;
    private volatile Journal journal;
    private volatile State state;
    private volatile Runnable listener = () -> {};

    /** The value of {@link Journal#holesFound} up to which no repair is expected. */
    private volatile long abandonedHoles = Long.MAX_VALUE;

    private long verifiedPosition;
    private @Nullable Long nextVerifyNanos;
    private boolean isClosed;

    /** The content of the state file. Skipped ranges were passed without reading their records. */
    private record State(long id, String follower, List<Range> skipped, long takenOverBytes) {
        byte[] encode() {
            var sink = new ByteSink();
            sink.putLong(id);
            LengthPrefixed.writeString(sink, follower);
            writeRanges(sink, skipped);
            sink.putLong(takenOverBytes);
            sink.putInt(Hashes.crc32c(sink.array(), 0, sink.length()));
            return Arrays.copyOf(sink.array(), sink.length());
        }
    }

    QueueJournal(Path directory, DataOwner owner, long segmentBytes) throws IOException {
        this.directory = directory;
        this.stateFile = sibling(directory, STATE_SUFFIX);
        this.owner = owner;
        this.segmentBytes = segmentBytes;
        open();
    }

    private static Path sibling(Path directory, String suffix) {
        return directory.resolveSibling(directory.getFileName() + suffix);
    }

    private void open() throws IOException {
        if (Files.exists(sibling(directory, DELETED_SUFFIX))) {
            delete(directory);
        }
        State stored = readState();
        boolean isEmpty = list(directory).isEmpty();
        boolean hasState = Files.exists(stateFile);
        if (hasState && isEmpty) {
            DamageReports.report(owner, directory, 0, "all files are missing");
            Files.delete(stateFile); // a crash must not leave the old ID with a new journal
        }
        journal = Journal.open(directory, segmentBytes, owner);
        if (stored != null && !isEmpty) {
            state = stored;
            return;
        }
        if (!isEmpty && (hasState || journal.end() > 0)) {
            reportState();
        }
        state = new State(0, "", join(List.of(new Range(0, journal.start())), List.of()), 0);
        try {
            regenerateId();
        } catch (IOException e) {
            journal.close();
            throw e;
        }
    }

    /** Reopens the journal, which rejects writes after an error. */
    synchronized void reopen() throws IOException {
        journal.close();
        open();
        verifiedPosition = 0;
    }

    private @Nullable State readState() throws IOException {
        try (var in = Files.newInputStream(stateFile)) {
            var bytes = ByteBuffer.wrap(in.readNBytes(MAX_STATE_BYTES));
            int length = bytes.limit() - Integer.BYTES;
            return length > 0 && bytes.getInt(length) == Hashes.crc32c(bytes.array(), 0, length)
                    ? new State(
                            bytes.getLong(),
                            LengthPrefixed.readString(bytes),
                            readRanges(bytes),
                            bytes.getLong())
                    : null;
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    public static void writeRanges(ByteSink sink, List<Range> ranges) {
        LengthPrefixed.writeList(
                sink,
                ranges,
                range -> {
                    sink.putLong(range.start());
                    sink.putLong(range.end());
                });
    }

    /** Reads at most {@link #MAX_RANGES} ranges, or throws {@link IllegalArgumentException}. */
    public static List<Range> readRanges(ByteBuffer buffer) {
        if (buffer.duplicate().getInt() > MAX_RANGES) {
            throw new IllegalArgumentException("too many ranges");
        }
        return LengthPrefixed.readList(buffer, () -> new Range(buffer.getLong(), buffer.getLong()));
    }

    private void reportState() {
        DamageReports.report(owner, stateFile, 0, "the replication state is corrupt or missing");
    }

    private void update(State updated) throws IOException {
        if (!isClosed && !updated.equals(state)) {
            PrivateFiles.writeAtomically(stateFile, updated.encode());
            state = updated;
        }
    }

    public Journal journal() {
        return journal;
    }

    /** Returns the ID within which positions are comparable. */
    public long id() {
        return state.id;
    }

    /** Assigns a new ID, after which other nodes take over their replicas. */
    public synchronized void regenerateId() throws IOException {
        update(
                new State(
                        ThreadLocalRandom.current().nextLong(),
                        state.follower,
                        state.skipped,
                        state.takenOverBytes));
    }

    /** Returns the ID, as sent to brokers, of the event that ends at a position. */
    static String eventId(long journalId, long end) {
        return Long.toHexString(journalId) + "-" + Long.toHexString(end);
    }

    /** Returns the name of the last follower, or an empty string. */
    public String follower() {
        return state.follower;
    }

    public synchronized void setFollower(String node) throws IOException {
        update(new State(state.id, node, state.skipped, state.takenOverBytes));
    }

    /**
     * Returns the size by which the queue may exceed its limit before it is full. What comes from
     * another node was within the limit there, so moving it must not displace anything.
     */
    public long takenOverBytes() {
        return state.takenOverBytes;
    }

    /** Records durably that records of another node were added. */
    public synchronized void onTakenOver(long bytes) throws IOException {
        setTakenOverBytes(state.takenOverBytes + bytes);
    }

    /** Returns to the configured limit as the queue drains, in a few steps. */
    public synchronized void reduceTakenOverBytes() throws IOException {
        long bytes = journal.end() - journal.start();
        if (2 * bytes < state.takenOverBytes) {
            setTakenOverBytes(bytes);
        }
    }

    private void setTakenOverBytes(long bytes) throws IOException {
        update(new State(state.id, state.follower, state.skipped, bytes));
    }

    /**
     * Records durably that the given ranges, as far as they precede a position, were not delivered.
     */
    public synchronized void markSkipped(List<Range> ranges, long before) throws IOException {
        List<Range> clipped =
                ranges.stream()
                        .map(range -> new Range(range.start(), Math.min(range.end(), before)))
                        .toList();
        update(
                new State(
                        state.id,
                        state.follower,
                        join(state.skipped, clipped),
                        state.takenOverBytes));
    }

    /**
     * Returns the holes and skipped ranges, which no node may discard because of this copy. Call it
     * after reading the start.
     */
    public List<Range> missing() {
        List<Range> holes = journal.holes(); // first, because a hole may be skipped meanwhile
        return join(holes, state.skipped);
    }

    private static List<Range> join(List<Range> first, List<Range> second) {
        var set = new RangeSet();
        first.forEach(range -> set.add(range.start(), range.end()));
        second.forEach(range -> set.add(range.start(), range.end()));
        List<Range> all = set.toList();
        if (all.size() > MAX_RANGES) {
            set.add(all.getFirst().start(), all.get(all.size() - MAX_RANGES).end());
        }
        return set.toList();
    }

    /** Returns the size of the holes. */
    public long holeBytes() {
        return journal.holes().stream().mapToLong(Range::bytes).sum();
    }

    /** Returns whether there is a hole that another node may still fill. */
    public boolean isAwaitingRepair() {
        return journal.holesFound() > abandonedHoles && journal.holeAfter(0) != null;
    }

    /** Lets readers skip holes until {@link Journal#holesFound} exceeds the given value. */
    public void abandonHoles(long holesFound) {
        abandonedHoles = holesFound;
    }

    /** Sets the listener for a new start, end or hole. It must not block. */
    public void setListener(Runnable onChange) {
        listener = onChange;
    }

    /** Runs the listener. */
    public void onChange() {
        listener.run();
    }

    /**
     * Intact records.
     *
     * @param end the position at which to continue
     */
    public record Batch(List<JournalRecord> records, long end) {}

    /** Reads the records that start in a range, until they exceed the given size. */
    public Batch read(long from, long to, int maxBytes) throws IOException {
        var records = new ArrayList<JournalRecord>();
        try (var reader =
                new JournalReader(
                        journal, from, Math.clamp(to - from, 1, JournalReader.BUFFER_BYTES))) {
            long size = 0;
            while (size < maxBytes && reader.position() < to) {
                byte[] bytes = reader.next();
                if (bytes == null) {
                    break;
                }
                var record = JournalRecord.endingAt(reader.position(), bytes);
                if (record.position() >= to) {
                    return new Batch(records, record.position());
                }
                records.add(record);
                size += Journal.HEADER_BYTES + bytes.length;
            }
            return new Batch(records, reader.position());
        }
    }

    /** Checks the next part of the files for damage, and pauses after each pass. */
    public synchronized void verify(long maxBytes, long nowNanos) throws IOException {
        if (isClosed || (nextVerifyNanos != null && nowNanos - nextVerifyNanos < 0)) {
            return;
        }
        journal.verifyMark();
        if (!state.equals(readState())) {
            reportState();
            PrivateFiles.writeAtomically(stateFile, state.encode());
        }
        long from = Math.max(verifiedPosition, journal.start());
        long end = journal.end();
        verifiedPosition = journal.verify(from, from + maxBytes);
        if (verifiedPosition >= end) {
            verifiedPosition = 0;
            nextVerifyNanos = nowNanos + VERIFY_PAUSE.toNanos();
        }
    }

    /**
     * Deletes the files of a closed journal, if any, so that a crash leaves nothing that looks like
     * damage.
     */
    public static void delete(Path directory) throws IOException {
        Path deleted = sibling(directory, DELETED_SUFFIX);
        if (Files.exists(directory)) {
            Files.move(directory, deleted);
        }
        Files.deleteIfExists(sibling(directory, STATE_SUFFIX));
        for (Path file : list(deleted)) {
            Files.delete(file);
        }
        Files.deleteIfExists(deleted);
    }

    /** Returns the size of the segments in a directory, without opening its journal. */
    public static long segmentBytes(Path directory) throws IOException {
        long bytes = 0;
        for (Path file : list(directory)) {
            bytes += file.toString().endsWith(".log") ? Files.size(file) : 0;
        }
        return bytes;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        journal.close();
    }
}
