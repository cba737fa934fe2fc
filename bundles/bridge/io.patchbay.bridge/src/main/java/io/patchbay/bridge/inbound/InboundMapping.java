package io.patchbay.bridge.inbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.Identity;
import io.patchbay.bridge.convert.BridgeRecordCodec;
import io.patchbay.bridge.convert.InboundConverter;
import io.patchbay.bridge.delivery.Stall;
import io.patchbay.bridge.mapping.BridgeContext;
import io.patchbay.bridge.mapping.ConnectionSupervisor;
import io.patchbay.bridge.mapping.RealmSessionTracker;
import io.patchbay.bridge.mapping.Resources;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.mapping.SupervisedConnection;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.bridge.support.ReplayRejectedException;
import io.patchbay.bridge.support.SerialTask;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A mapping that publishes broker records to a realm, for the shards assigned to this node. */
public sealed class InboundMapping extends RunningMapping permits SourceRelease {
    private static final Logger LOG = LoggerFactory.getLogger(InboundMapping.class);
    private static final int REPLAY_PAGE_SIZE = 1000;
    private static final long STARTUP_POLL_NANOS = 250_000_000;
    private static final long CHECK_NANOS = 2_000_000_000;

    private final SourceHistory history;
    private final Runnable assignmentListener = this::onAssignmentChanged;
    private volatile List<Integer> activeShards = List.of();
    volatile List<InboundPublisher> activePublishers = List.of();
    private volatile boolean hasRevokedShards;
    private volatile boolean isStopping;
    private volatile boolean isWaitingForStartup;
    volatile List<Source> activeSources = List.of();

    /** The lag of failed sources, which is reported until they have been replaced. */
    private volatile long lagAtFailure;

    public InboundMapping(
            MappingSpec spec,
            ConnectionSupervisor link,
            BridgeContext context,
            MappingStats stats,
            SourceHistory history,
            @Nullable DeadLetterQueue sharedDeadLetters)
            throws IOException {
        super(spec, link, context, stats, sharedDeadLetters);
        this.history = history;
        context.shardAssignment().addListener(assignmentListener);
    }

    @Override
    public void beforeStop() {
        context.shardAssignment().removeListener(assignmentListener);
        isStopping = true;
        closePublishers();
    }

    @Override
    protected boolean shouldStop() {
        return isStopping;
    }

    /** Stops accepting records from the current sources, which the mapping's task then closes. */
    public void closePublishers() {
        activePublishers.forEach(InboundPublisher::close);
        hasRevokedShards = true;
        wake();
    }

    /** Waits until the closed publishers have stopped publishing. Does not wait for the broker. */
    public void awaitSettled() {
        activePublishers.forEach(InboundPublisher::awaitSettled);
    }

    /**
     * Stops accepting records if a shard was reassigned, so that the broker delivers them to the
     * new owner.
     */
    private void onAssignmentChanged() {
        List<Integer> assigned = assignedShards();
        List<Integer> shards = activeShards;
        if (!assigned.containsAll(shards)) {
            List<InboundPublisher> publishers = activePublishers;
            for (int i = 0; i < Math.min(shards.size(), publishers.size()); i++) {
                if (!assigned.contains(shards.get(i))) {
                    publishers.get(i).onShardMoved();
                }
            }
            closePublishers();
        }
        wake();
    }

    /** Returns the shards assigned to this node. */
    private List<Integer> assignedShards() {
        IntPredicate isLocal =
                shard -> context.shardAssignment().isLocalOwner(spec().name(), shard);
        return IntStream.range(0, spec().shards()).filter(isLocal).boxed().toList();
    }

    @Override
    protected Transfer openTransfer(SupervisedConnection connection, Resources resources)
            throws Exception {
        var converter = new InboundConverter(spec(), conversionContext(connection));
        return consume(
                connection, converter, resources.add(newSessionTracker(converter)), resources);
    }

    final RealmSessionTracker newSessionTracker(InboundConverter converter) {
        return new RealmSessionTracker(
                context.sessions(),
                converter.realm(),
                identityOf(converter),
                stats.lostBySubscribers);
    }

    private static Identity identityOf(InboundConverter converter) {
        return converter
                .authid()
                .map(user -> Identity.ofUser(user, "local"))
                .orElse(RealmSessionTracker.BRIDGE_IDENTITY);
    }

    private Optional<RequestHandler> newRequestHandler(
            InboundPublisher publisher, InboundConverter converter, RealmSessionTracker tracker) {
        return converter
                .replies()
                .map(
                        replies ->
                                new RequestHandler(
                                        publisher,
                                        converter,
                                        replies,
                                        tracker,
                                        stats,
                                        context.isRoutingReady()));
    }

    final InboundPublisher newPublisher(InboundConverter converter, RealmSessionTracker tracker) {
        return new InboundPublisher(converter, tracker, deliveryContext(), context.isRoutingReady())
                .start();
    }

    /** Consumes the assigned shards until the assignment changes or the link closes. */
    private Transfer consume(
            SupervisedConnection connection,
            InboundConverter converter,
            RealmSessionTracker tracker,
            Resources resources)
            throws Exception {
        List<Integer> shards = assignedShards();
        hasRevokedShards = false;
        if (!shards.equals(activeShards)) {
            failureTimes.clear();
        }
        activeShards = shards;
        LinkSpec linkSpec = link.spec();
        if (linkSpec == null) {
            return () -> SerialTask.DONE;
        }
        // Shards can share their state, so the first must not count as a predecessor of the next.
        var previous = new HashMap<Integer, ConfigReader>();
        for (Integer shard : shards) {
            history.previousOptions(linkSpec, spec(), shard)
                    .ifPresent(it -> previous.put(shard, it));
        }
        BooleanSupplier mustWait =
                () ->
                        previous.values().stream()
                                .anyMatch(it -> mayBeOutdated() || mayBeReverted(it));
        if (mustWait.getAsBoolean()) {
            isWaitingForStartup = true;
            resources.onClose(() -> isWaitingForStartup = false);
            // Starts over afterwards, because the assignment may have changed.
            return () -> mustWait.getAsBoolean() ? STARTUP_POLL_NANOS : SerialTask.DONE;
        }
        var publishers = new ArrayList<InboundPublisher>();
        var sources = new ArrayList<Source>();
        var requestHandlers = new ArrayList<RequestHandler>();
        resources.onClose(() -> closeSources(publishers, requestHandlers, sources));
        for (Integer shard : shards) {
            InboundPublisher publisher = newPublisher(converter, tracker);
            publishers.add(publisher);
            activePublishers = List.copyOf(publishers);
            if (!canUseLink()) {
                // A concurrent closePublishers() may have missed this publisher.
                return () -> SerialTask.DONE;
            }
            ConfigReader options = spec().sourceOptions();
            Optional<RequestHandler> requests = newRequestHandler(publisher, converter, tracker);
            requests.ifPresent(requestHandlers::add);
            RecordHandler handler = requests.isPresent() ? requests.get() : publisher;
            Source source =
                    connection.openSource(this, shard, options, previous.get(shard), handler);
            sources.add(source);
            publisher.setSource(source);
            history.recordOpened(linkSpec, spec(), shard);
            LOG.debug("Mapping {}: consuming shard {}", spec().name(), shard);
            spec().unknownKeys().check(options);
        }
        activeSources = List.copyOf(sources);
        lagAtFailure = 0;
        onOpened();
        return () -> {
            if (hasRevokedShards || !shards.equals(assignedShards())) {
                return SerialTask.DONE;
            }
            requireAlive(sources, publishers);
            return SerialTask.jitter(CHECK_NANOS);
        };
    }

    /**
     * Returns whether other nodes may have changed the mapping while this one was away. A source
     * with the former options would discard the records of the topics that were added.
     */
    private boolean mayBeOutdated() {
        return !context.isRoutingReady().getAsBoolean() && context.shardAssignment().hasPeers();
    }

    /**
     * Returns whether changed options may come from an edit that needs confirmation. A source with
     * them would delete the state of the topics that the edit removes.
     */
    private boolean mayBeReverted(ConfigReader previous) {
        return history.isProvisional() && !previous.asMap().equals(spec().sourceOptions().asMap());
    }

    /** Lets the publishers finish first, so that the sources can acknowledge their records. */
    final void closeSources(
            List<InboundPublisher> publishers,
            List<RequestHandler> requestHandlers,
            List<Source> sources) {
        clearInterrupt();
        activeSources = List.of();
        publishers.forEach(InboundPublisher::close);
        publishers.forEach(InboundPublisher::awaitSettled);
        requestHandlers.forEach(RequestHandler::close);
        sources.forEach(Source::close);
        activePublishers = List.of();
    }

    /** Throws if a source or publisher has stopped, so that all of them are opened again. */
    final void requireAlive(List<Source> sources, List<InboundPublisher> publishers) {
        for (Source source : sources) {
            if (source.hasFailed()) {
                lagAtFailure = lag();
                throw new ConnectorException(
                        source.currentError().orElse("the consumer has stopped"), null);
            }
        }
        for (InboundPublisher publisher : publishers) {
            if (publisher.hasFailed()) {
                throw new IllegalStateException(publisher.currentError());
            }
            String cause = publisher.yieldCause();
            if (!cause.isEmpty()) {
                throw new ConnectorException(
                        cause
                                + "; leaving the record with the broker, because other mappings are waiting for memory",
                        null);
            }
        }
    }

    @Override
    protected boolean isStarting() {
        return activeSources.isEmpty() && !assignedShards().isEmpty();
    }

    @Override
    protected String inputError() {
        if (isWaitingForStartup || !context.isRoutingReady().getAsBoolean()) {
            return "waiting for the router to start";
        }
        return Stream.concat(
                        activePublishers.stream().map(InboundPublisher::currentError),
                        activeSources.stream().flatMap(source -> source.currentError().stream()))
                .filter(error -> !error.isEmpty())
                .findFirst()
                .orElse("");
    }

    @Override
    protected Stream<Stall> stalls() {
        return activePublishers.stream().flatMap(publisher -> Stream.ofNullable(publisher.stall()));
    }

    @Override
    protected Stream<CompletableFuture<Integer>> requestSkips() {
        return activePublishers.stream().map(InboundPublisher::skip);
    }

    @Override
    protected String partialInputError() {
        return Stream.concat(
                        activeSources.stream().flatMap(source -> source.partialError().stream()),
                        activePublishers.stream().map(InboundPublisher::memoryError))
                .filter(error -> !error.isEmpty())
                .findFirst()
                .orElse("");
    }

    @Override
    public QueueDepth queueDepth() {
        List<InboundPublisher> publishers = activePublishers;
        return new QueueDepth(
                publishers.stream().mapToInt(InboundPublisher::pendingCount).sum(),
                publishers.stream().mapToLong(InboundPublisher::pendingBytes).sum(),
                publishers.stream()
                        .mapToLong(InboundPublisher::oldestTimestamp)
                        .filter(time -> time > 0)
                        .min()
                        .orElse(0));
    }

    @Override
    public long lag() {
        return Math.max(
                spec().isPaused() ? 0 : lagAtFailure,
                activeSources.stream().mapToLong(Source::lag).sum());
    }

    @Override
    public int replay(Collection<Long> ids) throws IOException {
        var selectedIds = new HashSet<>(selectDeadLetterIds(ids));
        if (deadLetters.ids().stream().noneMatch(selectedIds::contains)) {
            return 0;
        }
        List<InboundPublisher> publishers = activePublishers;
        if (!publishers.isEmpty() && deadLetters.hasRoomAfter(0)) {
            return replay(selectedIds, publishers.getFirst());
        }
        SupervisedConnection connection = link.connection();
        if (connection == null || !canUseLink()) {
            throw new IOException("the mapping is paused, or its link is not open");
        }
        // The shards have moved to another node, or wait for room for dead letters.
        try (var scope = context.converters().newScope(() -> !canUseLink())) {
            var converter = new InboundConverter(spec(), conversionContext(connection, scope));
            try (RealmSessionTracker tracker = newSessionTracker(converter);
                    InboundPublisher publisher = newPublisher(converter, tracker)) {
                publisher.setReplayOnly();
                return replay(selectedIds, publisher);
            }
        } catch (InvalidExpressionException | ConfigException | ConnectorException e) {
            throw new IOException(ErrorMessages.describe(e), e);
        }
    }

    private int replay(Set<Long> selectedIds, InboundPublisher publisher) throws IOException {
        int replayed = 0;
        Throwable failure = null;
        List<DeadLetter> page = deadLetters.list(-1, REPLAY_PAGE_SIZE);
        while (!page.isEmpty() && !(failure instanceof TimeoutException)) {
            for (DeadLetter deadLetter : page) {
                // After a timeout, the remaining ones would time out too.
                if (selectedIds.contains(deadLetter.id())
                        && !(failure instanceof TimeoutException)) {
                    try {
                        replay(deadLetter, publisher);
                        replayed += deadLetters.remove(List.of(deadLetter.id()));
                    } catch (CompletionException | IOException e) {
                        failure = ErrorMessages.unwrap(e);
                    }
                }
            }
            page = deadLetters.list(page.getLast().id(), REPLAY_PAGE_SIZE);
        }
        if (replayed == 0 && failure != null) {
            String message = "failed to replay any dead letter: " + ErrorMessages.describe(failure);
            throw failure instanceof ReplayRejectedException
                    ? new ReplayRejectedException(message)
                    : new IOException(message, failure);
        }
        return replayed;
    }

    @Override
    public Map<String, Object> describe(DeadLetter deadLetter, DecodeBudget budget) {
        budget.charge(deadLetter.content().length);
        try {
            return BridgeRecordCodec.toMap(deadLetter.content());
        } catch (IOException e) {
            return Map.of("unreadable", e.toString());
        }
    }

    private static void replay(DeadLetter deadLetter, InboundPublisher publisher)
            throws IOException {
        if (!BridgeRecordCodec.hasContent(deadLetter.content())) {
            throw new ReplayRejectedException("the dead letter has no content");
        }
        publisher.replay(BridgeRecordCodec.read(deadLetter.content())).toCompletableFuture().join();
    }

    @Override
    protected BridgeRecord toRecord(DeadLetter deadLetter) {
        byte[] content = deadLetter.content();
        try {
            if (BridgeRecordCodec.hasContent(content)) {
                return BridgeRecordCodec.read(content);
            }
        } catch (IOException e) {
            LOG.debug("Mapping {}: forwarding a dead letter in its stored form", spec().name(), e);
        }
        return new BridgeRecord(
                "",
                "",
                null,
                List.of(),
                content,
                "application/json",
                deadLetter.time(),
                Dict.EMPTY);
    }

    /**
     * Moves the position at which the mapping continues; see {@link BrokerConnection#resetOffsets}.
     * Blocks. The mapping must be paused.
     */
    public List<Map<String, Object>> resetOffsets(ConfigReader position) throws Exception {
        SupervisedConnection connection = link.connection();
        if (connection == null) {
            throw new IOException("link " + spec().link() + " is not open");
        }
        List<Map<String, Object>> offsets =
                connection.resetOffsets(spec().name(), spec().sourceOptions(), position);
        LOG.info("Mapping {}: reset offsets to {}", spec().name(), offsets);
        return offsets;
    }
}
