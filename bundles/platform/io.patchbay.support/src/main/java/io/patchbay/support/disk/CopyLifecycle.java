package io.patchbay.support.disk;

import static io.patchbay.support.disk.CopyState.CATCHING_UP;
import static io.patchbay.support.disk.CopyState.COMPLETE;
import static io.patchbay.support.disk.CopyState.COPYING;
import static io.patchbay.support.disk.CopyState.DETACHED;

import io.patchbay.support.disk.MemberCopy.Status;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The state machine of a component's copies of logs or queues, which decides whether the node is
 * ready. The table of its transitions is in {@code distribution/contributing/architecture.md}.
 *
 * <p>An empty directory can mean that data is new or that it is lost, and a directory with files
 * can hold all of the data or half of it. The states therefore derive from two recorded facts:
 *
 * <ul>
 *   <li>That data was <em>created</em> is replicated. A node <em>inherits</em> what had been
 *       created when its disk joined the cluster, and must copy that first. It has all other data
 *       from the start.
 *   <li>That the <em>first copy is complete</em> is on the node's disk.
 * </ul>
 *
 * <p>Copies decide readiness only until the node has been ready once. From then on, their readers
 * wait by themselves. Whether the disk may be lost is another question, which {@link
 * io.patchbay.spi.cluster.DataHolder#checkCopies} answers.
 *
 * <p>The {@link DataCatalog} stores the facts and reports the owners. The replication protocol of
 * the component reports what the other members have. This class performs no I/O and has no timers.
 * Thread-safe and non-blocking.
 */
public final class CopyLifecycle implements AutoCloseable {
    private static final int MAX_NAMED_OWNERS = 10;
    private static final String COMPARING = "being compared with the other nodes";

    private final String scope;
    private final String title;
    private final ProblemReporter problems = new ProblemReporter();
    private final Map<String, Copy> copies = new HashMap<>();

    /** What each copy waits for. */
    private final Map<String, String> waits = new LinkedHashMap<>();

    private final Set<String> inherited = new HashSet<>();

    /** The cluster that the disk has joined, or {@code null} until the store has been read. */
    private @Nullable String clusterId;

    private Phase phase = Phase.LOADING;
    private boolean hasUnsavedFacts;

    private enum Phase {
        /** The component has not attached all of its data yet. */
        LOADING,
        /** It has, but it has not been ready yet. */
        STARTING,
        RUNNING
    }

    private static final class Copy {
        CopyState state = DETACHED;
        boolean isFirstCopyComplete;

        /** Only an operator can end such a wait, and the other realms need the node meanwhile. */
        boolean lacksRoom;

        String owner = "";
    }

    /**
     * The facts that apply to all copies.
     *
     * @param inherited the IDs of the inherited data of which this node has no files yet
     */
    record Inheritance(String clusterId, Set<String> inherited) {}

    /**
     * @param scope the name of the component, without a dot
     * @param title names all its data in a sentence, such as "the event history"
     */
    public CopyLifecycle(String scope, String title) {
        this.scope = scope;
        this.title = title;
    }

    String scope() {
        return scope;
    }

    /** Returns the state of a copy, or empty if this node has none. */
    public synchronized Optional<CopyState> stateOf(String id) {
        return Optional.ofNullable(copies.get(id)).map(copy -> copy.state);
    }

    public synchronized boolean is(String id, CopyState state) {
        Copy copy = copies.get(id);
        return copy != null && copy.state == state;
    }

    /** Returns whether any copy is in a state. */
    public synchronized boolean isAny(CopyState state) {
        return copies.values().stream().anyMatch(copy -> copy.state == state);
    }

    /** Returns whether this node has copies in use, and the first copy of each is complete. */
    public synchronized boolean isSource() {
        return !isAny(COPYING) && (isAny(COMPLETE) || isAny(CATCHING_UP));
    }

    /** Returns whether the component has yet to attach all of its data. */
    public synchronized boolean isLoading() {
        return phase == Phase.LOADING;
    }

    /** Continues with the facts that were saved before a restart. */
    synchronized void restore(Inheritance saved) {
        clusterId = saved.clusterId;
        inherited.addAll(saved.inherited);
    }

    /** Continues with a copy that is on the disk at the start. */
    synchronized void restore(String id, boolean isFirstCopyComplete, boolean isDetached) {
        Copy copy = copies.computeIfAbsent(id, absent -> new Copy());
        copy.isFirstCopyComplete = isFirstCopyComplete;
        enter(id, copy, isDetached ? DETACHED : stateInUse(copy));
    }

    /**
     * Continues with a copy that is on the disk, but was attached after the facts were last saved.
     * Those facts still tell whether it is inherited.
     */
    synchronized void restoreUnlisted(String id) {
        restore(id, takeIsOwnFromStart(id), false);
    }

    private boolean takeIsOwnFromStart(String id) {
        return clusterId != null && !inherited.remove(id);
    }

    /**
     * Reports the replicated creations. Those of the first report in a cluster are inherited.
     *
     * @param created the IDs of all data that exists in the cluster
     * @return whether the disk has joined the cluster with this report
     */
    synchronized boolean onCreations(String cluster, Set<String> created) {
        if (cluster.equals(clusterId)) {
            hasUnsavedFacts |= inherited.retainAll(created);
            return false;
        }
        clusterId = cluster;
        phase = phase == Phase.RUNNING ? Phase.STARTING : phase;
        hasUnsavedFacts = true;
        inherited.clear();
        inherited.addAll(created);
        copies.forEach((id, copy) -> setFirstCopyComplete(id, copy, !inherited.remove(id)));
        endStartIfReady();
        return true;
    }

    /**
     * Reports that data has an owner.
     *
     * @param owner names the rule or mapping and its realm for an operator
     */
    synchronized void onAttached(String id, String owner) {
        Copy copy = copies.get(id);
        if (copy == null) {
            copy = new Copy();
            copy.isFirstCopyComplete = takeIsOwnFromStart(id);
            copies.put(id, copy);
        }
        copy.owner = owner;
        if (copy.state == DETACHED) {
            enter(id, copy, stateInUse(copy));
        }
    }

    /** Reports that all data that has an owner is attached. */
    synchronized void onOwnersKnown() {
        phase = phase == Phase.LOADING ? Phase.STARTING : phase;
        endStartIfReady();
    }

    synchronized void onDetached(String id) {
        enter(id, copyOf(id), DETACHED);
    }

    /** Reports that the files of a copy have vanished while it was not open. */
    synchronized void onLost(String id) {
        setFirstCopyComplete(id, copyOf(id), false);
    }

    /** Reports that this node has deleted a detached copy. */
    synchronized void onDeleted(String id) {
        if (!Objects.requireNonNull(copies.remove(id)).isFirstCopyComplete) {
            inherited.add(id);
        }
    }

    /** Returns whether there is inherited data of which this node has no files. */
    synchronized boolean awaitsOwners() {
        return !inherited.isEmpty();
    }

    /** Reports that the grace period of that data has ended, and returns its IDs. */
    synchronized Set<String> onInheritanceExpired() {
        var expired = new HashSet<>(inherited);
        inherited.clear();
        hasUnsavedFacts = true;
        return expired;
    }

    /**
     * Reports how a copy in use relates to those of the other members.
     *
     * @param members all other members, including those that are down
     * @param unverifiedBytes how much of the local files has yet to be checked for damage
     * @return whether the first copy has become complete
     */
    public synchronized boolean onCompared(
            String id, List<MemberCopy> members, long unverifiedBytes) {
        Copy copy = copies.get(id);
        if (copy == null || !copy.state.isWaiting()) {
            return false;
        }
        Optional<String> wait =
                describeCatchUp(members, unverifiedBytes)
                        .or(() -> copy.state == COPYING ? describeCopy(members) : Optional.empty());
        if (wait.isPresent()) {
            copy.lacksRoom = wait.equals(describeLackOfRoom(members));
            waits.put(id, wait.get());
            reportWait();
            endStartIfReady();
            return false;
        }
        boolean isFirst = !copy.isFirstCopyComplete;
        copy.isFirstCopyComplete = true;
        hasUnsavedFacts |= isFirst;
        enter(id, copy, COMPLETE);
        return isFirst;
    }

    /** Like {@link #onCompared}, for a protocol that compares all copies at once. */
    public synchronized void onAllCompared(List<MemberCopy> members) {
        List.copyOf(waits.keySet()).forEach(id -> onCompared(id, members, 0));
    }

    /** Every copy waits for the members that answer, but not for those that cannot. */
    private static Optional<String> describeCatchUp(List<MemberCopy> members, long unverified) {
        List<MemberCopy> ahead = find(members, Status.AHEAD);
        if (!ahead.isEmpty()) {
            return Optional.of("being copied from " + namesOf(ahead) + remaining(ahead));
        }
        if (unverified > 0 && !members.isEmpty()) {
            return Optional.of("being verified, " + mebibytes(unverified) + " remain");
        }
        List<MemberCopy> pending = find(members, Status.PENDING);
        return pending.isEmpty()
                ? Optional.empty()
                : Optional.of("being compared with " + namesOf(pending));
    }

    /** A first copy also needs a complete source, or else all that any member has. */
    private static Optional<String> describeCopy(List<MemberCopy> members) {
        List<MemberCopy> stalled = find(members, Status.STALLED);
        if (!stalled.isEmpty()) {
            return Optional.of(
                    "not being copied from %s%s; remove the cause that 'patchbay cluster problems' shows for %1$s"
                            .formatted(namesOf(stalled), remaining(stalled)));
        }
        Optional<String> lackOfRoom = describeLackOfRoom(members);
        if (lackOfRoom.isPresent()) {
            return lackOfRoom;
        }
        if (!find(members, Status.COMPLETE).isEmpty()) {
            return Optional.empty();
        }
        List<MemberCopy> unavailable = find(members, Status.UNAVAILABLE);
        if (!unavailable.isEmpty()) {
            return Optional.of(
                    "waiting for %s to serve its copy; check there that the bundle runs, and what 'patchbay cluster problems' shows"
                            .formatted(namesOf(unavailable)));
        }
        List<MemberCopy> unreachable = find(members, Status.UNREACHABLE);
        if (unreachable.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "waiting for %s, as no reachable node has a complete copy; start them, with an empty data directory if theirs is lost, or else remove each with a command like 'patchbay cluster forget %s', which gives up all events that are only on its disk; %s"
                        .formatted(
                                namesOf(unreachable),
                                unreachable.getFirst().node(),
                                describeLoss(unreachable)));
    }

    private static Optional<String> describeLackOfRoom(List<MemberCopy> members) {
        List<MemberCopy> sources = find(members, Status.NO_ROOM);
        return sources.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "not being copied from %s%s; add disk space on this node, or repair its disk"
                                .formatted(namesOf(sources), remaining(sources)));
    }

    /** Lists each member by itself, because they can have the same events or different ones. */
    private static String describeLoss(List<MemberCopy> unreachable) {
        var parts = new ArrayList<String>();
        String known =
                unreachable.stream()
                        .filter(member -> member.remainingBytes() > 0)
                        .map(member -> member.node() + " had " + mebibytes(member.remainingBytes()))
                        .collect(Collectors.joining(", "));
        if (!known.isEmpty()) {
            parts.add(
                    "when last reached, "
                            + known
                            + " left to copy, not counting later events or those that were copied only to another unreachable node");
        }
        List<MemberCopy> unknown =
                unreachable.stream().filter(member -> member.remainingBytes() == 0).toList();
        if (!unknown.isEmpty()) {
            parts.add("the amount is unknown for " + namesOf(unknown));
        }
        return String.join("; ", parts);
    }

    private static List<MemberCopy> find(List<MemberCopy> members, Status status) {
        return members.stream().filter(member -> member.status() == status).toList();
    }

    private static String namesOf(List<MemberCopy> members) {
        return members.stream().map(MemberCopy::node).sorted().collect(Collectors.joining(", "));
    }

    private static long maxRemainingBytes(List<MemberCopy> members) {
        return members.stream().mapToLong(MemberCopy::remainingBytes).max().orElse(0);
    }

    private static String remaining(List<MemberCopy> members) {
        long bytes = maxRemainingBytes(members);
        return bytes > 0 ? ", " + mebibytes(bytes) + " remain" : "";
    }

    private static String mebibytes(long bytes) {
        return Math.ceilDiv(bytes, 1 << 20) + " MiB";
    }

    private Copy copyOf(String id) {
        return Objects.requireNonNull(copies.get(id));
    }

    /** Data that gets an owner while the node serves is no further behind than any other. */
    private CopyState stateInUse(Copy copy) {
        if (!copy.isFirstCopyComplete) {
            return COPYING;
        }
        return phase == Phase.RUNNING ? COMPLETE : CATCHING_UP;
    }

    private void setFirstCopyComplete(String id, Copy copy, boolean isComplete) {
        copy.isFirstCopyComplete = isComplete;
        hasUnsavedFacts = true;
        if (copy.state != DETACHED) {
            enter(id, copy, stateInUse(copy));
        }
    }

    private void enter(String id, Copy copy, CopyState state) {
        copy.state = state;
        copy.lacksRoom = false;
        if (state.isWaiting()) {
            waits.put(id, COMPARING);
        } else if (waits.remove(id) != null) {
            reportWait();
            endStartIfReady();
        }
    }

    private void endStartIfReady() {
        if (phase == Phase.STARTING && unmetCondition().isEmpty()) {
            phase = Phase.RUNNING;
        }
    }

    /** Raises one problem for all copies, because the administrators of realms control them. */
    private void reportWait() {
        if (waits.isEmpty()) {
            problems.clear(ProblemKind.DATA_INCOMPLETE, scope);
        } else {
            List<String> owners =
                    waits.keySet().stream()
                            .limit(MAX_NAMED_OWNERS)
                            .map(id -> copyOf(id).owner.isEmpty() ? id : copyOf(id).owner)
                            .toList();
            String message =
                    title + " of " + owners.getFirst() + " is " + waits.values().iterator().next();
            if (owners.size() > 1) {
                int unnamed = waits.size() - owners.size();
                message +=
                        "; also waiting: "
                                + String.join(", ", owners.subList(1, owners.size()))
                                + (unnamed > 0 ? " and " + unnamed + " more" : "");
            }
            problems.raise(ProblemKind.DATA_INCOMPLETE, scope, message);
        }
    }

    /**
     * Returns why the node is not ready, or empty. Names no realm or topic, because readiness can
     * be queried without a login.
     */
    public synchronized Optional<String> unmetCondition() {
        return waits.entrySet().stream()
                .filter(wait -> phase != Phase.RUNNING && !copyOf(wait.getKey()).lacksRoom)
                .findFirst()
                .map(wait -> title + " is " + wait.getValue());
    }

    /** Returns whether any copy waits for other members, even if the node is ready. */
    public synchronized boolean isWaiting() {
        return !waits.isEmpty();
    }

    synchronized boolean isFirstCopyComplete(String id) {
        return copyOf(id).isFirstCopyComplete;
    }

    synchronized Optional<Inheritance> inheritance() {
        return Optional.ofNullable(clusterId).map(id -> new Inheritance(id, Set.copyOf(inherited)));
    }

    /** Returns whether a fact has changed since the last call. */
    synchronized boolean takeUnsavedFacts() {
        boolean result = hasUnsavedFacts;
        hasUnsavedFacts = false;
        return result;
    }

    /** Withdraws the problem. */
    @Override
    public void close() {
        problems.close();
    }
}
