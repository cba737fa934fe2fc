package io.patchbay.eventlog;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.eventlog.ReplicationMessage.Fetch;
import io.patchbay.eventlog.ReplicationMessage.Receipt;
import io.patchbay.eventlog.ReplicationMessage.Records;
import io.patchbay.eventlog.SubscriptionListing.SubscriptionStatus;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.history.EventLogs;
import io.patchbay.spi.history.EventReader;
import io.patchbay.spi.history.HistoryCall;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.spi.store.Store;
import io.patchbay.support.disk.CopyLifecycle;
import io.patchbay.support.disk.DataCatalog;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.disk.Disk.Purpose;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The logs of a node. One thread does all their work in rounds: it applies the queued operations in
 * order and then runs the affected logs, which makes a group commit. Realms take turns, and the
 * logs for which a round has no time left wait for the next one. Thread-safe.
 */
public final class EventLogService implements EventLogs, ClusterProtocol {
    private static final Logger LOG = LoggerFactory.getLogger(EventLogService.class);
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final long MAX_ROUND_NANOS = Duration.ofMillis(10).toNanos();
    private static final int TICKS_PER_SWEEP = 10;
    private static final int SCRUBBED_BYTES_PER_TICK = 4 << 20;

    /** The queue length up to which a canceled request still runs. */
    private static final int MAX_CANCELED_REQUESTS = 64;

    /** The time that even a read without a wait gets to catch up. */
    static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

    /** An upper bound for the headers of an event on disk. */
    private static final int RECORD_OVERHEAD_BYTES = 128;

    private final LogContext context;
    private final Disk disk;
    private final EventLoopExecutor loop;
    private final DurableSubscriptions subscriptions;
    private final LogMetrics metrics;
    private final Store store;
    private final DataCatalog catalog;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();

    /** The losses for which an operation is queued. Any thread adds to them. */
    private final Map<LogId, Long> losses = new ConcurrentHashMap<>();

    private final Map<LogId, EventLog> logs = new LinkedHashMap<>();
    private final Map<Long, EventLog> logsByKey = new HashMap<>();
    private final Set<Long> detachedKeys = new HashSet<>();
    private final DueLogs due = new DueLogs();
    private State state = State.RUNNING;
    private long ticks;
    private @Nullable ListenerRegistration purgeListener;
    private boolean isSweeping;

    /** Guards the following three fields. */
    private final Object inboxLock = new Object();

    private Set<Runnable> inbox = new LinkedHashSet<>();
    private boolean isRoundScheduled;
    private boolean isStopping;

    private enum State {
        RUNNING,
        /** The streams are sealed, and other nodes fetch their last events. */
        HANDING_OVER,
        CLOSED
    }

    /**
     * Creates the service. Blocks while it reads the catalog of the logs.
     *
     * @param loop the thread of the logs, whose tasks block
     * @param systemBootId changes when the operating system restarts; part of a file name
     */
    public EventLogService(
            Supplier<EventLogSettings> settings,
            Store store,
            Membership membership,
            EventLoopExecutor loop,
            InstantSource clock,
            String systemBootId,
            Path catalogFile) {
        var directory = new LogDirectory(settings.get().directory());
        this.context =
                new LogContext(
                        directory,
                        new Nodes(membership),
                        loop,
                        clock,
                        systemBootId,
                        settings,
                        new ProblemReporter(),
                        new IndexMemory(MemoryPolicy.HISTORY_INDEX.bytes()),
                        new CopyLifecycle("history", "the event history"),
                        new ClearedTopics(store));
        this.loop = loop;
        this.disk = Disk.open(directory.path());
        this.store = store;
        this.catalog = new DataCatalog(context.lifecycle(), catalogFile, directory, clock);
        this.subscriptions = new DurableSubscriptions(store, context);
        this.metrics = new LogMetrics(subscriptions::expired);
    }

    /** Starts the timers. */
    public void start() {
        purgeListener =
                store.listen(
                        changes -> {
                            if (changes.stream()
                                    .anyMatch(it -> it.map().equals(DataCatalog.PURGES))) {
                                trySubmit(this::updateCatalog);
                            }
                        });
        catalog.sync(store);
        schedule(this::tick, TICK);
    }

    /**
     * Returns a future that completes, on the thread of the logs, once the core has opened the logs
     * of all realms. Channels must not open earlier, because the publishers on other nodes wait for
     * every node that has one.
     */
    CompletableFuture<Void> whenLoaded() {
        return loaded;
    }

    /** Returns why no other node may be replaced yet, or empty. */
    Optional<String> unmetCondition() {
        return loaded.isDone()
                ? context.lifecycle().unmetCondition()
                : Optional.of("the event history is loading");
    }

    private void endStart() {
        context.nodes().endStart();
        due.addAll(logs.values());
    }

    private void submit(Runnable operation) {
        synchronized (inboxLock) {
            inbox.add(operation);
            if (isRoundScheduled) {
                return;
            }
            isRoundScheduled = true;
        }
        loop.execute(this::runRound);
    }

    /** Submits an operation for a client, unless the service is stopping. */
    private <T> CompletableFuture<T> submitRequest(Consumer<CompletableFuture<T>> operation) {
        var result = new CompletableFuture<T>();
        disk.failOnStall(result, Errors::unavailable);
        if (result.isDone()) {
            return result;
        }
        Runnable guarded =
                () -> {
                    try {
                        operation.accept(result);
                    } catch (WampException e) {
                        result.completeExceptionally(e);
                    } catch (RuntimeException | LinkageError e) {
                        result.completeExceptionally(e);
                        throw e;
                    }
                };
        result.whenComplete(
                (value, failure) -> {
                    if (result.isCancelled()) {
                        withdrawIfBacklogged(guarded);
                    }
                });
        if (!trySubmit(guarded)) {
            result.completeExceptionally(stopped());
        }
        return result;
    }

    /**
     * A canceled request is no longer charged, so it must not pile up. A few may stay, because a
     * reader that leaves has often just sent its last acknowledgement.
     */
    private void withdrawIfBacklogged(Runnable request) {
        synchronized (inboxLock) {
            if (inbox.size() > MAX_CANCELED_REQUESTS) {
                inbox.remove(request);
            }
        }
    }

    private boolean trySubmit(Runnable operation) {
        synchronized (inboxLock) {
            if (!isStopping) {
                submit(operation);
            }
            return !isStopping;
        }
    }

    private static WampException stopped() {
        return Errors.unavailable("the event history is stopping");
    }

    private EventLoopExecutor.Timer schedule(Runnable operation, Duration delay) {
        return loop.schedule(() -> submit(operation), delay);
    }

    private void runRound() {
        Set<Runnable> operations;
        synchronized (inboxLock) {
            operations = inbox;
            inbox = new LinkedHashSet<>();
            isRoundScheduled = false;
        }
        operations.forEach(EventLogService::runIsolated);
        if (due.runFor(MAX_ROUND_NANOS, loop::nanoTime, log -> runIsolated(() -> run(log)))) {
            submit(() -> {});
        }
    }

    /** Begins with another log each time, so that a large one does not keep the others waiting. */
    private void scrub() {
        var order = new ArrayList<>(logs.values());
        Collections.rotate(order, (int) ticks);
        long bytes = SCRUBBED_BYTES_PER_TICK;
        for (int i = 0; i < order.size() && bytes > 0; i++) {
            bytes -= order.get(i).scrub(bytes);
        }
    }

    private void run(EventLog log) {
        if (log.run()) {
            submit(() -> due.add(log));
        }
    }

    /** Keeps a defect in one operation from dropping the events that are queued behind it. */
    private static void runIsolated(Runnable operation) {
        try {
            operation.run();
        } catch (RuntimeException | LinkageError e) {
            LOG.error("An operation of the event history failed unexpectedly", e);
        }
    }

    private void tick() {
        if (state == State.CLOSED) {
            return;
        }
        schedule(this::tick, TICK);
        if (!logs.isEmpty()) {
            context.nodes().refresh();
        }
        if (state == State.RUNNING) {
            updateCatalog();
            logs.values().forEach(EventLog::retryIfDue);
            scrub();
        }
        due.addAll(logs.values());
        declineUnservedFetches();
        metrics.setLogs(logs.values().stream().map(EventLog::status).toList());
        if (++ticks % TICKS_PER_SWEEP == 0 && !isSweeping) {
            sweep("", new SubscriptionSweep(logsByKey, new HashMap<>()));
        }
    }

    /** Sweeps one page of the durable subscriptions per round. */
    private void sweep(String after, SubscriptionSweep sweep) {
        detachedKeys.forEach(subscriptions::postponeExpiry);
        subscriptions
                .expire(after, sweep::count)
                .thenAccept(next -> trySubmit(() -> onSwept(next, sweep)));
        isSweeping = true;
    }

    private void onSwept(Optional<String> next, SubscriptionSweep sweep) {
        isSweeping = false; // an exception must not prevent the next sweep
        next.ifPresentOrElse(
                key -> sweep(key, sweep), () -> metrics.setSubscriptions(sweep.lags()));
    }

    @Override
    public void open(LogId id, HistoryRule rule) {
        trySubmit(
                () -> {
                    EventLog log = logs.get(id);
                    if (log == null) {
                        attach(id, rule);
                    } else {
                        log.setRule(rule);
                        due.add(log);
                    }
                });
    }

    private void attach(LogId id, HistoryRule rule) {
        String dataId = currentDataId(id);
        boolean wasDetached =
                catalog.attach(
                        dataId,
                        id.realm().toString(),
                        id.generation(),
                        id.match().wireName() + " " + id.uri());
        var log = new EventLog(id, dataId, wasDetached, rule, context, catalog);
        logs.put(id, log);
        logsByKey.put(log.key(), log);
        due.add(log);
        if (wasDetached) {
            subscriptions.postponeExpiry(log.key());
        }
    }

    private String currentDataId(LogId id) {
        return catalog.currentId(Keys.hex(Keys.ofLog(id)));
    }

    /** Replaces the purged logs with empty ones, and lets the catalog see which are in use. */
    private void updateCatalog() {
        catalog.sync(store);
        for (EventLog log : List.copyOf(logs.values())) {
            if (!log.dataId().equals(catalog.currentId(DataCatalog.keyOf(log.dataId())))) {
                detach(log.id(), "the history was purged");
                attach(log.id(), log.declaredRule());
            } else {
                log.updateLimits();
            }
        }
        if (loaded.isDone()) {
            catalog.sweep(dataIds(), loop.nanoTime());
            detachedKeys.clear();
            catalog.ids(true).forEach(id -> detachedKeys.add(Keys.ofData(id)));
        }
    }

    private Set<String> dataIds() {
        return logs.values().stream().map(EventLog::dataId).collect(Collectors.toSet());
    }

    /** Deletes the events of a rule on all nodes. The result tells whether the rule exists. */
    CompletableFuture<Boolean> purge(Uri realm, String match, Uri uri) {
        return submitRequest(
                result -> {
                    Optional<EventLog> found =
                            logsOf(realm)
                                    .filter(log -> log.id().match().wireName().equals(match))
                                    .filter(log -> log.id().uri().equals(uri))
                                    .findAny();
                    if (found.isEmpty()) {
                        result.complete(false);
                    } else {
                        forward(
                                catalog.purge(found.get().dataId())
                                        .thenCompose(
                                                done ->
                                                        context.clearedTopics()
                                                                .forget(found.get().key()))
                                        .thenApply(done -> true),
                                result);
                    }
                });
    }

    @Override
    public CompletableFuture<Void> clear(LogId id, Uri topic) {
        return submitRequest(result -> forward(require(id).clear(topic), result));
    }

    @Override
    public void detach(LogId id) {
        trySubmit(() -> detach(id, "the history rule was removed"));
    }

    private void detach(LogId id, String reason) {
        EventLog log = logs.remove(id);
        if (log != null) {
            logsByKey.remove(log.key());
            due.remove(log);
            detachedKeys.add(log.key());
            // Not sealed, because other nodes would conclude that no further events are published.
            log.stop(Errors.unavailable(reason));
        }
        catalog.detach(log == null ? currentDataId(id) : log.dataId());
    }

    @Override
    public void retainOnly(Set<LogId> retained) {
        trySubmit(
                () -> {
                    if (loaded.complete(null)) {
                        schedule(this::endStart, context.settings().get().replicationTimeout());
                    }
                    List.copyOf(logs.keySet()).stream()
                            .filter(id -> !retained.contains(id))
                            .forEach(id -> detach(id, "the history rule was removed"));
                    updateCatalog();
                    declineUnservedFetches();
                });
    }

    @Override
    public @Nullable CompletableFuture<Void> append(
            List<LogId> ids, long publication, Uri topic, byte[] body) {
        Disk.Lease space =
                reserve(ids, RECORD_OVERHEAD_BYTES + 3L * topic.toString().length() + body.length);
        var writes = new ArrayList<CompletableFuture<Void>>(ids.size());
        ids.forEach(id -> writes.add(new CompletableFuture<>()));
        Runnable append =
                () -> {
                    for (int i = 0; i < ids.size(); i++) {
                        EventLog log = logs.get(ids.get(i));
                        if (log == null) {
                            writes.get(i).complete(null); // the rule is being added or removed
                        } else {
                            log.append(publication, topic, body, writes.get(i));
                            due.add(log);
                        }
                    }
                };
        if (!trySubmit(append)) {
            space.close();
            return null;
        }
        CompletableFuture<Void> written =
                writes.stream().reduce(CompletableFuture::allOf).orElseThrow();
        written.whenComplete((done, failure) -> space.close());
        // A copy, because the event still needs its space after a stall.
        CompletableFuture<Void> stored = written.copy();
        disk.failOnStall(stored, Errors::unavailable);
        return stored;
    }

    /** Reserves the space for an event in all of its logs, or in none. */
    private Disk.Lease reserve(List<LogId> ids, long bytes) {
        var leases = new ArrayList<Disk.Lease>(ids.size());
        for (LogId id : ids) {
            DataOwner owner = EventLog.ownerOf(id);
            Disk.Lease lease = disk.tryReserve(owner, bytes, Purpose.ADD);
            if (lease == null) {
                leases.forEach(Disk.Lease::close);
                throw Errors.unavailable(disk.refuse(owner, 1));
            }
            leases.add(lease);
        }
        return () -> leases.forEach(Disk.Lease::close);
    }

    @Override
    public void reportLoss(LogId id, long events) {
        if (losses.merge(id, events, Long::sum) > events) {
            return;
        }
        trySubmit(
                () -> {
                    long lost = Objects.requireNonNull(losses.remove(id));
                    EventLog log = logs.get(id);
                    if (log != null) {
                        log.onLost(lost);
                        due.add(log);
                    }
                });
    }

    @Override
    public void read(HistoryCall call, List<LogId> ids, MatchPolicy match, Uri pattern) {
        ReadRequest request = ReadRequest.of(call, ids, match, pattern);
        BackwardRequest backward = BackwardRequest.of(call, request);
        if (backward == null) {
            new ReadProcedures(this, call).read(request);
        } else {
            new ReadProcedures(this, call).read(backward);
        }
    }

    /** Reads the events after a position. Canceling the future ends the wait. */
    CompletableFuture<EventPage> read(ReadRequest request, EventReader reader) {
        return submitRequest(result -> read(request, reader, result));
    }

    private void read(
            ReadRequest request, EventReader reader, CompletableFuture<EventPage> result) {
        SubscriptionName name = request.subscription();
        Optional<String> stored =
                name == null
                        ? Optional.empty()
                        : subscriptions.find(name, request).map(DurableSubscription::position);
        String start =
                Optional.ofNullable(request.after()).or(() -> stored).orElse(request.start());
        var read = new PendingRead(request, start, reader);
        EventLog log = logFor(request, read.position);
        CompletableFuture<Void> saved =
                name == null
                        ? CompletableFuture.allOf()
                        : subscriptions.saveWhenValidated(name, read, log);
        // A failure of either ends the call at once.
        forward(read.result.thenCompose(page -> saved.thenApply(done -> page)), result);
        forward(saved.thenCompose(done -> read.result), result);
        await(log, read, result);
    }

    private static <T> void forward(CompletableFuture<T> source, CompletableFuture<T> target) {
        source.whenComplete(
                (value, failure) -> {
                    if (failure == null) {
                        target.complete(value);
                    } else {
                        target.completeExceptionally(failure);
                    }
                });
    }

    /** Returns the log of a position, or else the first one, which reports the gap. */
    private EventLog logFor(ReadRequest request, @Nullable Position position) {
        EventLog log = position == null ? null : logsByKey.get(position.log());
        return log != null && request.logs().contains(log.id())
                ? log
                : require(request.logs().getFirst());
    }

    private EventLog require(LogId id) {
        EventLog log = logs.get(id);
        if (log == null) {
            throw Errors.unavailable("the history rule was removed");
        }
        return log;
    }

    /** Passes a read to its log, and withdraws it when the call has ended. */
    private void await(EventLog log, PendingRead read, CompletableFuture<EventPage> result) {
        Duration wait = read.hasWaited ? Duration.ZERO : read.request.timeout();
        if (read.request.subscription() != null) {
            wait = subscriptions.limitWait(wait);
        }
        var timers = new ArrayList<EventLoopExecutor.Timer>(2);
        if (!read.hasWaited) {
            timers.add(schedule(() -> wake(log, read, false), wait));
        }
        timers.add(schedule(() -> wake(log, read, true), wait.plus(CATCH_UP_TIMEOUT)));
        log.read(read);
        due.add(log);
        result.whenComplete(
                (page, failure) -> {
                    timers.forEach(EventLoopExecutor.Timer::cancel);
                    if (read.result.cancel(false)) {
                        submit(() -> log.cancel(read));
                    }
                });
    }

    private void wake(EventLog log, PendingRead read, boolean isOverdue) {
        read.hasWaited = true;
        read.isOverdue = isOverdue;
        log.read(read);
        due.add(log);
    }

    @Override
    public void getEvents(HistoryCall call, LogId log, long subscription, MatchPolicy match) {
        new ReadProcedures(this, call).getEvents(log, subscription, match);
    }

    CompletableFuture<EventPage> query(EventQuery query, EventReader reader) {
        return submitRequest(
                result -> search(require(query.log()), new LogSearch(query, null, reader, result)));
    }

    /** Reads the events before the position of a request, newest first. */
    CompletableFuture<EventPage> read(BackwardRequest request, EventReader reader) {
        return submitRequest(
                result -> {
                    EventLog log = logFor(request.read(), request.before());
                    EventQuery query = EventQuery.newest(log.id(), request.count());
                    search(log, new LogSearch(query, request, reader, result));
                });
    }

    private void search(EventLog log, LogSearch search) {
        log.search(search);
        due.add(log);
        search.result.whenComplete((page, failure) -> submit(() -> log.cancel(search)));
    }

    @Override
    public void unsubscribe(HistoryCall call) {
        SubscriptionName name = SubscriptionName.of(call, call.argument(0));
        call.await(
                0,
                () -> unsubscribe(name),
                found -> call.tryRespond(Dict.EMPTY, Payload.of(found)));
    }

    CompletableFuture<Boolean> unsubscribe(SubscriptionName name) {
        return submitRequest(
                result -> forward(subscriptions.delete(DurableSubscriptions.keyOf(name)), result));
    }

    /** Returns the logs of a realm. */
    CompletableFuture<List<LogStatus>> statusOf(Uri realm) {
        return submitRequest(
                result -> result.complete(logsOf(realm).map(EventLog::status).toList()));
    }

    private Stream<EventLog> logsOf(Uri realm) {
        return logs.values().stream().filter(log -> log.id().realm().equals(realm));
    }

    /** A realm without history rules has no prefix, and its subscriptions are left to expire. */
    private Optional<String> subscriptionPrefixOf(Uri realm) {
        return logsOf(realm)
                .findFirst()
                .map(log -> DurableSubscriptions.realmPrefix(realm, log.id().generation()));
    }

    /** Returns the first subscriptions of a realm after an ID that pass a filter. */
    CompletableFuture<List<SubscriptionStatus>> subscriptionsOf(
            Uri realm, String after, Predicate<DurableSubscription> filter, int limit) {
        var listing = new SubscriptionListing(logsByKey, filter, limit, new ArrayList<>());
        return this.<Void>submitRequest(done -> list(listing, realm, after, done))
                .thenApply(done -> listing.found());
    }

    /** Lists one page of the durable subscriptions per round. */
    private void list(
            SubscriptionListing listing, Uri realm, String after, CompletableFuture<Void> done) {
        Optional<String> prefix = subscriptionPrefixOf(realm);
        Optional<String> next = prefix.flatMap(it -> listing.addPage(subscriptions, it, after));
        if (next.isPresent() && !done.isDone()) {
            // Only a failure completes the request of a further page.
            forward(submitRequest(page -> list(listing, realm, next.get(), done)), done);
        } else {
            done.complete(null);
        }
    }

    /** Deletes a subscription by its ID. The result tells whether it existed. */
    CompletableFuture<Boolean> deleteSubscription(Uri realm, String id) {
        return submitRequest(
                result ->
                        subscriptionPrefixOf(realm)
                                .ifPresentOrElse(
                                        prefix ->
                                                forward(subscriptions.delete(prefix + id), result),
                                        () -> result.complete(false)));
    }

    DataCatalog catalog() {
        return catalog;
    }

    MetricSource metrics() {
        return metrics;
    }

    @Override
    public String name() {
        return "eventlog";
    }

    @Override
    public ConnectionHandler open(ClusterChannel channel, Node node, int index) {
        var listener =
                new Peer.Listener() {
                    @Override
                    public void onMessage(Peer peer, ReplicationMessage message) {
                        submit(() -> receive(peer, message));
                    }

                    @Override
                    public void onClosed(Peer peer) {
                        submit(() -> changePeers(nodes -> nodes.remove(peer)));
                    }
                };
        var peer = new Peer(channel, node.name(), listener);
        submit(() -> changePeers(nodes -> nodes.add(peer)));
        return peer;
    }

    private void changePeers(Consumer<Nodes> change) {
        change.accept(context.nodes());
        logs.values().forEach(EventLog::onPeersChanged);
        due.addAll(logs.values());
    }

    private void receive(Peer peer, ReplicationMessage message) {
        EventLog log = logsByKey.get(message.log());
        switch (message) {
            case Fetch fetch -> {
                peer.fetches().put(fetch.log(), fetch);
                if (fetch.isUrgent()) {
                    declineIfUnserved(peer, fetch);
                }
            }
            case Records records -> {
                peer.sendReceipt(records);
                if (log != null) {
                    log.onRecords(peer, records);
                }
            }
            case Receipt receipt -> {
                if (peer.onReceipt(receipt)) {
                    due.addAll(logs.values());
                }
            }
        }
        if (log != null) {
            due.add(log);
        }
    }

    private void declineUnservedFetches() {
        for (Peer peer : context.nodes().peers()) {
            List.copyOf(peer.fetches().values()).forEach(fetch -> declineIfUnserved(peer, fetch));
        }
    }

    /** Keeps the readers of another node from waiting for a log that this node cannot serve. */
    private void declineIfUnserved(Peer peer, Fetch fetch) {
        EventLog log = logsByKey.get(fetch.log());
        if (log == null || log.isFailed()) {
            long reason = log == null ? reasonForNoLog(fetch.log()) : Records.UNAVAILABLE;
            peer.respond(new Records(fetch.log(), fetch.id(), reason, List.of()));
        }
    }

    private long reasonForNoLog(long key) {
        return detachedKeys.contains(key) ? Records.DETACHED : Records.INCOMPLETE;
    }

    /** See {@link DataHolder#handOver}. */
    CompletableFuture<List<String>> handOverTo(Set<String> remaining) {
        return describeData(
                log -> {
                    due.add(log);
                    return log.handOver(remaining);
                });
    }

    /** See {@link DataHolder#checkCopies}. */
    DataHolder.CopyCheck checkCopies() {
        var ends = new HashMap<EventLog, Map<StreamId, Long>>();
        return running ->
                describeData(
                        log ->
                                log.isFailed()
                                        ? log.describeUncopied(Map.of(), running)
                                        : log.describeUncopied(
                                                ends.computeIfAbsent(log, EventLog::ends),
                                                running));
    }

    /** Describes all data that is not open, and what the function finds in each open log. */
    private CompletableFuture<List<String>> describeData(
            Function<EventLog, Optional<String>> describe) {
        return submitRequest(
                result -> {
                    var found = new ArrayList<>(catalog.describeAllExcept(dataIds()));
                    if (!loaded.isDone()) {
                        found.add("the event history is loading");
                    }
                    logs.values().forEach(log -> describe.apply(log).ifPresent(found::add));
                    result.complete(found);
                });
    }

    /** Describes what the connected nodes lack after {@link #handOver}. */
    CompletableFuture<List<String>> describeUnconfirmedSeals() {
        return CompletableFuture.supplyAsync(
                () -> logs.values().stream().flatMap(EventLog::describeUnconfirmedSeals).toList(),
                this::submit);
    }

    /** Refuses further events and seals the streams of this node. */
    public void handOver() {
        synchronized (inboxLock) {
            isStopping = true;
            submit(
                    () -> {
                        state = State.HANDING_OVER;
                        logs.values().forEach(EventLog::seal);
                        due.addAll(logs.values());
                    });
        }
    }

    /** Closes the files after the queued operations, and fails what still waits. */
    public void close() {
        if (purgeListener != null) {
            purgeListener.close();
        }
        synchronized (inboxLock) {
            isStopping = true;
            submit(
                    () -> {
                        state = State.CLOSED;
                        logs.values().forEach(log -> log.stop(stopped()));
                        subscriptions.commitWaitingWrites();
                        context.problems().close();
                        disk.close();
                        catalog.close();
                    });
        }
    }
}
