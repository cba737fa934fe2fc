package io.patchbay.cluster;

import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.cluster.Node;
import io.patchbay.support.concurrent.Handover;
import io.patchbay.support.disk.DataCatalog;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Tells whether this node's disk may be lost: whether all that the node had acknowledged before the
 * question has a confirmed copy on another running node.
 *
 * <p>The check runs in numbered rounds. A round covers the data that exists when it begins, and
 * ends when that data is copied. A question is answered by the first round that begins after it, so
 * any number of questions share the work. Rounds also run unasked, and one that lasts is a problem.
 *
 * <p>Detached data is never copied and has a problem of its own. It makes the answer negative, but
 * neither a round nor a stop waits for it.
 *
 * <p>Thread-safe. {@link #step} must be called periodically, by one thread that may block.
 */
final class DiskSafety implements AutoCloseable {
    static final Duration STEP_INTERVAL = Duration.ofMillis(200);

    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);
    private static final Duration PROBLEM_DELAY = Duration.ofMinutes(1);

    /** Shorter than the time for which a query of all nodes waits for each. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3);

    /**
     * @param question the round that must end; asking for it again continues the wait
     * @param missing describes the data without a copy, and is empty if the disk may be lost
     */
    record Answer(long question, List<String> missing) {}

    private final Cluster cluster;
    private final Decommission decommission;
    private final LongSupplier nanoClock;
    private final ProblemReporter problems = new ProblemReporter();

    /** The checks of the current round. Confined to the thread of the steps. */
    private final Map<DataHolder, DataHolder.CopyCheck> checks = new HashMap<>();

    private long begunRounds;
    private long endedRounds;

    /** The last round that ended without detached data. */
    private long lastCompleteRound;

    private long roundStartNanos;
    private long nextIdleStepNanos;
    private long askedUntilNanos;
    private List<String> missing = List.of();

    private CompletableFuture<Boolean> roundEnd = new CompletableFuture<>();
    private CompletableFuture<Boolean> nextRoundEnd = new CompletableFuture<>();

    DiskSafety(Cluster cluster, Decommission decommission, LongSupplier nanoClock) {
        this.cluster = cluster;
        this.decommission = decommission;
        this.nanoClock = nanoClock;
        this.nextIdleStepNanos = nanoClock.getAsLong();
        this.askedUntilNanos = nextIdleStepNanos;
    }

    /**
     * Answers as soon as the data is copied, and otherwise after a few seconds.
     *
     * @param earlier the {@link Answer#question} of an earlier answer, or 0 for a new question
     */
    synchronized CompletableFuture<Answer> ask(long earlier) {
        // A higher number is from before a restart, so any round of this process answers it.
        long question = earlier <= 0 || earlier > begunRounds ? begunRounds + 1 : earlier;
        askedUntilNanos = nanoClock.getAsLong() + ANSWER_TIMEOUT.toNanos();
        if (question <= endedRounds) {
            return CompletableFuture.completedFuture(answer(question));
        }
        return (question == endedRounds + 1 ? roundEnd : nextRoundEnd)
                .copy()
                .completeOnTimeout(false, ANSWER_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                .thenApply(hasEnded -> answer(question));
    }

    private synchronized Answer answer(long question) {
        if (question <= lastCompleteRound) {
            return new Answer(question, List.of());
        }
        // A round that has left out detached data does not cover it once it is restored.
        return new Answer(
                question <= endedRounds ? begunRounds + 1 : question,
                missing.isEmpty() ? List.of("the check has not finished yet") : missing);
    }

    /** Continues the current round or begins the next, if that is due. */
    void step() {
        checks.keySet()
                .retainAll(decommission.holders); // or a stopped bundle could not be unloaded
        if (beginStep()) {
            endStep(poll(checks)).complete(true);
        }
    }

    private synchronized boolean beginStep() {
        long now = nanoClock.getAsLong();
        boolean isAsked = now - askedUntilNanos < 0;
        if (!isAsked && (now - nextIdleStepNanos < 0 || !hasOtherMembers())) {
            if (!hasOtherMembers()) {
                problems.replaceAll(ProblemKind.DATA_UNREPLICATED, Map.of());
                roundStartNanos = now;
            }
            return false;
        }
        nextIdleStepNanos = now + IDLE_INTERVAL.toNanos();
        if (begunRounds == endedRounds) {
            begunRounds++;
            roundStartNanos = now;
            checks.clear();
        }
        return true;
    }

    /** Returns the future to complete without the lock. */
    private synchronized CompletableFuture<Boolean> endStep(List<String> all) {
        List<String> found = withoutDetached(all);
        missing = Handover.abbreviate(all);
        boolean isLasting =
                !found.isEmpty()
                        && hasOtherMembers()
                        && nanoClock.getAsLong() - roundStartNanos >= PROBLEM_DELAY.toNanos();
        problems.replaceAll(
                ProblemKind.DATA_UNREPLICATED,
                isLasting
                        ? Map.of(
                                cluster.self().name(),
                                String.join("; ", Handover.abbreviate(found)))
                        : Map.of());
        if (!found.isEmpty()) {
            return new CompletableFuture<>();
        }
        endedRounds++;
        lastCompleteRound = all.isEmpty() ? endedRounds : lastCompleteRound;
        CompletableFuture<Boolean> ended = roundEnd;
        roundEnd = nextRoundEnd;
        nextRoundEnd = new CompletableFuture<>();
        return ended;
    }

    private List<String> poll(Map<DataHolder, DataHolder.CopyCheck> round) {
        if (decommission.state() == Decommission.State.REMOVED) {
            return List.of();
        }
        Set<String> running = runningNodes();
        var found = new ArrayList<String>();
        if (running.isEmpty()) {
            found.add("no other node is running");
        }
        for (DataHolder.Kind kind : DataHolder.Kind.values()) {
            found.addAll(
                    decommission.ask(
                            kind,
                            holder ->
                                    round.computeIfAbsent(holder, DataHolder::checkCopies)
                                            .poll(running)));
        }
        return List.copyOf(found);
    }

    private static List<String> withoutDetached(List<String> descriptions) {
        return descriptions.stream().filter(it -> !DataCatalog.describesDetachedData(it)).toList();
    }

    private Set<String> runningNodes() {
        return cluster.reachableNodes().stream()
                .map(Node::name)
                .filter(name -> !name.equals(cluster.self().name()))
                .collect(Collectors.toSet());
    }

    private boolean hasOtherMembers() {
        return cluster.reachableNodes().size() > 1 || !cluster.unreachableNodeNames().isEmpty();
    }

    /** Blocks while a node that stops is copying its data, and logs what is left. */
    void handOver(Duration timeout, Executor executor) {
        if (hasOtherMembers()) {
            var round = new HashMap<DataHolder, DataHolder.CopyCheck>();
            Handover.await(
                    () ->
                            CompletableFuture.supplyAsync(
                                    () -> withoutDetached(poll(round)), executor),
                    () -> !runningNodes().isEmpty(),
                    timeout);
        }
    }

    @Override
    public void close() {
        problems.close();
    }
}
