package io.patchbay.cluster;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.ClusterIdentity;
import io.patchbay.spi.cluster.ClusterIdentity.Resignation;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.support.disk.DataCatalog;
import io.patchbay.support.disk.PrivateFiles;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Takes this node out of the cluster: announces that it is leaving, waits for each {@link
 * DataHolder}, and resigns from the members. Survives a restart.
 *
 * <p>Data goes only to nodes that have confirmed the announcement and are not leaving. Of two nodes
 * that leave at once, at most one can therefore rely on the other, which then passes the data on.
 *
 * <p>Thread-safe. Methods that change the state block.
 */
final class Decommission implements AutoCloseable {
    /** {@code patchbay status} recognizes the first clause. */
    static final String REMOVED_MESSAGE =
            "this node was decommissioned; to add it again, start it with an empty data directory";

    private static final Logger LOG = LoggerFactory.getLogger(Decommission.class);
    private static final long INTERVAL_MILLIS = 500;
    private static final long TIMEOUT_SECONDS = 10;

    /** Lets a client of this node's admin port read the outcome. */
    private static final long SHUTDOWN_DELAY_SECONDS = 5;

    private static final int MAX_REASONS = 20;

    /**
     * The kinds of optional bundles. Those with data on disk have a {@link DataCatalog} of the same
     * name.
     */
    private static final Set<DataHolder.Kind> OPTIONAL =
            Set.of(DataHolder.Kind.RELAYS, DataHolder.Kind.BRIDGE, DataHolder.Kind.HISTORY);

    enum State {
        MEMBER,
        LEAVING,
        REMOVED
    }

    /** The state, and what a leaving node waits for or why it has given up. */
    record Status(State state, List<String> reasons) {}

    /** What is needed beyond the {@link Cluster}. */
    interface Host {
        Optional<ClusterIdentity> identity();

        boolean hasConfirmedLeaving(String node);

        /** Announces the state, and closes the links of a removed node. */
        void onStateChanged();
    }

    final CopyOnWriteArrayList<DataHolder> holders = new CopyOnWriteArrayList<>();

    private final Cluster cluster;
    private final Host host;
    private final Path catalogs;
    private final Path leavingFile;
    private final Path removedFile;
    private final ScheduledExecutorService executor;
    private final ProblemReporter problems = new ProblemReporter();
    private volatile Status status;
    private @Nullable Future<?> timer;

    Decommission(Cluster cluster, Host host, Path data, ScheduledExecutorService executor) {
        this.cluster = cluster;
        this.host = host;
        this.executor = executor;
        this.catalogs = data.resolve("catalog");
        this.leavingFile = data.resolve("cluster/leaving");
        this.removedFile = data.resolve("cluster/decommissioned");
        if (Files.exists(removedFile)) {
            LOG.warn("Cluster: {}", REMOVED_MESSAGE);
            status = new Status(State.REMOVED, List.of());
        } else {
            status =
                    new Status(Files.exists(leavingFile) ? State.LEAVING : State.MEMBER, List.of());
        }
    }

    Status status() {
        return status;
    }

    State state() {
        return status.state;
    }

    /** Continues if this node is leaving. */
    synchronized void resume() {
        if (state() == State.LEAVING && timer == null) {
            timer =
                    executor.scheduleWithFixedDelay(
                            this::step, INTERVAL_MILLIS, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Idempotent. Throws {@link WampException} if this node cannot leave now. */
    synchronized void start() {
        if (state() != State.MEMBER) {
            return;
        }
        Set<String> peers = peers();
        Optional<String> refusal =
                checkMembership()
                        .or(() -> checkEnoughRemain(remaining(peers)))
                        .or(() -> describeUnreachable(peers).stream().findFirst())
                        .or(this::checkHolders)
                        .or(() -> checkStoredData(peers));
        if (refusal.isPresent()) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE,
                    "cannot decommission node " + cluster.self().name() + ": " + refusal.get());
        }
        change(State.LEAVING, List.of());
        LOG.info("Cluster: decommissioning this node");
        resume();
    }

    private Optional<String> checkHolders() {
        return holders.stream().flatMap(holder -> holder.refusalToLeave().stream()).findFirst();
    }

    /** Finds data that no wait would move: it is detached, or its holder does not answer. */
    private Optional<String> checkStoredData(Set<String> peers) {
        return Stream.of(DataHolder.Kind.values())
                .flatMap(kind -> ask(kind, holder -> describeDetached(holder, peers)).stream())
                .findFirst();
    }

    private static CompletionStage<List<String>> describeDetached(
            DataHolder holder, Set<String> peers) {
        return holder.checkCopies()
                .poll(peers)
                .thenApply(all -> all.stream().filter(DataCatalog::describesDetachedData).toList());
    }

    /** Idempotent. Throws {@link WampException} if it is too late. */
    synchronized void cancel() {
        if (state() == State.MEMBER) {
            return;
        }
        if (state() == State.REMOVED || hasResigned()) {
            throw ManagementError.exception(ManagementError.INVALID_VALUE, REMOVED_MESSAGE);
        }
        giveUp("an operator has canceled it");
    }

    private boolean hasResigned() {
        Resignation resignation = await(identity().resignation());
        return resignation == Resignation.PENDING || resignation == Resignation.CONFIRMED;
    }

    /** No node accepts the records of an expelled one, so it could never finish. */
    private Optional<String> checkMembership() {
        return await(identity().resignation()) == Resignation.EXPELLED
                ? Optional.of(ClusterIdentity.EXPELLED_MESSAGE)
                : Optional.empty();
    }

    private void giveUp(String reason) {
        change(State.MEMBER, List.of(reason));
        LOG.info("Cluster: no longer decommissioning this node: {}", reason);
    }

    private void change(State next, List<String> reasons) {
        Path directory = Objects.requireNonNull(leavingFile.getParent());
        try {
            PrivateFiles.createDirectories(directory);
            if (next == State.MEMBER) {
                Files.deleteIfExists(leavingFile);
            } else {
                Files.write(next == State.LEAVING ? leavingFile : removedFile, new byte[0]);
            }
            PrivateFiles.syncDirectory(directory);
        } catch (IOException e) {
            throw unavailable("failed to write to " + directory + ": " + e);
        }
        setStatus(new Status(next, reasons));
        host.onStateChanged();
    }

    private void setStatus(Status next) {
        status = next;
        boolean isWaiting = next.state == State.LEAVING && !next.reasons.isEmpty();
        problems.replaceAll(
                ProblemKind.NODE_LEAVING,
                isWaiting
                        ? Map.of(cluster.self().name(), String.join("; ", next.reasons))
                        : Map.of());
    }

    /**
     * Runs one round. The holders run without the lock, so that a stuck one cannot block a
     * cancellation.
     */
    void step() {
        Status before = status;
        if (before.state != State.LEAVING) {
            return;
        }
        List<String> reasons;
        try {
            reasons = advance(before);
        } catch (RuntimeException e) {
            LOG.debug("Cluster: a step of the decommissioning failed", e);
            reasons = List.of(e instanceof WampException error ? error.text() : e.toString());
        }
        var next = new Status(State.LEAVING, reasons.stream().limit(MAX_REASONS).toList());
        runIfUnchanged(before, () -> setStatus(next));
    }

    @SuppressWarnings("ReferenceEquality") // an equal status may follow a cancellation
    private synchronized void runIfUnchanged(Status expected, Runnable action) {
        if (status == expected) {
            action.run();
        }
    }

    private List<String> advance(Status before) {
        Resignation resignation = await(identity().resignation());
        if (resignation == Resignation.CONFIRMED) {
            finish();
        } else if (resignation == Resignation.EXPELLED) {
            runIfUnchanged(before, () -> giveUp(ClusterIdentity.EXPELLED_MESSAGE));
            return List.of();
        } else if (resignation == Resignation.NONE) {
            Set<String> peers = peers();
            List<String> absent = describeUnreachable(peers);
            if (!absent.isEmpty()) {
                return absent;
            }
            List<String> unaware =
                    peers.stream().filter(node -> !host.hasConfirmedLeaving(node)).toList();
            if (!unaware.isEmpty()) {
                return List.of("notifying " + String.join(", ", unaware));
            }
            // Read after the confirmations, which tell whether those nodes are leaving too.
            Set<String> remaining = remaining(peers);
            Optional<String> shortage = checkEnoughRemain(remaining);
            if (shortage.isPresent()) {
                runIfUnchanged(before, () -> giveUp(shortage.get()));
                return List.of();
            }
            for (DataHolder.Kind kind : DataHolder.Kind.values()) {
                List<String> pending = ask(kind, holder -> holder.handOver(remaining));
                if (!pending.isEmpty()) {
                    return pending;
                }
            }
            runIfUnchanged(before, () -> await(identity().resign(remaining)));
        }
        return List.of("removing the node from the members");
    }

    /** Returns the answer of a holder, or why it is unknown. Blocks. */
    List<String> ask(
            DataHolder.Kind kind, Function<DataHolder, CompletionStage<List<String>>> question) {
        String name = kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        for (DataHolder holder : holders) {
            if (holder.kind() == kind) {
                try {
                    return await(question.apply(holder));
                } catch (WampException e) {
                    return List.of("failed to check the " + name + ": " + e.text());
                } catch (RuntimeException e) {
                    return List.of("failed to check the " + name + ": " + e);
                }
            }
        }
        return OPTIONAL.contains(kind) && !DataCatalog.mayListData(catalogs.resolve(name))
                ? List.of()
                : List.of(
                        "the bundle for the "
                                + name
                                + " does not run, but may have data; start it, or install its feature");
    }

    private synchronized void finish() {
        change(State.REMOVED, List.of());
        timer =
                executor.schedule(
                        () -> cluster.shutdownNode(REMOVED_MESSAGE),
                        SHUTDOWN_DELAY_SECONDS,
                        TimeUnit.SECONDS);
    }

    private Set<String> peers() {
        var names = new TreeSet<>(identity().members().active());
        names.remove(cluster.self().name());
        return names;
    }

    private Set<String> remaining(Set<String> peers) {
        return peers.stream().filter(node -> !cluster.isLeaving(node)).collect(Collectors.toSet());
    }

    private Optional<String> checkEnoughRemain(Set<String> remaining) {
        if (remaining.isEmpty()) {
            return Optional.of("no other node would remain");
        }
        return remaining.size() < cluster.minimumNodes()
                ? Optional.of(
                        "fewer nodes than nodes.min would remain; lower it on all nodes first")
                : Optional.empty();
    }

    /** This node may hold the last copy of the data of an absent member. */
    private List<String> describeUnreachable(Set<String> peers) {
        var absent = new TreeSet<>(peers);
        cluster.reachableNodes().forEach(node -> absent.remove(node.name()));
        return absent.stream()
                .map(
                        node ->
                                "node %s is unreachable; start it, or run 'patchbay cluster forget %s', which gives up the data that is only on its disk"
                                        .formatted(node, node))
                .toList();
    }

    private ClusterIdentity identity() {
        return host.identity().orElseThrow(() -> unavailable("the store is not loaded"));
    }

    private static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable("this node is stopping");
        } catch (ExecutionException e) {
            throw unavailable(String.valueOf(e.getCause()));
        } catch (TimeoutException e) {
            throw unavailable(
                    "no answer within " + TIMEOUT_SECONDS + " s; the disk may be stalled");
        }
    }

    private static WampException unavailable(String message) {
        return ManagementError.exception(WampError.UNAVAILABLE, message);
    }

    @Override
    public void close() {
        executor.shutdownNow();
        problems.close();
    }
}
