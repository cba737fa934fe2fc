package io.patchbay.eventlog;

import io.patchbay.eventlog.ReplicationMessage.Copy;
import io.patchbay.eventlog.ReplicationMessage.Fetch;
import io.patchbay.eventlog.ReplicationMessage.Hole;
import io.patchbay.eventlog.ReplicationMessage.Records;
import io.patchbay.support.disk.CopyState;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.disk.MemberCopy;
import io.patchbay.support.disk.MemberCopy.Status;
import io.patchbay.support.disk.Range;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Keeps this node's copy of one log complete. It fetches from every connected node: the events of
 * that node, those of the nodes that do not answer, and whatever fills a hole. Every request lists
 * the whole copy and is answered within seconds, so the copies are compared even while nothing
 * happens.
 *
 * <p>Each connected node is a source in one {@link SourceState}. Readers wait until no source is
 * {@code SYNCING}. Whether the node is ready is not decided here, but by the {@link
 * io.patchbay.support.disk.CopyLifecycle}, from {@link #memberCopies}. Confined to the thread of
 * the logs.
 */
final class LogFetcher {
    /** The time for which a node may hold a request that is not urgent. */
    static final long COMPARE_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    /** The further time after which readers no longer wait for a node. */
    private static final long RESPONSE_TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

    /** The time for which readers wait at a new hole for the members that do not answer. */
    private static final long REPAIR_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

    private static final int MAX_HOLES_PER_FETCH = 256;

    private final LogStorage storage;
    private final LogContext context;
    private final Map<Peer, Source> sources = new LinkedHashMap<>();

    /** The backlog of each node whose channel has closed, which is lost if it does not return. */
    private final Map<String, Long> unfetchedBytes = new HashMap<>();

    private long holesFound;
    private long holeFoundAtNanos;

    private enum SourceState {
        /** It may have events that this node needs, so the requests to it are urgent. */
        SYNCING,

        /** This node has all that it had at the last {@link LogFetcher#resync}. */
        SYNCED,

        /** It does not answer in time, or cannot access its copy. */
        UNAVAILABLE,

        /** Its last response was discarded, because the realm has used its share of this disk. */
        NO_ROOM
    }

    private static final class Source {
        SourceState state = SourceState.SYNCING;

        /** The request that awaits its response, or {@code null} if the next one is due. */
        @Nullable Fetch fetch;

        /** Whether the request predates the last {@link LogFetcher#resync}. */
        boolean isOutdated;

        long fetchedAtNanos;
        long askedForHolesAtNanos;

        /** The {@link Records#remainingBytes} of the last response. */
        long remainingBytes;

        /** What the source has said of its own copy when it last had no more to send. */
        Status ownCopy = Status.INCOMPLETE;

        boolean isSupplying() {
            return state == SourceState.SYNCING || state == SourceState.SYNCED;
        }
    }

    LogFetcher(LogStorage storage, LogContext context) {
        this.storage = storage;
        this.context = context;
        onPeersChanged();
    }

    void onPeersChanged() {
        sources.forEach((peer, source) -> unfetchedBytes.put(peer.name(), source.remainingBytes));
        if (sources.keySet().retainAll(context.nodes().peers())) {
            resync();
        }
        context.nodes().peers().forEach(peer -> sources.putIfAbsent(peer, new Source()));
        unfetchedBytes.keySet().retainAll(context.nodes().unreachable());
    }

    /** Asks all peers again, because this node now needs more of them. */
    private void resync() {
        for (Source source : sources.values()) {
            if (source.state == SourceState.SYNCED) {
                source.state = SourceState.SYNCING;
            }
            source.isOutdated = true;
            if (source.fetch != null && !source.fetch.isUrgent()) {
                source.fetch = null;
            }
        }
    }

    /** Lets the other sources supply the events of one that does not. */
    private void suspend(Source source, SourceState reason) {
        boolean wasSupplying = source.isSupplying();
        source.state = reason;
        if (wasSupplying) {
            resync();
        }
    }

    void onRecords(Peer peer, Records records) throws IOException {
        Source source = sources.get(peer);
        if (source == null || source.fetch == null || source.fetch.id() != records.id()) {
            return; // the request was replaced
        }
        boolean hasMoreHoles =
                source.fetch.holes().size() == MAX_HOLES_PER_FETCH && records.bytes() > 0;
        source.fetch = null;
        Disk.Purpose purpose = storage.is(CopyState.COPYING) ? Disk.Purpose.MOVE : Disk.Purpose.ADD;
        if (needsRoom(records) && !storage.own().hasRoom(purpose)) {
            storage.append(records.chunks().stream().filter(storage::isRepair).toList());
            source.remainingBytes = Math.max(0, records.remainingBytes()) + records.bytes();
            suspend(source, SourceState.NO_ROOM);
            return;
        }
        source.remainingBytes = records.remainingBytes();
        long changes = storage.changes();
        storage.append(records.chunks());
        boolean hasMore =
                records.remainingBytes() > 0
                        || source.isOutdated
                        || (hasMoreHoles && storage.changes() != changes);
        if (records.remainingBytes() == Records.UNAVAILABLE) {
            suspend(source, SourceState.UNAVAILABLE);
        } else if (!hasMore) {
            source.state = SourceState.SYNCED;

            source.ownCopy = ownCopyOf(records);
        } else if (!source.isSupplying()) {
            source.state = SourceState.SYNCING;
        }
    }

    private boolean needsRoom(Records records) {
        return records.chunks().stream()
                .anyMatch(chunk -> !chunk.records().isEmpty() && !storage.isRepair(chunk));
    }

    private static Status ownCopyOf(Records last) {
        if (last.remainingBytes() == Records.DETACHED) {
            return Status.UNAVAILABLE;
        }
        return last.remainingBytes() == Records.INCOMPLETE ? Status.INCOMPLETE : Status.COMPLETE;
    }

    /** Sends the requests that are due. Requires a commit, because they confirm what they list. */
    void run() {
        long now = context.loop().nanoTime();
        if (hasNewHoles()) {
            holesFound = storage.holesFound();
            holeFoundAtNanos = now;
            resync();
        }
        for (Source source : sources.values()) {
            if (source.isSupplying() && isOverdue(source, now)) {
                suspend(source, SourceState.UNAVAILABLE);
            }
        }
        sources.forEach(
                (peer, source) -> {
                    if (source.fetch == null
                            && (source.state != SourceState.NO_ROOM
                                    || now - source.fetchedAtNanos >= COMPARE_INTERVAL_NANOS)) {
                        fetch(peer, source, now);
                    }
                });
    }

    private static boolean isOverdue(Source source, long now) {
        Fetch fetch = source.fetch;
        return fetch != null
                && now - source.fetchedAtNanos
                        >= RESPONSE_TIMEOUT_NANOS + (fetch.isUrgent() ? 0 : COMPARE_INTERVAL_NANOS);
    }

    private void fetch(Peer peer, Source source, long now) {
        boolean isSynced = source.state == SourceState.SYNCED;
        List<Hole> holes = List.of();
        if (!isSynced
                || source.remainingBytes > 0
                || now - source.askedForHolesAtNanos >= COMPARE_INTERVAL_NANOS) {
            source.askedForHolesAtNanos = now;
            holes = someHoles();
        }
        // A node without its copy declines an urgent request at once, and would be asked in a loop.
        boolean isUrgent =
                (!isSynced || !holes.isEmpty()) && source.remainingBytes != Records.UNAVAILABLE;
        List<Long> connected =
                sources.entrySet().stream()
                        .filter(other -> other.getValue().isSupplying())
                        .map(other -> other.getKey().origin())
                        .toList();
        List<Copy> copies =
                storage.streams().stream()
                        .map(stream -> new Copy(stream.id(), stream.end(), stream.isSealed()))
                        .toList();
        source.fetch =
                new Fetch(
                        storage.key(),
                        peer.nextFetchId(),
                        isUrgent,
                        connected,
                        copies,
                        holes,
                        holeSpansOf(peer),
                        storage.oldestOrder());
        source.fetchedAtNanos = now;
        source.isOutdated = false;
        peer.send(source.fetch);
    }

    private List<Hole> holeSpansOf(Peer peer) {
        var spans = new ArrayList<Hole>();
        for (LogStream stream : storage.streamsOf(peer.origin()).values()) {
            Range span = stream.spanOfHoles();
            if (span != null) {
                spans.add(new Hole(stream.id(), span));
            }
        }
        return spans;
    }

    private List<Hole> someHoles() {
        var holes = new ArrayList<Hole>();
        for (LogStream stream : storage.streams()) {
            stream.holes().forEach(range -> holes.add(new Hole(stream.id(), range)));
        }
        if (holes.size() <= MAX_HOLES_PER_FETCH) {
            return holes;
        }
        // Those that no node can fill must not hide the others.
        Collections.rotate(holes, ThreadLocalRandom.current().nextInt(holes.size()));
        return List.copyOf(holes.subList(0, MAX_HOLES_PER_FETCH));
    }

    /** Returns whether there are holes for which no node has been asked. */
    boolean hasNewHoles() {
        return storage.holesFound() != holesFound;
    }

    /** Returns whether this node has its first copy, and all that the answering nodes have. */
    boolean isSynced() {
        return !context.nodes().isConnecting()
                && !storage.is(CopyState.COPYING)
                && sources.values().stream()
                        .noneMatch(source -> source.state == SourceState.SYNCING);
    }

    boolean isSyncedWith(Peer peer) {
        Source source = sources.get(peer);
        return source != null && source.state == SourceState.SYNCED;
    }

    /** Returns whether there are other members, and this node has caught up with each. */
    boolean isSyncedWithAllMembers() {
        return isSynced() && !sources.isEmpty() && unavailableNodes().isEmpty();
    }

    /** Returns whether a reader should wait at a hole, instead of getting a gap. */
    boolean mayRepair() {
        return hasNewHoles()
                || (holesFound > 0
                        && context.loop().nanoTime() - holeFoundAtNanos < REPAIR_TIMEOUT_NANOS
                        && !unavailableNodes().isEmpty());
    }

    /** Returns the names of the members whose events may be missing from this copy. */
    List<String> unavailableNodes() {
        var names = new ArrayList<>(context.nodes().unreachable());
        sources.forEach(
                (peer, source) -> {
                    if (!source.isSupplying()) {
                        names.add(peer.name());
                    }
                });
        return names;
    }

    /** Returns how this copy relates to that of each other member. */
    List<MemberCopy> memberCopies() {
        var members = new ArrayList<MemberCopy>();
        for (String name : context.nodes().unreachable()) {
            long bytes = Math.max(0, unfetchedBytes.getOrDefault(name, 0L));
            members.add(new MemberCopy(name, statusWithoutChannel(name), bytes));
        }
        boolean hasNewHoles = !sources.isEmpty() && hasNewHoles();
        sources.forEach(
                (peer, source) ->
                        members.add(
                                new MemberCopy(
                                        peer.name(),
                                        statusOf(source, hasNewHoles),
                                        Math.max(0, source.remainingBytes))));
        return members;
    }

    private Status statusWithoutChannel(String name) {
        if (!context.nodes().isAlive(name)) {
            return Status.UNREACHABLE;
        }
        return context.nodes().isConnecting() ? Status.PENDING : Status.UNAVAILABLE;
    }

    private Status statusOf(Source source, boolean hasNewHoles) {
        boolean isAhead = source.remainingBytes > 0;
        return switch (source.state) {
            case SYNCING -> isAhead ? Status.AHEAD : Status.PENDING;
            case SYNCED -> hasNewHoles ? Status.PENDING : source.ownCopy;
            // A pause in a long copy must not end it, unless another node has supplied the rest.
            case UNAVAILABLE -> isAhead && !hasCompleteSource() ? Status.AHEAD : Status.UNAVAILABLE;
            case NO_ROOM -> Status.NO_ROOM;
        };
    }

    /** Returns whether this node has caught up with a node that has a complete copy. */
    boolean hasCompleteSource() {
        return sources.values().stream()
                .anyMatch(
                        source ->
                                source.state == SourceState.SYNCED
                                        && source.ownCopy == Status.COMPLETE);
    }
}
