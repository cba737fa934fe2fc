package io.patchbay.eventlog;

import io.patchbay.eventlog.ReplicationMessage.Copy;
import io.patchbay.eventlog.ReplicationMessage.Fetch;
import io.patchbay.eventlog.ReplicationMessage.Hole;
import io.patchbay.eventlog.ReplicationMessage.Records;
import io.patchbay.support.disk.Range;
import io.patchbay.support.health.CatchUpGate;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Keeps this node's copy of one log complete. It fetches from every connected node: the events of
 * that node, those of the nodes that do not answer, and whatever fills a hole. Every request lists
 * the whole copy and is answered within seconds, so the copies are compared even while nothing
 * happens. Confined to the thread of the logs.
 */
final class LogFetcher {
    /** The time for which a node may hold a request that is not urgent. */
    static final long COMPARE_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    /** The further time after which readers no longer wait for a node. */
    private static final long RESPONSE_TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

    /** The time for which readers wait at a new hole for the members that do not answer. */
    private static final long REPAIR_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

    /** The backlog at which a node that had caught up is no longer ready. */
    private static final long MAX_READY_BACKLOG_BYTES = 64 << 20;

    private static final int MAX_HOLES_PER_FETCH = 256;

    private final LogStorage storage;
    private final LogContext context;
    private final Map<Peer, Source> sources = new LinkedHashMap<>();
    private final long openedAtNanos;

    /** Whether the log was opened at the node's start, and has not been complete since. */
    private boolean isStarting;

    /** Whether any node has had more than fits into one response. */
    private boolean hasSeenBacklog;

    private long holesFound;
    private long holeFoundAtNanos;

    private static final class Source {
        /** The request that awaits its response, or {@code null} if the next one is due. */
        @Nullable Fetch fetch;

        long fetchedAtNanos;
        long askedForHolesAtNanos;
        long remainingBytes;

        /** Whether this node has all that the peer had at the last {@link LogFetcher#resync}. */
        boolean isSynced;

        /** Whether it has ever been synced over this channel. */
        boolean wasSynced;

        /** Whether the peer was waiting for a copy itself when it last had no more to send. */
        boolean isNew;

        /** Whether the request predates the last {@link LogFetcher#resync}. */
        boolean isOutdated;

        /** Whether the peer does not answer in time, or cannot access its copy. */
        boolean isUnavailable;

        /** Whether the last response was discarded, because the realm has used its disk share. */
        boolean lacksRoom;
    }

    LogFetcher(LogStorage storage, LogContext context, boolean isStarting) {
        this.storage = storage;
        this.context = context;
        this.openedAtNanos = context.loop().nanoTime();
        this.isStarting = isStarting;
        onPeersChanged();
    }

    void onPeersChanged() {
        if (sources.keySet().retainAll(context.nodes().peers())) {
            resync();
        }
        context.nodes().peers().forEach(peer -> sources.putIfAbsent(peer, new Source()));
    }

    /** Asks all peers again, because this node now needs more of them. */
    private void resync() {
        for (Source source : sources.values()) {
            source.isSynced = false;
            source.isOutdated = true;
            if (source.fetch != null && !source.fetch.isUrgent()) {
                source.fetch = null;
            }
        }
    }

    private void setUnavailable(Source source) {
        if (!source.isUnavailable) {
            source.isUnavailable = true;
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
        source.lacksRoom =
                !records.chunks().stream()
                                .allMatch(
                                        chunk ->
                                                chunk.records().isEmpty()
                                                        || storage.isRepair(chunk))
                        && !storage.own().hasRoom();
        if (source.lacksRoom) {
            storage.append(records.chunks().stream().filter(storage::isRepair).toList());
            source.remainingBytes = 0; // one realm at its limit must not make the node unready
            hasSeenBacklog |= isStarting; // unless its disk may have been replaced
            setUnavailable(source);
            return;
        }
        source.remainingBytes = records.remainingBytes();
        long changes = storage.changes();
        storage.append(records.chunks());
        if (records.remainingBytes() == Records.UNAVAILABLE) {
            setUnavailable(source);
        } else if (records.remainingBytes() > 0) {
            source.isUnavailable = false;
            hasSeenBacklog = true;
        } else if (!source.isOutdated && !(hasMoreHoles && storage.changes() != changes)) {
            source.isUnavailable = false;
            source.isSynced = true;
            source.wasSynced = true;
            source.isNew = records.remainingBytes() == Records.NEW_COPY;
        }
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
            if (source.fetch != null
                    && now - source.fetchedAtNanos
                            >= RESPONSE_TIMEOUT_NANOS
                                    + (source.fetch.isUrgent() ? 0 : COMPARE_INTERVAL_NANOS)) {
                setUnavailable(source);
            }
        }
        sources.forEach(
                (peer, source) -> {
                    if (source.fetch == null
                            && (!source.lacksRoom
                                    || now - source.fetchedAtNanos >= COMPARE_INTERVAL_NANOS)) {
                        fetch(peer, source, now);
                    }
                });
        if (isSynced()) {
            storage.onCaughtUp(hasSyncedSource());
        }
    }

    private void fetch(Peer peer, Source source, long now) {
        List<Hole> holes = List.of();
        if (!source.isSynced
                || source.remainingBytes > 0
                || now - source.askedForHolesAtNanos >= COMPARE_INTERVAL_NANOS) {
            source.askedForHolesAtNanos = now;
            holes = someHoles();
        }
        // A node without its copy declines an urgent request at once, and would be asked in a loop.
        boolean isUrgent =
                (!source.isSynced || !holes.isEmpty())
                        && source.remainingBytes != Records.UNAVAILABLE;
        List<Long> connected =
                sources.entrySet().stream()
                        .filter(other -> !other.getValue().isUnavailable)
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
                        unconfirmedOf(peer));
        source.fetchedAtNanos = now;
        source.isOutdated = false;
        peer.send(source.fetch);
    }

    private List<Hole> unconfirmedOf(Peer peer) {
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

    /** Returns whether this node has caught up with all nodes that answer. */
    boolean isSynced() {
        return !context.nodes().isConnecting()
                && !lacksSource()
                && sources.values().stream()
                        .allMatch(source -> source.isSynced || source.isUnavailable);
    }

    /** Returns whether there are other members, and this node has caught up with each. */
    boolean isSyncedWithAllMembers() {
        return isSynced() && hasSyncedSource() && unavailableNodes().isEmpty();
    }

    /** At a start, new copies count only once no member is left that may have an older one. */
    private boolean hasSyncedSource() {
        return sources.values().stream()
                .anyMatch(
                        source ->
                                source.isSynced
                                        && (!source.isNew || !isStarting || hasAskedAllMembers()));
    }

    private boolean hasAskedAllMembers() {
        Nodes nodes = context.nodes();
        return sources.values().stream().allMatch(source -> source.isSynced)
                && (nodes.unreachable().isEmpty()
                        || (nodes.reachable().containsAll(nodes.members()) && !expectsChannel()));
    }

    /** A reachable node that opens no channel in time may not have this bundle. */
    private boolean expectsChannel() {
        return !context.nodes().reachable().isEmpty()
                && context.loop().nanoTime() - openedAtNanos < CatchUpGate.TIMEOUT.toNanos();
    }

    /**
     * Returns whether a copy that has started empty cannot do without the nodes that are silent.
     */
    private boolean lacksSource() {
        if (!storage.isNew() || hasSyncedSource() || context.nodes().members().isEmpty()) {
            return false;
        }
        return hasSeenBacklog || (isStarting && (expectsChannel() || !sources.isEmpty()));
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
                    if (source.isUnavailable) {
                        names.add(peer.name());
                    }
                });
        return names;
    }

    /** Returns why no other node may be replaced yet, or {@code null}. */
    @Nullable String unmetCondition() {
        for (Map.Entry<Peer, Source> entry : sources.entrySet()) {
            Source source = entry.getValue();
            if (source.remainingBytes > (source.wasSynced ? MAX_READY_BACKLOG_BYTES : 0)
                    && !(source.isUnavailable && hasSyncedSource())) {
                return "being copied from "
                        + entry.getKey().name()
                        + remaining(source.remainingBytes);
            }
        }
        isStarting &= !context.nodes().members().isEmpty();
        if (isStarting && storage.unindexedBytes() > 0) {
            return "being verified" + remaining(storage.unindexedBytes());
        }
        if (lacksSource() || (isStarting && (hasNewHoles() || !isSynced()))) {
            return "waiting for the copy of another node";
        }
        isStarting = false;
        return null;
    }

    private static String remaining(long bytes) {
        return ", " + Math.ceilDiv(bytes, 1 << 20) + " MiB remain";
    }
}
