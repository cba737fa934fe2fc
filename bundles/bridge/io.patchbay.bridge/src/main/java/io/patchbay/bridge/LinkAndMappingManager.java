package io.patchbay.bridge;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.SettingTypes;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.convert.ConversionContext;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.convert.TemplateContext;
import io.patchbay.bridge.inbound.InboundMapping;
import io.patchbay.bridge.mapping.BridgeContext;
import io.patchbay.bridge.mapping.ConnectionSupervisor;
import io.patchbay.bridge.mapping.ConnectorExecutor;
import io.patchbay.bridge.mapping.ConverterRegistry;
import io.patchbay.bridge.mapping.RealmSessionTracker;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.outbound.MappingSubscription;
import io.patchbay.bridge.outbound.OutboundMapping;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.spec.SpecNames;
import io.patchbay.bridge.support.BridgeMemory;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.bridge.support.SecretFilter;
import io.patchbay.spi.deploy.UpdateCheck;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.disk.DataCatalog;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.health.Cause;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.support.plugin.Providers;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The links and mappings that run on this node. Thread-safe; changes may block for a few seconds on
 * a connector.
 *
 * <p>Inbound mappings (sources) may feed outbound mappings (sinks). Sources therefore stop and
 * settle before sinks stop, and sinks start before sources.
 */
final class LinkAndMappingManager implements ValidationContext, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkAndMappingManager.class);

    private static final long UNBIND_TIMEOUT_NANOS = 5_000_000_000L;

    /** Keeps the stop of the bundle well below the timeout of a deployment. */
    private static final long CLOSE_TIMEOUT_MILLIS = 2500;

    private static final long RETRY_START_NANOS = 10_000_000_000L;

    private static final String FORMER_QUEUE_REMEDY =
            "make it outbound and at_least_once to send them, or delete it and purge its data";

    private final ProblemReporter problems = new ProblemReporter();
    private final BridgeContext context;
    private final UnaryOperator<Map<String, Object>> secretResolver;
    private final Supplier<Duration> connectorTimeout;

    /** Also the lock for link updates, so that binding never waits for a reconfiguration. */
    private final Providers<BridgeConnector> connectors = new Providers<>(BridgeConnector.class);

    private final Map<BridgeConnector, ConnectorExecutor> validators = new ConcurrentHashMap<>();
    private final Map<BridgeConnector, Set<String>> secretSettings = new ConcurrentHashMap<>();
    private final Map<String, ConnectionSupervisor> links = new ConcurrentSkipListMap<>();
    private final Map<String, RunningMapping> mappings = new ConcurrentSkipListMap<>();

    /**
     * Taps of outbound mappings that failed to start. They reject events until the next attempt.
     */
    private final List<MappingSubscription> rejecting = new ArrayList<>();

    private final Map<String, String> startErrors = new ConcurrentHashMap<>();
    private final Map<String, String> formerQueueErrors = new ConcurrentHashMap<>();
    private final Map<String, MappingStats> unstartedStats = new ConcurrentHashMap<>();
    private final SourceReleaser releaser;

    private Collection<LinkSpec> appliedLinks = List.of();
    private volatile Collection<MappingSpec> appliedMappings = List.of();
    private Map<String, String> loadErrors = Map.of();

    /** When to retry the mappings that failed to start, or {@code null} if there are none. */
    private volatile @Nullable Long retryStartNanos;

    private volatile boolean isStopping;

    LinkAndMappingManager(
            BridgeContext context,
            UnaryOperator<Map<String, Object>> secretResolver,
            Supplier<Duration> connectorTimeout) {
        this.context = context;
        this.connectorTimeout = connectorTimeout;
        this.secretResolver = secretResolver;
        this.releaser = new SourceReleaser(this, context.directory());
    }

    void addConnector(String name, BridgeConnector connector, Map<String, ?> properties) {
        BridgeConnector guarded = PluginGuard.guard(BridgeConnector.class, connector);
        var validator = new ConnectorExecutor(name, connector, connectorTimeout.get());
        validators.put(guarded, validator);
        validator
                .querySecretSettings(() -> SecretFilter.secretNames(guarded.settingTypes()))
                .ifPresent(names -> secretSettings.put(guarded, names));
        synchronized (connectors) {
            connectors.add(connector, properties, added -> name);
            allLinks().forEach(this::updateConnector);
        }
    }

    /** Removes a connector and waits up to five seconds until its connections have closed. */
    void removeConnector(BridgeConnector connector) throws InterruptedException {
        synchronized (connectors) {
            connectors.remove(connector).forEach(secretSettings::remove);
            allLinks().forEach(this::updateConnector);
        }
        Optional.ofNullable(validators.remove(PluginGuard.guard(BridgeConnector.class, connector)))
                .ifPresent(ConnectorExecutor::interrupt);
        long deadline = System.nanoTime() + UNBIND_TIMEOUT_NANOS;
        for (ConnectionSupervisor link : allLinks()) {
            link.awaitStaleConnectionClosed(deadline);
        }
    }

    /** Returns the links of the mappings and those with which former state is being released. */
    List<ConnectionSupervisor> allLinks() {
        return Stream.concat(
                        links.values().stream(), releaser.releases().map(release -> release.link))
                .toList();
    }

    /** Logs the links without a connector, which {@code patchbay start} repeats. */
    void warnAboutMissingConnectors() {
        links.forEach(
                (name, link) -> {
                    LinkSpec spec = link.spec();
                    if (spec != null && connectors.get(spec.connector()) == null) {
                        LOG.warn(
                                "Link {} is down: {}; {}",
                                name,
                                Cause.missingPlugin("connector", spec.connector()),
                                Cause.installation(spec.connector()));
                    }
                });
    }

    private void updateConnector(ConnectionSupervisor link) {
        configure(link, link.spec());
    }

    /** Gives a link its specification and the connector that it names. */
    void configure(ConnectionSupervisor link, @Nullable LinkSpec spec) {
        synchronized (connectors) {
            link.update(spec, spec == null ? null : connectors.get(spec.connector()));
        }
    }

    ConnectionSupervisor newLink(String name) {
        return new ConnectionSupervisor(name, secretResolver, connectorTimeout);
    }

    /** See {@link SourceReleaser#poll}. */
    synchronized void releaseUnusedState(Set<String> quarantinedMappings, String incarnation) {
        if (!isStopping) {
            releaser.poll(quarantinedMappings, incarnation);
        }
    }

    /** Returns the names of the removed mappings that still have state at a broker. */
    synchronized List<String> formerMappingNames() {
        return releaser.formerMappingNames();
    }

    /** Sets whether the specifications may include edits of a file that will not be applied. */
    void setProvisional(boolean isProvisional) {
        releaser.setProvisional(isProvisional);
    }

    /** Stores which state the sources have left at brokers. Must be called periodically. */
    void saveSourceState() {
        releaser.save();
    }

    /**
     * See {@link BridgeConnector#sourceStateId}.
     *
     * @throws ConnectorException if the connector is absent or does not answer
     * @throws ConfigException if the specifications are invalid
     * @throws IllegalStateException if a secret is missing
     */
    Optional<String> sourceStateId(LinkSpec link, MappingSpec mapping, int shard) {
        return query(
                "sourceStateId",
                link,
                (connector, settings) ->
                        connector.sourceStateId(
                                link.name(),
                                settings,
                                mapping.name(),
                                shard,
                                mapping.sourceOptions()));
    }

    /** See {@link BridgeConnector#sourceAddress}. Fails like {@link #sourceStateId}. */
    String sourceAddress(LinkSpec link, MappingSpec mapping) {
        return query(
                "sourceAddress",
                link,
                (connector, settings) ->
                        connector.sourceAddress(settings, mapping.sourceOptions()));
    }

    /** See {@link BridgeConnector#isSameBroker}. Blocks. */
    boolean isSameBroker(
            LinkSpec formerLink, MappingSpec former, LinkSpec link, MappingSpec mapping)
            throws Exception {
        BridgeConnector connector = requireConnector(link);
        Map<String, Object> before = secretResolver.apply(formerLink.settings());
        Map<String, Object> after = secretResolver.apply(link.settings());
        var executor = new ConnectorExecutor(link.name(), connector, connectorTimeout.get());
        executor.setSecrets(
                new SecretFilter(
                        Map.of("former", formerLink.settings(), "current", link.settings()),
                        Map.of("former", before, "current", after),
                        secretSettings(link.connector()).orElse(Set.of("former", "current"))));
        return executor.call(
                "isSameBroker",
                () -> isStopping,
                () ->
                        connector.isSameBroker(
                                formerLink.name(),
                                ConfigReader.of("link " + formerLink.name(), before),
                                former.sourceOptions(),
                                ConfigReader.of("link " + link.name(), after),
                                mapping.sourceOptions()));
    }

    private BridgeConnector requireConnector(LinkSpec link) throws IOException {
        BridgeConnector connector = connectors.get(link.connector());
        if (connector == null) {
            throw new IOException(Cause.missingPlugin("connector", link.connector()));
        }
        return connector;
    }

    private <T> T query(
            String method, LinkSpec link, BiFunction<BridgeConnector, ConfigReader, T> query) {
        BridgeConnector connector = connectors.get(link.connector());
        ConnectorExecutor executor = connector == null ? null : validators.get(connector);
        if (connector == null || executor == null) {
            throw new ConnectorException("connector " + link.connector() + " is missing", null);
        }
        Map<String, Object> resolved = secretResolver.apply(link.settings());
        Set<String> declared = secretSettings.getOrDefault(connector, resolved.keySet());
        ConfigReader settings = ConfigReader.of("link " + link.name(), resolved);
        return executor.query(
                method,
                () -> {
                    executor.setSecrets(new SecretFilter(link.settings(), resolved, declared));
                    return query.apply(connector, settings);
                });
    }

    /**
     * Sets the mappings that exist but cannot be loaded, with the reasons, for the next {@link
     * #apply}. They keep their data even if no specification is applied for them.
     */
    synchronized void setLoadErrors(Map<String, String> errors) {
        loadErrors = errors;
    }

    /** Starts, updates and stops links and mappings to match the given specifications. */
    void apply(Collection<LinkSpec> linkSpecs, Collection<MappingSpec> mappingSpecs) {
        apply(linkSpecs, mappingSpecs, Set.of());
    }

    /** Restarts a mapping with a new sink or new sources. It keeps its queue and counters. */
    synchronized void restart(String name) {
        apply(appliedLinks, appliedMappings, Set.of(name));
    }

    /** Restarts the mappings whose data or realm was replaced, and detaches unused data. */
    synchronized void sweepData() {
        if (isStopping) {
            return;
        }
        if (mappings.values().stream().anyMatch(LinkAndMappingManager::hasStaleData)) {
            apply(appliedLinks, appliedMappings);
        }
        var used = new HashSet<String>();
        appliedMappings.forEach(spec -> used.add(context.data().idOf(spec)));
        mappings.values().forEach(mapping -> used.add(mapping.dataId));
        releaser.releases().forEach(release -> used.add(release.dataId));
        List<String> unstarted =
                context.data().catalog().ids(false).stream()
                        .filter(id -> startErrors.containsKey(SpecNames.mappingOf(id)))
                        .toList();
        used.addAll(unstarted);
        // First, because the node answers the queries of new nodes from its first sweep on.
        updateRequiredQueues(unstarted);
        context.data().sweep(used);
    }

    /**
     * Tells the replication which journals may have events, because it only sees the open ones.
     *
     * @param unstarted the IDs of the data of the mappings that do not run
     */
    private void updateRequiredQueues(List<String> unstarted) {
        var queues = new HashSet<>(unstarted);
        var deadLetters = new HashSet<>(unstarted);
        Set<String> withFormerQueue = describeFormerQueues().keySet();
        for (RunningMapping mapping : mappings.values()) {
            deadLetters.add(mapping.dataId);
            if (hasDurableQueue(mapping) || withFormerQueue.contains(mapping.spec().name())) {
                queues.add(mapping.dataId);
            }
        }
        context.data().setRequiredQueues(queues, deadLetters);
    }

    private static boolean hasDurableQueue(RunningMapping mapping) {
        return mapping instanceof OutboundMapping && mapping.spec().delivery().isAtLeastOnce();
    }

    private static boolean hasStaleData(RunningMapping mapping) {
        return !mapping.dataId.equals(mapping.context.data().idOf(mapping.spec()));
    }

    /** Tries again to start the mappings that failed to start, if that is due. */
    void retryFailedStarts() {
        Long due = retryStartNanos;
        if (due != null && System.nanoTime() - due >= 0) {
            synchronized (this) {
                apply(appliedLinks, appliedMappings);
            }
        }
    }

    private synchronized void apply(
            Collection<LinkSpec> linkSpecs,
            Collection<MappingSpec> mappingSpecs,
            Set<String> restarted) {
        if (isStopping) {
            return;
        }
        appliedLinks = List.copyOf(linkSpecs);
        appliedMappings = List.copyOf(mappingSpecs);
        retryStartNanos = null;
        var byName = new HashMap<String, MappingSpec>();
        mappingSpecs.forEach(spec -> byName.put(spec.name(), spec));
        var specs = new HashMap<String, LinkSpec>();
        linkSpecs.forEach(spec -> specs.put(spec.name(), spec));
        List<RunningMapping> obsolete =
                mappings.values().stream()
                        .filter(
                                mapping ->
                                        restarted.contains(mapping.spec().name())
                                                || isObsolete(mapping, byName, specs))
                        .toList();

        if (!obsolete.isEmpty() || !mappings.keySet().containsAll(byName.keySet())) {
            releaser.stopAll();
        }
        releaser.setSpecs(linkSpecs, mappingSpecs);
        stopChangedSources(obsolete, byName);
        // New taps open before old ones close, because a topic may move to another mapping.
        Map<String, PendingMapping> starting = prepare(mappingSpecs, obsolete);

        closeObsolete(obsolete, byName);

        specs.keySet().forEach(this::getOrCreateLink);
        links.forEach((name, link) -> configure(link, specs.get(name)));
        applyMappings(mappingSpecs, starting);
        links.entrySet().stream()
                .filter(link -> !specs.containsKey(link.getKey()) && !isUsed(link.getKey()))
                .forEach(
                        unused -> {
                            links.remove(unused.getKey());
                            unused.getValue().close();
                        });
    }

    /**
     * Tells the core that the mappings are complete, so that it may acknowledge all other events.
     */
    synchronized void markAttached() {
        if (!isStopping) {
            context.taps().markAttached(RealmSessionTracker.BRIDGE_IDENTITY);
        }
    }

    /** A mapping about to start. If it is outbound, its tap already buffers events. */
    private record PendingMapping(MappingStats stats, @Nullable MappingSubscription subscription) {}

    private Map<String, PendingMapping> prepare(
            Collection<MappingSpec> mappingSpecs, List<RunningMapping> obsolete) {
        var starting = new HashMap<String, PendingMapping>();
        for (MappingSpec spec : mappingSpecs) {
            RunningMapping running = mappings.get(spec.name());
            if (running == null || obsolete.contains(running)) {
                MappingStats stats =
                        running == null
                                ? Objects.requireNonNullElseGet(
                                        unstartedStats.get(spec.name()), MappingStats::new)
                                : running.stats;
                starting.put(
                        spec.name(),
                        new PendingMapping(stats, acquireSubscription(running, spec, stats)));
            }
        }
        return starting;
    }

    private void closeObsolete(
            List<RunningMapping> obsolete, Map<String, MappingSpec> mappingSpecs) {
        rejecting.forEach(MappingSubscription::close);
        rejecting.clear();
        startErrors
                .keySet()
                .removeIf(name -> !mappingSpecs.containsKey(name) && !loadErrors.containsKey(name));
        loadErrors.forEach(
                (name, error) -> {
                    if (!mappingSpecs.containsKey(name)) {
                        startErrors.put(
                                name, error + "; its topic is unknown, so no events are queued");
                    }
                });
        obsolete.forEach(RunningMapping::beforeStop);
        mappings.keySet().retainAll(mappingSpecs.keySet());
        // Each may wait seconds for its destination, and none restarts before all have stopped.
        closeConcurrently(obsolete, RunningMapping::close);
        for (RunningMapping mapping : obsolete) {
            formerQueueErrors.remove(mapping.spec().name());
            if (!mappingSpecs.containsKey(mapping.spec().name()) || hasStaleData(mapping)) {
                deleteFilesIfEmpty(mapping);
            }
        }
    }

    /** Returns whether the mapping must be removed or restarted. */
    private static boolean isObsolete(
            RunningMapping mapping,
            Map<String, MappingSpec> mappingSpecs,
            Map<String, LinkSpec> linkSpecs) {
        MappingSpec spec = mappingSpecs.get(mapping.spec().name());
        return spec == null
                || !mapping.spec().equalsIgnoringPaused(spec)
                || hasStaleData(mapping)
                || (mapping instanceof InboundMapping
                        && !Objects.equals(mapping.link.spec(), linkSpecs.get(spec.link())));
    }

    /** Stops the sources that are obsolete or being paused, and waits until they have settled. */
    private void stopChangedSources(
            List<RunningMapping> obsolete, Map<String, MappingSpec> mappingSpecs) {
        for (RunningMapping mapping : mappings.values()) {
            if (!(mapping instanceof InboundMapping source)) {
                continue;
            }
            MappingSpec spec = mappingSpecs.get(source.spec().name());
            if (spec == null || obsolete.contains(source)) {
                source.beforeStop();
            } else if (!spec.isActive()) {
                source.updatePaused(spec);
                source.closePublishers();
            }
        }
        awaitSourcesSettled();
    }

    /**
     * Stops all sources permanently and waits until they have settled. Sinks keep running. Takes no
     * lock, because a reconfiguration may be waiting for a connector.
     */
    void stopSources() {
        isStopping = true;
        sources().forEach(InboundMapping::beforeStop);
        awaitSourcesSettled();
    }

    /** Waits until the sources that are stopping have finished publishing. */
    void awaitSourcesSettled() {
        sources().forEach(InboundMapping::awaitSettled);
    }

    /** Describes the events that are only in the memory of this node. */
    List<String> describeEventsInMemory() {
        var found = new ArrayList<String>();
        Stream.concat(mappings.values().stream(), releaser.releases())
                .forEach(
                        mapping -> {
                            long count = mapping.eventsInMemory();
                            if (count > 0) {
                                found.add(
                                        "mapping %s: %d events in memory must be delivered"
                                                .formatted(mapping.spec().name(), count));
                            }
                        });
        return found;
    }

    /** Describes the events on this node's disk that are in no open queue. */
    synchronized List<String> describeUnreplicated() {
        var open = new HashSet<String>();
        var pending = new ArrayList<String>();
        for (RunningMapping mapping :
                Stream.concat(mappings.values().stream(), releaser.releases()).toList()) {
            open.add(mapping.dataId);
            mapping.describeUnreplicated()
                    .ifPresent(
                            text -> pending.add("mapping " + mapping.spec().name() + ": " + text));
        }
        describeFormerQueues()
                .forEach((name, error) -> pending.add("mapping " + name + ": " + error));
        pending.addAll(context.data().catalog().describeAllExcept(open));
        return pending;
    }

    private List<InboundMapping> sources() {
        return Stream.concat(mappings.values().stream(), releaser.releases())
                .filter(InboundMapping.class::isInstance)
                .map(InboundMapping.class::cast)
                .toList();
    }

    private boolean isUsed(String link) {
        return mappings.values().stream().anyMatch(mapping -> mapping.spec().link().equals(link));
    }

    private ConnectionSupervisor getOrCreateLink(String name) {
        return links.computeIfAbsent(name, this::newLink);
    }

    /**
     * Starts as many mappings as the heap can hold. A new mapping never displaces a running one.
     */
    private void applyMappings(
            Collection<MappingSpec> specs, Map<String, PendingMapping> starting) {
        var ordered = new ArrayList<>(specs);
        ordered.sort(
                Comparator.comparing((MappingSpec it) -> starting.containsKey(it.name()))
                        .thenComparing(it -> !mappings.containsKey(it.name()))
                        .thenComparing(MappingSpec::name));
        unstartedStats.keySet().retainAll(starting.keySet());
        long room = BridgeMemory.maxShards();
        for (MappingSpec spec : ordered) {
            PendingMapping pending = starting.get(spec.name());
            if (pending == null || spec.shards() <= room) {
                room -= spec.shards();
                applyMapping(spec, pending);
            } else {
                refuse(
                        spec,
                        pending,
                        "memory limit reached: the heap of this node holds "
                                + BridgeMemory.maxShards()
                                + " mappings or shards; increase it, or remove mappings");
            }
        }
    }

    /** Reports a mapping that does not run, and makes the publishers of its events get an error. */
    private void refuse(MappingSpec spec, PendingMapping pending, String error) {
        startErrors.put(spec.name(), error);
        unstartedStats.put(spec.name(), pending.stats());
        mappings.remove(spec.name());
        MappingSubscription subscription = pending.subscription();
        if (subscription != null) {
            rejecting.add(subscription);
            subscription.writer().close();
            subscription.writer().rejectPending();
        }
    }

    /** Returns how many events a mapping that is not running has refused or dropped. */
    private long refusedEvents(String name) {
        MappingStats stats = unstartedStats.get(name);
        return stats == null ? 0 : stats.droppedFull.sum();
    }

    private void applyMapping(MappingSpec spec, @Nullable PendingMapping pending) {
        if (pending == null) {
            mapping(spec.name())
                    .filter(
                            running ->
                                    !running.spec().json().equals(spec.json())
                                            || !running.spec().loadError().equals(spec.loadError()))
                    .ifPresent(running -> running.updatePaused(spec));
            return;
        }
        MappingStats stats = pending.stats();
        MappingSubscription subscription = pending.subscription();
        try {
            ConnectionSupervisor link = getOrCreateLink(spec.link());
            RunningMapping started =
                    subscription == null
                            ? new InboundMapping(spec, link, context, stats, releaser, null)
                            : new OutboundMapping(spec, link, context, stats, subscription);
            mappings.put(spec.name(), started);
            if (isStopping && started instanceof InboundMapping) {
                started.beforeStop(); // a concurrent stopSources() may have missed it
            }
            started.start();
            startErrors.remove(spec.name());
            unstartedStats.remove(spec.name());
            if (!hasDurableQueue(started)) {
                checkFormerQueue(started);
            }
        } catch (IOException | RuntimeException | StackOverflowError | LinkageError e) {
            LOG.error("Failed to start mapping {}; retrying in 10 seconds", spec.name(), e);
            retryStartNanos = System.nanoTime() + RETRY_START_NANOS;
            refuse(spec, pending, "failed to start: " + ErrorMessages.describe(e));
        }
    }

    /**
     * Describes by mapping the events that nothing sends, because the mapping has ceased to use a
     * durable queue. Includes the copies of other nodes' queues: such a copy is the only one once
     * its node has been replaced, and only an open queue can take it over or release it.
     */
    private Map<String, String> describeFormerQueues() {
        var errors = new HashMap<>(formerQueueErrors);
        for (RunningMapping mapping : mappings.values()) {
            if (hasDurableQueue(mapping)) {
                continue;
            }
            for (var copy : context.replicator().status(mapping.dataId).replicaBytes().entrySet()) {
                if (copy.getValue() > 0) {
                    errors.putIfAbsent(
                            mapping.spec().name(),
                            "%d bytes of events remain in a copy of the former queue of %s; %s"
                                    .formatted(
                                            copy.getValue(), copy.getKey(), FORMER_QUEUE_REMEDY));
                }
            }
        }
        return errors;
    }

    /** Reports the events that a mapping has queued before it ceased to use a durable queue. */
    private void checkFormerQueue(RunningMapping mapping) {
        Path directory = mapping.directory().resolve("queue");
        if (!Files.isDirectory(directory)) {
            return;
        }
        DataOwner owner = mapping.spec().dataOwner(DataOwner.Kind.QUEUE);
        try (var queue = new DurableOutbox(directory, owner, context.formats())) {
            if (queue.size() > 0) {
                formerQueueErrors.put(
                        mapping.spec().name(),
                        queue.size()
                                + " events remain in its former queue; "
                                + FORMER_QUEUE_REMEDY);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("Failed to read {}; keeping the files", directory, e);
            formerQueueErrors.put(mapping.spec().name(), "its former queue cannot be read: " + e);
        }
    }

    /**
     * Reuses or creates the subscription before the running mapping stops, so that no events are
     * missed. Returns {@code null} for an inbound mapping.
     */
    private @Nullable MappingSubscription acquireSubscription(
            @Nullable RunningMapping running, MappingSpec spec, MappingStats stats) {
        MappingSpec.Match match = spec.match();
        if (match == null) {
            return null;
        }
        Optional<MappingSubscription> transferred =
                running instanceof OutboundMapping outbound
                        ? outbound.transferSubscription(match)
                        : Optional.empty();
        return transferred.orElseGet(
                () -> new MappingSubscription(spec.name(), match, context.taps(), stats));
    }

    /** Deletes the journals of a closed mapping, unless they have events that must be detached. */
    static void deleteFilesIfEmpty(RunningMapping closed) {
        DataCatalog catalog = closed.context.data().catalog();
        try {
            if (closed.remainingEvents() == 0) {

                catalog.deleteConsumed(closed.dataId, DataOwner.Kind.DEAD_LETTERS);
                // An inbound mapping has not counted the queue of an outbound predecessor.
                if (closed instanceof OutboundMapping) {
                    catalog.deleteConsumed(closed.dataId, DataOwner.Kind.QUEUE);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("Failed to clean up {}; keeping the files", closed.directory(), e);
        }
    }

    Collection<RunningMapping> mappings() {
        return mappings.values();
    }

    /** Returns the statuses of the mappings that exist but could not be started, by name. */
    Map<String, Map<String, Object>> unstartedStatuses() {
        var statuses = new TreeMap<String, Map<String, Object>>();
        var linkNames = new HashMap<String, String>();
        appliedMappings.forEach(spec -> linkNames.put(spec.name(), spec.link()));
        startErrors.forEach(
                (name, error) ->
                        statuses.put(
                                name,
                                unstartedStatus(name, linkNames.getOrDefault(name, ""), error)));
        statuses.keySet().removeIf(mappings::containsKey);
        return statuses;
    }

    private Map<String, Object> unstartedStatus(String name, String link, String error) {
        return Map.of(
                "name",
                name,
                "link",
                link,
                "state",
                "failing",
                "error",
                error,
                "dropped",
                Map.of("full", refusedEvents(name)));
    }

    /** Returns the statuses of all mappings that exist, sorted by name. */
    List<Map<String, Object>> statuses() {
        var statuses = new TreeMap<>(unstartedStatuses());
        mappings.forEach((name, mapping) -> statuses.put(name, mapping.status()));
        return List.copyOf(statuses.values());
    }

    Optional<RunningMapping> mapping(String name) {
        return Optional.ofNullable(mappings.get(name));
    }

    Map<String, ConnectionSupervisor> links() {
        return links;
    }

    BridgeContext context() {
        return context;
    }

    /** Returns the secret settings of a connector, or empty if it is not installed. */
    Optional<Set<String>> secretSettings(String connector) {
        return Optional.ofNullable(connectors.get(connector)).map(secretSettings::get);
    }

    /** Returns the records of each connector by its name, except for those that do not answer. */
    Map<String, SettingTypes> settingTypes() {
        var types = new TreeMap<String, SettingTypes>();
        for (String name : connectors.asMap().keySet()) {
            BridgeConnector connector = connectors.get(name);
            ConnectorExecutor executor = connector == null ? null : validators.get(connector);
            if (connector != null && executor != null) {
                try {
                    types.put(name, executor.query("settingTypes", connector::settingTypes));
                } catch (RuntimeException e) {
                    LOG.warn(
                            "Failed to get the settings of connector {}: {}", name, e.getMessage());
                }
            }
        }
        return types;
    }

    @Override
    public ConversionContext conversionContext(String link) {
        ConnectionSupervisor supervisor = links.get(link);
        return new ConversionContext(
                TemplateContext.of(
                        supervisor == null ? null : supervisor.connection(), context.broker()),
                new LoopDetector(context.origin(), link),
                context.formats(),
                new MappingStats());
    }

    @Override
    public String sinkName(String mapping) {
        return context.sinkName(mapping);
    }

    @Override
    public ConverterRegistry converters() {
        return context.converters();
    }

    @Override
    public void validate(String name, SecretFilter secrets, Consumer<BridgeConnector> validation) {
        BridgeConnector connector = connectors.get(name);
        ConnectorExecutor executor = connector == null ? null : validators.get(connector);
        if (connector != null && executor != null) {
            try {
                Runnable task =
                        () -> {
                            executor.setSecrets(secrets);
                            validation.accept(connector);
                        };
                executor.query("validation", Executors.callable(task));
            } catch (ConnectorException e) {
                LOG.warn("Skipping a validation by connector {}: {}", name, e.getMessage());
            }
        }
    }

    @Override
    public boolean isOpen(LinkSpec link) {
        ConnectionSupervisor supervisor = links.get(link.name());
        return supervisor != null && supervisor.isOpen() && link.equals(supervisor.spec());
    }

    /**
     * Returns the link's current error, an empty string if it is healthy, or {@code null} if it
     * does not exist.
     */
    @Nullable String linkError(String link) {
        ConnectionSupervisor supervisor = links.get(link);
        return supervisor == null ? null : supervisor.currentError();
    }

    /** Applies changed secrets to links and converters. Must be called periodically. Blocks. */
    void reloadSecrets() {
        var errors = new HashMap<String, String>();
        links.forEach(
                (name, link) ->
                        link.reloadSecrets(this::validateSecrets)
                                .ifPresent(error -> errors.put("link " + name, error)));
        context.converters().reloadSecrets(errors);
        errors.forEach(
                (subject, error) -> {
                    if (problems.raise(ProblemKind.SECRET_UNAVAILABLE, subject, error)) {
                        LOG.warn("Cannot use a changed secret of {}: {}", subject, error);
                    }
                });
        problems.replaceAll(ProblemKind.SECRET_UNAVAILABLE, errors);
    }

    private void validateSecrets(LinkSpec link, Map<String, Object> resolved) {
        ConfigReader settings = ConfigReader.of("link " + link.name(), resolved);
        validate(
                link.connector(),
                secretFilter(link, resolved),
                it -> SpecValidator.validateSettings(it, settings));
    }

    @Override
    public SecretFilter secretFilter(LinkSpec link, Map<String, Object> resolved) {
        Set<String> declared = secretSettings(link.connector()).orElse(resolved.keySet());
        return new SecretFilter(link.settings(), resolved, declared);
    }

    /**
     * Connects with the settings of a link, regardless of any running link of that name. Blocks.
     *
     * @return the connector's description of what succeeded
     * @throws Exception with a message for operators, which contains no secrets
     */
    String test(LinkSpec link) throws Exception {
        BridgeConnector connector = requireConnector(link);
        Map<String, Object> resolved = secretResolver.apply(link.settings());
        SecretFilter secrets = secretFilter(link, resolved);
        ConfigReader settings = ConfigReader.of("link " + link.name(), resolved);
        var executor = new ConnectorExecutor(link.name(), connector, connectorTimeout.get());
        executor.setSecrets(secrets);
        TestResult result =
                executor.call("test", () -> isStopping, () -> test(connector, link, settings));
        if (!result.isSuccess()) {
            throw new IOException(secrets.apply(result.message()));
        }
        return secrets.apply(result.message());
    }

    private record TestResult(boolean isSuccess, String message) {}

    /** A failure to connect is a result, and not a fault of the connector's bundle. */
    private static TestResult test(BridgeConnector connector, LinkSpec link, ConfigReader settings)
            throws Exception {
        try {
            return new TestResult(true, connector.test(link.name() + "-test", settings));
        } catch (IOException | ExecutionException e) {
            return new TestResult(false, ErrorMessages.describe(e));
        }
    }

    /** See {@link UpdateCheck#beforeUpdate}. */
    UpdateCheck.Baseline beforeUpdate() {
        return UpdateCheck.Baseline.allOf(
                Stream.concat(
                                links.values().stream().map(ConnectionSupervisor::beforeUpdate),
                                mappings().stream().map(it -> it.updateCheck.beforeUpdate()))
                        .toList());
    }

    /** See {@link UpdateCheck#failures}. */
    List<UpdateCheck.Failure> failures() {
        return Stream.concat(
                        links.values().stream().map(ConnectionSupervisor::failure),
                        mappings().stream().map(it -> it.updateCheck.failure()))
                .flatMap(Optional::stream)
                .toList();
    }

    /**
     * Updates the node's problems, and returns the states of the mappings. Must be called
     * periodically, because connectors are polled.
     */
    List<RunningMapping.Snapshot> reportFailingLinks() {
        var errors = new HashMap<String, String>();
        links().forEach((name, link) -> errors.put(name, link.currentError()));
        errors.values().removeIf(String::isEmpty);
        problems.replaceAll(ProblemKind.BRIDGE_LINK_DOWN, errors);
        Map<String, String> blocked = describeFormerQueues();
        blocked.putAll(startErrors);
        List<RunningMapping.Snapshot> snapshots =
                mappings().stream()
                        .map(it -> it.snapshot(errors.getOrDefault(it.spec().link(), "")))
                        .toList();
        MappingProblems.report(snapshots, errors.keySet(), blocked, problems);
        return snapshots;
    }

    @Override
    public synchronized void close() {
        problems.close();
        stopSources();
        releaser.stopAll();
        rejecting.forEach(MappingSubscription::suspend);
        for (RunningMapping mapping : mappings.values()) {
            if (mapping instanceof OutboundMapping sink) {
                sink.suspend();
            }
        }
        closeConcurrently(mappings.values(), mapping -> mapping.close(CLOSE_TIMEOUT_MILLIS));
        mappings.clear();
        closeConcurrently(links.values(), link -> link.close(CLOSE_TIMEOUT_MILLIS));
        links.clear();
        context.data().catalog().close();
        releaser.save();
    }

    /** Uses up to a thread per item, so that the timeouts of hanging connectors do not add up. */
    static <T> void closeConcurrently(Collection<T> items, Consumer<T> close) {
        try (var threads = Executors.newCachedThreadPool(Threads.factory("bridge-stop"))) {
            items.forEach(item -> threads.execute(() -> close.accept(item)));
        }
    }
}
