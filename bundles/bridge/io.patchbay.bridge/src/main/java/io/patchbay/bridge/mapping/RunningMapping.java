package io.patchbay.bridge.mapping;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.config.ConfigException;
import io.patchbay.bridge.convert.ConversionContext;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.convert.TemplateContext;
import io.patchbay.bridge.delivery.DeliveryContext;
import io.patchbay.bridge.delivery.FailureTimes;
import io.patchbay.bridge.delivery.Stall;
import io.patchbay.bridge.failover.QueueReplicator;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.queue.SerializerUnavailableException;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.BridgeMemory;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.bridge.support.SerialTask;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.support.concurrent.Backoff;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A running mapping. It runs as a {@link SerialTask}, which may wait for the connector or the disk,
 * and restarts its processing after a failure.
 */
public abstract class RunningMapping implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningMapping.class);
    private static final long STOP_TIMEOUT_MILLIS = 10_000;
    private static final long RECENT_ERROR_MILLIS = 60_000;

    private static final String DEAD_LETTERS_FULL =
            "the dead letters are full, so the mapping waits; replay or purge them, or raise dead_letters.bytes_max";

    /** A failure after this much processing starts again with the shortest backoff. */
    private static final long STABLE_NANOS = 60_000_000_000L;

    private static final long READY_POLL_NANOS = 100_000_000;

    public final BridgeContext context;
    public final ConnectionSupervisor link;
    public final MappingStats stats;
    public final DeadLetterQueue deadLetters;
    public final MappingUpdateCheck updateCheck;

    /** Names the directory of the mapping, and its queue in the cluster. */
    public final String dataId;

    protected final FailureTimes failureTimes = new FailureTimes();
    private final boolean ownsDeadLetters;
    private final HealthMonitor healthMonitor;

    /** Earlier errors belong to a predecessor, whose fault an edit may have fixed. */
    private final long createdMillis = System.currentTimeMillis();

    private final SerialTask task;
    private final AtomicInteger chargedShards = new AtomicInteger();
    private final Runnable linkListener = this::wake;
    private final ConverterRegistry.Scope converters;
    private volatile MappingSpec spec;
    private volatile boolean isClosed;

    /** Whether the state has changed since the current attempt began, which ends its backoff. */
    private volatile boolean isWoken;

    private volatile @Nullable DeadLetterForwarder activeForwarder;
    private volatile String currentError = "";
    private volatile QueueReplicator.@Nullable ReplicationHandle deadLetterReplication;

    // The remaining fields are confined to the task.
    private final Resources queueResources = new Resources();
    private final Resources transferResources = new Resources();
    private boolean isQueueOpen;
    private @Nullable Transfer transfer;
    private long transferStartNanos;
    private int attempts;
    private long backoffStartNanos;
    private long backoffNanos;

    /** The use of a connection by a mapping. */
    @FunctionalInterface
    protected interface Transfer {
        /** Does the work that is due, and returns the result of a step of a {@link SerialTask}. */
        long poll() throws Exception;
    }

    /**
     * Creates a mapping without starting it.
     *
     * @param stats the statistics, which are preserved across mapping updates
     * @param shared the dead-letter queue of another mapping that outlives this one, if any
     */
    @SuppressWarnings("this-escape") // the task is started after construction
    protected RunningMapping(
            MappingSpec spec,
            ConnectionSupervisor link,
            BridgeContext context,
            MappingStats stats,
            @Nullable DeadLetterQueue shared)
            throws IOException {
        this.spec = spec;
        this.link = link;
        this.context = context;
        this.stats = stats;
        this.healthMonitor = new HealthMonitor(stats, System.nanoTime());
        this.updateCheck = new MappingUpdateCheck(this);
        this.dataId = context.data().attach(spec);
        this.converters = context.converters().newScope(() -> !canUseLink());
        this.ownsDeadLetters = shared == null;
        this.deadLetters =
                shared != null
                        ? shared
                        : new DeadLetterQueue(
                                directory().resolve("dead-letters"),
                                spec.dataOwner(DataOwner.Kind.DEAD_LETTERS),
                                spec.deadLetters().bytesMax());
        this.task = new SerialTask("bridge-" + spec.name(), this::step);
    }

    public final void start() {
        if (ownsDeadLetters && runsOnEveryNode()) {
            deadLetterReplication = context.replicator().replicate(dataId, deadLetters);
        }
        chargedShards.set(spec.shards());
        BridgeMemory.addShards(spec.shards());
        link.addListener(linkListener);
        task.start();
    }

    /** Returns whether other nodes can hold copies, for which a new node must then wait. */
    protected boolean runsOnEveryNode() {
        return true;
    }

    public final MappingSpec spec() {
        return spec;
    }

    public final Path directory() {
        return context.directory().resolve(dataId);
    }

    /** Applies a specification that differs only in its paused flag or load error. */
    public final void updatePaused(MappingSpec updated) {
        spec = updated;
        wake();
    }

    protected final boolean isClosed() {
        return isClosed;
    }

    private long step() {
        if (transfer != null) {
            return poll(transfer);
        }
        if (shouldStop()) {
            if (isQueueOpen) {
                closeQueue(null);
                return 0;
            }
            return isClosed ? SerialTask.DONE : SerialTask.UNTIL_WOKEN;
        }
        long elapsed = System.nanoTime() - backoffStartNanos;
        if (backoffNanos > 0 && elapsed < backoffNanos && !isWoken) {
            return backoffNanos == SerialTask.UNTIL_WOKEN ? backoffNanos : backoffNanos - elapsed;
        }
        backoffNanos = 0;
        isWoken = false;
        if (isQueueOpen) {
            return startTransfer();
        }
        try {
            openQueue(queueResources);
            isQueueOpen = true;
        } catch (Exception | Error e) {
            closeQueue(e);
        }
        return 0;
    }

    private void closeQueue(@Nullable Throwable cause) {
        isQueueOpen = false;
        backoffNanos = 0;
        Throwable failure = queueResources.closeAll(cause);
        if (failure != null) {
            recordFailure(ErrorMessages.describe(failure), failure);
            backOff(Backoff.RECONNECT.jitteredDelayNanos(++attempts));
        }
    }

    private long startTransfer() {
        if (canUseLink() && !isReadyToTransfer()) {
            return READY_POLL_NANOS;
        }
        SupervisedConnection connection = canUseLink() ? link.tryAcquire(task) : null;
        if (connection == null) {
            return SerialTask.UNTIL_WOKEN;
        }
        transferStartNanos = System.nanoTime();

        try {
            DeadLetterForwarder forwarder = DeadLetterForwarder.start(this, connection);
            if (forwarder != null) {
                activeForwarder = transferResources.add(forwarder);
            }
            transfer = openTransfer(connection, transferResources);
        } catch (Exception | Error e) {
            endTransfer(e);
        }
        return 0;
    }

    private long poll(Transfer current) {
        Throwable failure = null;
        try {
            long delayNanos = canUseLink() ? current.poll() : SerialTask.DONE;
            if (delayNanos != SerialTask.DONE) {
                return delayNanos;
            }
        } catch (Exception | Error e) {
            failure = e;
        }
        endTransfer(failure);
        return 0;
    }

    private void endTransfer(@Nullable Throwable cause) {
        transfer = null;
        try {
            onTransferEnded(transferResources.closeAll(cause));
        } finally {
            activeForwarder = null;
            converters.close();
            link.release(task);
        }
    }

    private void onTransferEnded(@Nullable Throwable e) {
        if (e == null || e instanceof InterruptedException) {
            attempts = 0;
        } else if (e instanceof InvalidExpressionException
                || e instanceof ConfigException
                || e instanceof UnsupportedOperationException) {
            recordFailure(String.valueOf(e.getMessage()), e);
            backOff(SerialTask.UNTIL_WOKEN);
        } else {
            recordFailure(ErrorMessages.describe(e), e);
            // Nothing signals the arrival of a serializer, so that delay must not grow.
            boolean wasStable = System.nanoTime() - transferStartNanos > STABLE_NANOS;
            attempts = isSerializerUnavailable(e) || wasStable ? 1 : attempts + 1;
            backOff(Backoff.RECONNECT.jitteredDelayNanos(attempts));
        }
    }

    private void backOff(long nanos) {
        backoffStartNanos = System.nanoTime();
        backoffNanos = nanos;
    }

    /** Opens what the mapping needs regardless of its link, until {@link #shouldStop} is true. */
    protected void openQueue(Resources resources) throws IOException, InterruptedException {}

    /** Returns whether {@link #openTransfer} may be called. */
    protected boolean isReadyToTransfer() {
        return true;
    }

    /**
     * Opens the sink or sources. The resources are closed when the transfer is done or fails, or
     * {@link #canUseLink} is false.
     */
    protected abstract Transfer openTransfer(SupervisedConnection connection, Resources resources)
            throws Exception;

    /** Stops the input. Called before the mapping's task is stopped. */
    public void beforeStop() {}

    /** Releases resources. Called after waiting for the mapping's task to stop. */
    protected void afterStop() {}

    /** Returns whether the transfer must end and the queue must be closed. */
    protected boolean shouldStop() {
        return isClosed;
    }

    /** Returns whether the link is open and the mapping is active and not stopping. */
    protected final boolean canUseLink() {
        return link.isOpen() && !shouldStop() && spec.isActive();
    }

    /** Clears the thread's interrupt flag, which would make the cleanup fail. */
    protected final void clearInterrupt() {
        if (Thread.interrupted()) {
            LOG.debug("Mapping {}: thread interrupted while stopping", spec.name());
        }
    }

    /** Must be called when the sink or all sources have been opened. */
    protected final void onOpened() {
        currentError = "";
        updateCheck.onOpened();
    }

    private static boolean isSerializerUnavailable(Throwable e) {
        return e instanceof SerializerUnavailableException
                || e.getCause() instanceof SerializerUnavailableException;
    }

    final void recordFailure(String cause, Throwable e) {
        LOG.debug("Mapping {} failed", spec.name(), e);
        if (isSerializerUnavailable(e) || converters.currentError().isPresent()) {
            // Mappings start in the component's constructor, before plug-ins are bound.
            currentError = "waiting because " + e.getMessage();
            return;
        }
        currentError = cause;
        updateCheck.onFailure(e);
        stats.recordError(cause);
    }

    protected final ConversionContext conversionContext(SupervisedConnection connection) {
        return conversionContext(connection, converters);
    }

    protected final ConversionContext conversionContext(
            SupervisedConnection connection, ConverterRegistry.Scope scope) {
        var templates = TemplateContext.of(connection, context.broker());
        var loopDetector = new LoopDetector(context.origin(), spec.link());
        return new ConversionContext(templates, loopDetector, context.formats(), stats, scope);
    }

    protected final DeliveryContext deliveryContext() {
        return new DeliveryContext(
                spec.delivery(), stats, deadLetters, failureTimes, System::nanoTime);
    }

    /** Ends the current backoff delay, because a missing converter may have been installed. */
    public final void onConverterAdded() {
        wake();
    }

    /** Wakes the mapping's task after a state change. */
    protected void wake() {
        isWoken = true;
        task.wake();
    }

    /** Makes the task check for work, without ending a backoff. */
    protected final void signal() {
        task.wake();
    }

    /** Returns why nothing is delivered, or an empty string if data flows. */
    public final String currentError() {
        return currentError(link.currentError());
    }

    private String currentError(String linkError) {
        if (!spec.loadError().isEmpty()) {
            return spec.loadError();
        }
        if (!currentError.isEmpty()) {
            return currentError;
        }

        if (!deadLetters.hasRoomAfter(0)) {
            return DEAD_LETTERS_FULL;
        }
        if (!linkError.isEmpty()) {
            return "link " + spec.link() + ": " + linkError;
        }
        return stall(false)
                .or(
                        () ->
                                Optional.ofNullable(link.connection())
                                        .flatMap(connection -> connection.overdueCall(spec.name())))
                .or(converters::currentError)
                .orElseGet(this::inputError);
    }

    /** Returns what is not being delivered. Does not block. */
    protected abstract Stream<Stall> stalls();

    private Optional<String> stall(boolean isPartial) {
        return stalls().filter(stall -> stall.isPartial() == isPartial)
                .map(Stall::description)
                .findFirst();
    }

    /** Returns why a part of the data is stuck or lost, or an empty string. */
    private String partialError() {
        DeadLetterForwarder forwarder = activeForwarder;
        return Stream.of(
                        stall(true).orElse(""),
                        partialInputError(),
                        forwarder == null ? "" : forwarder.currentError())
                .filter(error -> !error.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Like {@link #inputError}, for a part of the input. */
    protected abstract String partialInputError();

    /**
     * Returns the reason that the mapping cannot receive input, or an empty string if there is
     * none.
     */
    protected String inputError() {
        return "";
    }

    /** Returns the current error, else the last error of the past minute, else an empty string. */
    public final String currentOrRecentError() {
        return orRecentError(currentError());
    }

    private String orRecentError(String ongoing) {
        MappingStats.ErrorInfo last = stats.lastError();
        return ongoing.isEmpty()
                        && last != null
                        && last.time() >= createdMillis
                        && ageMillis(last.time()) < RECENT_ERROR_MILLIS
                ? last.cause()
                : ongoing;
    }

    /** Returns the state. Must be called periodically, to notice a lack of progress. */
    public final MappingHealth health() {
        return health(currentError());
    }

    /** The results of {@link #health()} and {@link #currentOrRecentError} at one time. */
    public record Snapshot(RunningMapping mapping, MappingHealth health, String recentError) {}

    /** Takes the error of the link from the caller, because each query costs a thread switch. */
    public final Snapshot snapshot(String linkError) {
        String error = currentError(linkError);
        return new Snapshot(this, health(error), orRecentError(error));
    }

    private MappingHealth health(String error) {
        MappingHealth health =
                healthMonitor.update(
                        new HealthMonitor.Sample(
                                spec.isPaused(),
                                error,
                                partialError(),
                                hasBacklog(),
                                deadLetters.size() > 0 || spec.deadLetters().topic().isPresent()),
                        System.nanoTime());
        return health.state() == MappingHealth.State.RUNNING && isStarting()
                ? new MappingHealth(MappingHealth.State.STARTING, "", false)
                : health;
    }

    /** Returns whether the mapping has yet to open its input. */
    protected boolean isStarting() {
        return false;
    }

    protected boolean hasBacklog() {
        return queueDepth().size() > 0 || lag() > 0;
    }

    /** The number of queued events, their size in bytes and the timestamp of the oldest. */
    public record QueueDepth(long size, long bytes, long oldestTimestamp) {}

    public abstract QueueDepth queueDepth();

    /** Describes the stored events of this mapping that the replicator does not know. */
    public Optional<String> describeUnreplicated() {
        return ownsDeadLetters && deadLetterReplication == null && deadLetters.size() > 0
                ? Optional.of(deadLetters.size() + " dead letters must be replayed or purged")
                : Optional.empty();
    }

    public long eventsInMemory() {
        return queueDepth().size();
    }

    /** Returns the number of events left on disk. Call after closing the mapping. */
    public long remainingEvents() throws IOException {
        return deadLetters.size();
    }

    /** Returns this node's consumer lag in records, or 0 if the broker does not report it. */
    public long lag() {
        return 0;
    }

    /** Makes dead letters of the records that are being retried, and yields their number. */
    public final CompletableFuture<Integer> skip() {
        if (!deadLetters.hasRoomAfter(0)) {
            return CompletableFuture.failedFuture(new IOException(DEAD_LETTERS_FULL));
        }
        return requestSkips()
                .reduce(
                        CompletableFuture.completedFuture(0),
                        (sum, count) -> sum.thenCombine(count, Integer::sum));
    }

    /** Asks each window of the mapping to skip. */
    protected abstract Stream<CompletableFuture<Integer>> requestSkips();

    /** Resubmits dead letters for delivery and returns how many were replayed. */
    public abstract int replay(Collection<Long> ids) throws IOException;

    /**
     * Returns a human-readable view of a dead letter's content.
     *
     * @throws DecodeLimitException if the budget is exceeded
     */
    public abstract Map<String, Object> describe(DeadLetter deadLetter, DecodeBudget budget);

    /** Returns the content of a dead letter as a record for the dead-letter topic. */
    protected abstract BridgeRecord toRecord(DeadLetter deadLetter);

    public final Map<String, Object> status() {
        QueueDepth depth = queueDepth();
        var status = new LinkedHashMap<String, Object>();
        status.put("name", spec.name());
        status.put("link", spec.link());
        MappingHealth health = health();
        status.put("state", health.state().toString());
        status.put("error", health.error());
        status.put("received", stats.received.sum());
        status.put("recovered", stats.recovered.sum());
        status.put("returned", stats.returned.sum());
        status.put("delivered", stats.delivered.sum());
        status.put("retried", stats.retried.sum());
        status.put("failed", stats.failed.sum());
        status.put("filtered", stats.filtered.sum());
        status.put("looped", stats.looped.sum());
        status.put("dropped", dropCounts());
        status.put("lost_by_subscribers", stats.lostBySubscribers.sum());

        DeadLetterForwarder forwarder = activeForwarder;
        status.put("dead_letter_error", forwarder == null ? "" : forwarder.currentError());
        status.put("dead_letters", (long) deadLetters.size());
        status.put("queued", depth.size());
        status.put("queued_bytes", depth.bytes());
        status.put("oldest_ms", ageMillis(depth.oldestTimestamp()));
        status.put("lag", lag());
        QueueReplicator.ReplicationStatus replication = context.replicator().status(dataId);
        status.put("follower", replication.follower());
        status.put("replication_lag_bytes", replication.unreplicatedBytes());
        status.put("replicas", replication.replicaBytes());
        status.put("failover_events", stats.takenOver.sum());
        MappingStats.ErrorInfo last = stats.lastError();
        status.put("last_error", last == null ? "" : last.cause());
        status.put("last_error_time", last == null ? 0L : last.time());
        return status;
    }

    /** Returns the number of dropped events and records by reason. */
    public final Map<String, Long> dropCounts() {
        return Map.of(
                "full",
                stats.droppedFull.sum(),
                "expired",
                stats.droppedExpired.sum(),
                "at_most_once",
                stats.droppedAtMostOnce.sum(),
                "corrupt",
                stats.droppedCorrupt.sum(),
                "unread",
                stats.droppedUnread.sum(),
                "dead_letter_overflow",
                deadLetters.dropped());
    }

    protected final String sinkName() {
        return context.sinkName(spec.name());
    }

    public static long ageMillis(long timestamp) {
        return timestamp == 0 ? 0 : Math.max(0, System.currentTimeMillis() - timestamp);
    }

    /** Returns the requested IDs, or all dead letter IDs if none were requested. */
    public final List<Long> selectDeadLetterIds(Collection<Long> requested) {
        return requested.isEmpty() ? deadLetters.ids() : List.copyOf(requested);
    }

    /** Stops the mapping. Persisted events remain for the next mapping with the same name. */
    @Override
    public final void close() {
        close(STOP_TIMEOUT_MILLIS);
    }

    /** Stops the mapping, waiting for its task for the timeout before and after interrupting it. */
    public final void close(long timeoutMillis) {
        beforeStop();
        isClosed = true;
        BridgeMemory.addShards(-chargedShards.getAndSet(0));
        link.removeListener(linkListener);
        wake();
        try {
            if (!task.join(timeoutMillis)) {
                task.interrupt();
                if (!task.join(timeoutMillis)) {
                    LOG.warn(
                            "Timed out stopping mapping {}; its unconfirmed records will be delivered again",
                            spec.name());
                }
            }
            afterStop();
            Optional.ofNullable(deadLetterReplication)
                    .ifPresent(QueueReplicator.ReplicationHandle::close);
            if (ownsDeadLetters) {
                deadLetters.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            LOG.warn("Failed to close the dead-letter queue of mapping {}", spec.name(), e);
        }
    }
}
