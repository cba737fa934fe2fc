package io.patchbay.bridge;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * All links and mappings that are at work on this node. Any thread may look; whoever changes
 * something may have to wait some seconds for a connector.
 *
 * <p>Inbound mappings (sources) may feed outbound mappings (sinks). Sources therefore stop and
 * settle before sinks stop, and sinks start before sources.
 */
final class Bridges implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Bridges.class);

    private final Surroundings around;
    private final UnaryOperator<Map<String, Object>> secrets;
    private final Map<String, BridgeConnector> connectors = new HashMap<>();
    private final Map<String, LinkKeeper> links = new ConcurrentSkipListMap<>();
    private final Map<String, Mapping> mappings = new ConcurrentSkipListMap<>();

    /**
     * Taps of outbound mappings that failed to start. They reject events until the next attempt.
     */
    private final List<Ear> rejecting = new ArrayList<>();

    private volatile boolean isStopping;

    Bridges(Surroundings around, UnaryOperator<Map<String, Object>> secrets) {
        this.around = around;
        this.secrets = secrets;
    }

    synchronized void add(String name, BridgeConnector connector) {
        connectors.put(name, connector);
        links.values().forEach(this::adjust);
    }

    /** Returns when the connector is no longer used, or has not ended in time. */
    synchronized void remove(String name, BridgeConnector connector) throws InterruptedException {
        if (connectors.remove(name, connector)) {
            links.values().forEach(this::adjust);
            for (LinkKeeper link : links.values()) {
                link.awaitChange();
            }
        }
    }

    private void adjust(LinkKeeper link) {
        LinkSpec spec = link.spec();
        link.change(spec, spec == null ? null : connectors.get(spec.connector()));
    }

    /** From now on these are at work, and no others. */
    synchronized void apply(Collection<LinkSpec> wantedLinks, Collection<MappingSpec> wanted) {
        if (isStopping) {
            return;
        }
        var byName = new HashMap<String, MappingSpec>();
        wanted.forEach(spec -> byName.put(spec.name(), spec));
        var specs = new HashMap<String, LinkSpec>();
        wantedLinks.forEach(spec -> specs.put(spec.name(), spec));
        List<Mapping> obsolete =
                mappings.values().stream()
                        .filter(mapping -> isObsolete(mapping, byName, specs))
                        .toList();

        stopChangedSources(obsolete, byName);
        // New taps open before old ones close, because a topic may move to another mapping.
        Map<String, PendingMapping> starting = prepare(wanted, obsolete);
        around.taps().closeSuspendedTaps(Feed.BRIDGE);
        closeObsolete(obsolete, byName);

        specs.keySet().forEach(this::link);
        links.forEach(
                (name, link) -> {
                    LinkSpec spec = specs.get(name);
                    link.change(spec, spec == null ? null : connectors.get(spec.connector()));
                });
        wanted.forEach(spec -> put(spec, starting.get(spec.name())));
        links.entrySet().stream()
                .filter(link -> !specs.containsKey(link.getKey()) && !isUsed(link.getKey()))
                .forEach(
                        unused -> {
                            links.remove(unused.getKey());
                            unused.getValue().close();
                        });
    }

    /** A mapping about to start. If it is outbound, its tap already buffers events. */
    private record PendingMapping(Figures figures, @Nullable Ear ear) {}

    private Map<String, PendingMapping> prepare(
            Collection<MappingSpec> wanted, List<Mapping> obsolete) {
        var starting = new HashMap<String, PendingMapping>();
        for (MappingSpec spec : wanted) {
            Mapping running = mappings.get(spec.name());
            if (running == null || obsolete.contains(running)) {
                Figures figures = running == null ? new Figures() : running.figures;
                starting.put(spec.name(), new PendingMapping(figures, ear(running, spec, figures)));
            }
        }
        return starting;
    }

    private void closeObsolete(List<Mapping> obsolete, Map<String, MappingSpec> wanted) {
        rejecting.forEach(Ear::close);
        rejecting.clear();
        obsolete.forEach(Mapping::end);
        for (Mapping mapping : obsolete) {
            if (wanted.containsKey(mapping.spec().name())) {
                mapping.close();
                mapping.figures.goOn(); // what was in its way may be mended
            } else {
                remove(mapping.spec().name());
            }
        }
    }

    /** Returns whether the mapping must be removed or restarted. */
    private static boolean isObsolete(
            Mapping mapping, Map<String, MappingSpec> wanted, Map<String, LinkSpec> wantedLinks) {
        MappingSpec spec = wanted.get(mapping.spec().name());
        return spec == null
                || !mapping.spec().isSameBut(spec)
                || (mapping instanceof Inbound
                        && !Objects.equals(mapping.link.spec(), wantedLinks.get(spec.link())));
    }

    /** Stops the sources that are obsolete or being paused, and waits until they have settled. */
    private void stopChangedSources(List<Mapping> obsolete, Map<String, MappingSpec> wanted) {
        for (Inbound source : sources()) {
            MappingSpec spec = wanted.get(source.spec().name());
            if (spec == null || obsolete.contains(source)) {
                source.end();
            } else if (spec.isPaused()) {
                source.change(spec);
                source.closeImporters();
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
        sources().forEach(Inbound::end);
        awaitSourcesSettled();
    }

    /** Waits until the sources that are stopping have finished publishing. */
    void awaitSourcesSettled() {
        sources().forEach(Inbound::awaitSettled);
    }

    private List<Inbound> sources() {
        return mappings.values().stream()
                .filter(Inbound.class::isInstance)
                .map(Inbound.class::cast)
                .toList();
    }

    private boolean isUsed(String link) {
        return mappings.values().stream().anyMatch(mapping -> mapping.spec().link().equals(link));
    }

    private LinkKeeper link(String name) {
        return links.computeIfAbsent(name, absent -> new LinkKeeper(name, secrets));
    }

    private void put(MappingSpec spec, @Nullable PendingMapping pending) {
        if (pending == null) {
            mapping(spec.name())
                    .filter(running -> !running.spec().json().equals(spec.json()))
                    .ifPresent(running -> running.change(spec));
            return;
        }
        Figures figures = pending.figures();
        Ear ear = pending.ear();
        try {
            LinkKeeper link = link(spec.link());
            Mapping started =
                    ear == null
                            ? new Inbound(spec, link, around, figures)
                            : new Outbound(spec, link, around, figures, ear);
            mappings.put(spec.name(), started);
            if (isStopping && started instanceof Inbound) {
                started.end(); // a concurrent stopSources() may have missed it
            }
            started.start();
        } catch (IOException | RuntimeException e) {
            LOG.error("Mapping {} cannot be started", spec.name(), e);
            mappings.remove(spec.name());
            if (ear != null) {
                rejecting.add(ear);
                ear.collector().close();
                ear.collector().refuseRest();
            }
        }
    }

    /** Hears for a mapping before the one ends that runs now; null if it is for records. */
    private @Nullable Ear ear(@Nullable Mapping running, MappingSpec spec, Figures figures) {
        MappingSpec.Match match = spec.match();
        if (match == null) {
            return null;
        }
        Optional<Ear> left = running == null ? Optional.empty() : running.bequeath(match);
        return left.orElseGet(() -> new Ear(spec.name(), match, around.taps(), figures));
    }

    private void remove(String name) {
        Mapping ending = mappings.remove(name);
        if (ending == null) {
            return;
        }
        ending.close();
        try {
            long left = ending.left();
            if (left == 0) {
                delete(ending.folder());
            } else {
                LOG.warn(
                        "Mapping {} is gone; {} events of it stay in {} until there is one of that"
                                + " name",
                        name,
                        left,
                        ending.folder());
            }
        } catch (IOException e) {
            LOG.warn(
                    "Mapping {} is gone; {} stays, as it cannot be read", name, ending.folder(), e);
        }
    }

    private static void delete(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            LOG.warn("{} could not be deleted", folder, e);
        }
    }

    Collection<Mapping> mappings() {
        return mappings.values();
    }

    Optional<Mapping> mapping(String name) {
        return Optional.ofNullable(mappings.get(name));
    }

    Map<String, LinkKeeper> links() {
        return links;
    }

    Surroundings around() {
        return around;
    }

    /** What mappings of a link may take for granted, as far as that is open. */
    Vocabulary words(String link) {
        LinkKeeper keeper = links.get(link);
        return Vocabulary.of(keeper == null ? null : keeper.link(), around.broker());
    }

    /** Whether the link is there now, with all that its mappings can read of it. */
    boolean isOpen(String link) {
        LinkKeeper keeper = links.get(link);
        return keeper != null && keeper.isOpen();
    }

    /** What is wrong with a link; null if there is none of that name. */
    @Nullable String trouble(String link) {
        LinkKeeper keeper = links.get(link);
        return keeper == null ? null : keeper.trouble();
    }

    @Override
    public synchronized void close() {
        stopSources();
        rejecting.forEach(Ear::suspend);
        for (Mapping mapping : mappings.values()) {
            if (mapping instanceof Outbound sink) {
                sink.suspend();
            }
        }
        mappings.values().parallelStream().forEach(Mapping::close);
        mappings.clear();
        links.values().parallelStream().forEach(LinkKeeper::close);
        links.clear();
    }
}
