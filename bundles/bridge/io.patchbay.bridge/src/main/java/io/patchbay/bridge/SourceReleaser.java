package io.patchbay.bridge;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.SourceLedger.Entry;
import io.patchbay.bridge.inbound.InboundMapping;
import io.patchbay.bridge.inbound.SourceHistory;
import io.patchbay.bridge.inbound.SourceRelease;
import io.patchbay.bridge.mapping.ConnectionSupervisor;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.support.spec.SecretReferences;
import io.patchbay.support.spec.UnknownKeyPolicy;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Drains and deletes the state at brokers that no mapping uses any more. The {@link SourceHistory}
 * methods and {@link #releases} are thread-safe; the others require the lock of the manager.
 *
 * <p>Deleting state that is in use would lose records. State is therefore kept in case of doubt,
 * and all releases stop before a mapping starts.
 */
final class SourceReleaser implements SourceHistory {
    private static final Logger LOG = LoggerFactory.getLogger(SourceReleaser.class);
    private static final Duration GIVE_UP_AFTER = Duration.ofDays(1);
    private static final long STOP_TIMEOUT_MILLIS = 1000;

    private final LinkAndMappingManager bridges;
    private final SourceLedger ledger;
    private final MappingErrorLogger errorLogger =
            new MappingErrorLogger(
                    (mapping, cause) ->
                            LOG.warn(
                                    "Mapping {}: failed to release its former state at the broker: {}; retrying",
                                    mapping,
                                    cause));

    /** One per mapping name, because the name also identifies the dead-letter queue. */
    private final Map<String, Running> running = new ConcurrentHashMap<>();

    private final Map<String, LinkSpec> links = new HashMap<>();
    private final Map<String, MappingSpec> mappings = new HashMap<>();
    private volatile boolean isProvisional;

    private record Running(Entry entry, List<User> users, SourceRelease release, long startNanos) {}

    /** A shard of a current mapping that has the ID of a state. */
    private record User(LinkSpec link, MappingSpec mapping, int shard, String address) {}

    SourceReleaser(LinkAndMappingManager bridges, Path directory) {
        this.bridges = bridges;
        this.ledger = new SourceLedger(directory.resolve("_sources.json"));
    }

    @Override
    public Optional<ConfigReader> previousOptions(LinkSpec link, MappingSpec mapping, int shard) {
        return find(link, mapping, shard).map(entry -> entry.mapping().sourceOptions());
    }

    private Optional<Entry> find(LinkSpec link, MappingSpec mapping, int shard) {
        return bridges.sourceStateId(link, mapping, shard)
                .flatMap(id -> ledger.find(link, id, bridges.sourceAddress(link, mapping)));
    }

    @Override
    public void recordOpened(LinkSpec link, MappingSpec mapping, int shard) {
        var redactor = new SpecRedactor(bridges);
        bridges.sourceStateId(link, mapping, shard)
                .map(
                        id ->
                                new Entry(
                                        id,
                                        bridges.sourceAddress(link, mapping),
                                        link,
                                        mapping,
                                        shard,
                                        redactor.redact(link),
                                        redactor.redact(mapping, link)))
                .ifPresent(ledger::put);
    }

    Stream<SourceRelease> releases() {
        return running.values().stream().map(Running::release);
    }

    List<String> formerMappingNames() {
        return ledger.entries().stream()
                .map(entry -> entry.mapping().name())
                .filter(name -> !mappings.containsKey(name))
                .toList();
    }

    @Override
    public boolean isProvisional() {
        return isProvisional;
    }

    void setProvisional(boolean provisional) {
        isProvisional = provisional;
    }

    /** Sets the current specifications. */
    void setSpecs(Collection<LinkSpec> linkSpecs, Collection<MappingSpec> mappingSpecs) {
        links.clear();
        linkSpecs.forEach(link -> links.put(link.name(), link));
        mappings.clear();
        mappingSpecs.forEach(mapping -> mappings.put(mapping.name(), mapping));
    }

    /**
     * Ends finished releases and starts new ones. Must be called periodically, but only while the
     * specifications are complete.
     *
     * @param quarantined the mappings that exist, but cannot be read
     * @param incarnation that of the store from which the specifications were loaded
     */
    void poll(Set<String> quarantined, String incarnation) {
        running.values().forEach(this::check);
        if (ledger.replaceIncarnation(incarnation)) {
            // Nobody has deleted these mappings, and a later restore may bring them back.
            ledger.entries().stream()
                    .filter(entry -> !mappings.containsKey(entry.mapping().name()))
                    .forEach(entry -> giveUp(entry, "the store was restored or replaced"));
        }
        if (!quarantined.isEmpty()) {
            return; // any of them may have taken over any state
        }
        List<Entry> candidates =
                ledger.entries().reversed().stream() // the broker of an old entry may be gone
                        .filter(entry -> !isUnchanged(entry) && !isWaiting(entry))
                        .toList();
        try {
            releaseUnused(candidates);
        } catch (ConnectorException e) {
            LOG.debug("Postponing the release of broker state", e);
        }
    }

    private boolean isUnchanged(Entry entry) {
        MappingSpec current = mappings.get(entry.mapping().name());
        return current != null
                && entry.shard() < current.shards()
                && Objects.equals(current.from(), entry.mapping().from())
                && entry.link().equals(links.get(current.link()));
    }

    private boolean isWaiting(Entry entry) {
        return running.containsKey(entry.mapping().name())
                || isPaused(entry)
                || bridges.secretSettings(entry.link().connector()).isEmpty(); // not installed
    }

    private boolean isPaused(Entry entry) {
        MappingSpec current = mappings.get(entry.mapping().name());
        return current != null && current.isPaused();
    }

    /** Starts to release the entries whose ID no shard has at the same address. */
    private void releaseUnused(List<Entry> candidates) {
        var connectors = new HashSet<String>();
        candidates.forEach(entry -> connectors.add(entry.link().connector()));
        var usersById = new HashMap<List<String>, List<User>>();
        var unresolved = new ArrayList<MappingSpec>();
        for (MappingSpec mapping : mappings.values()) {
            LinkSpec link = links.get(mapping.link());
            if (link == null) {
                unresolved.add(mapping);
            } else if (mapping.from() != null && connectors.contains(link.connector())) {
                try {
                    String address = bridges.sourceAddress(link, mapping);
                    for (int shard = 0; shard < mapping.shards(); shard++) {
                        var user = new User(link, mapping, shard, address);
                        bridges.sourceStateId(link, mapping, shard)
                                .map(id -> List.of(link.connector(), id))
                                .map(id -> usersById.computeIfAbsent(id, key -> new ArrayList<>()))
                                .ifPresent(users -> users.add(user));
                    }
                } catch (ConfigException | IllegalStateException e) {
                    unresolved.add(mapping);
                }
            }
        }
        for (Entry entry : candidates) {
            List<User> users =
                    usersById.getOrDefault(
                            List.of(entry.link().connector(), entry.id()), List.of());
            List<User> known =
                    users.stream().filter(it -> it.address().equals(entry.address())).toList();
            if (known.isEmpty()) {
                if (unresolved.stream().noneMatch(mapping -> mayUse(mapping, entry))
                        && users.stream().filter(this::isLocal).allMatch(this::hasOpened)
                        && !awaitsSuccessor(entry)) {
                    start(entry, users);
                }
            } else if (known.stream().noneMatch(this::isLocal)
                    && !mappings.containsKey(entry.mapping().name())) {
                ledger.remove(entry); // the mapping that has taken it over decides on its release
            }
        }
    }

    /**
     * Returns whether the entry's mapping may have been renamed to one that has no state yet. Until
     * it has, only the old state collects the records.
     */
    private boolean awaitsSuccessor(Entry entry) {
        LinkSpec link = links.get(entry.link().name());
        if (link == null || mappings.containsKey(entry.mapping().name())) {
            return false;
        }
        return mappings.values().stream()
                .filter(it -> it.link().equals(link.name()))
                .filter(it -> Objects.equals(it.from(), entry.mapping().from()))
                .filter(it -> !isOwnedElsewhere(it.name(), 0))
                .anyMatch(it -> previousOptions(link, it, 0).isEmpty());
    }

    /** Returns whether a mapping without a usable link may use the state once it has one. */
    private boolean mayUse(MappingSpec mapping, Entry entry) {
        if (mapping.name().equals(entry.mapping().name())) {
            return true;
        }
        try {
            int shard = Math.min(entry.shard(), mapping.shards() - 1);
            return mapping.from() != null
                    && bridges.sourceStateId(entry.link(), mapping, shard)
                            .equals(Optional.of(entry.id()));
        } catch (ConfigException e) {
            return false; // its options are for another connector
        } catch (IllegalStateException e) {
            return true;
        }
    }

    private boolean isOwnedElsewhere(String mapping, int shard) {
        return bridges.context().shardAssignment().isOwnedElsewhere(mapping, shard);
    }

    private boolean hasOpened(User user) {
        return find(user.link(), user.mapping(), user.shard()).isPresent();
    }

    private boolean isLocal(User user) {
        return !isOwnedElsewhere(user.mapping().name(), user.shard());
    }

    /** Starts a release, which ends at once if the address of a user leads to the same broker. */
    private void start(Entry entry, List<User> users) {
        String name = entry.mapping().name();
        if (isOwnedElsewhere(name, entry.shard())) {
            ledger.remove(entry); // the owner has run this shard since, and has its own entry
            return;
        }
        if (running.containsKey(name)) {
            return;
        }
        LinkSpec linkSpec;
        MappingSpec spec;
        Optional<String> id;
        String address;
        try {
            linkSpec = restoreLink(entry);
            spec = restoreMapping(entry);
            id = bridges.sourceStateId(linkSpec, spec, entry.shard());
            address = bridges.sourceAddress(linkSpec, spec);
        } catch (WampException | ConfigException e) {
            giveUp(entry, "its former secrets are no longer known");
            return;
        } catch (IllegalStateException e) {
            errorLogger.update(name, ErrorMessages.describe(e), System.nanoTime());
            return;
        }
        if (!id.equals(Optional.of(entry.id())) || !address.equals(entry.address())) {
            // The former settings now select another state, which may be in use.
            giveUp(entry, "a value that its settings refer to has changed");
            return;
        }
        ConnectionSupervisor link = bridges.newLink(linkSpec.name());
        try {
            var release =
                    new SourceRelease(
                            spec,
                            entry.shard(),
                            link,
                            bridges.context(),
                            this,
                            bridges.mapping(name).orElse(null),
                            () -> isAnyAtSameBroker(linkSpec, spec, users));
            running.put(name, new Running(entry, users, release, System.nanoTime()));
            bridges.configure(link, linkSpec);
            release.start();
        } catch (IOException e) {
            link.close();
            errorLogger.update(name, ErrorMessages.describe(e), System.nanoTime());
        }
    }

    private boolean isAnyAtSameBroker(LinkSpec link, MappingSpec mapping, List<User> users)
            throws Exception {
        var checked = new HashSet<String>();
        for (User user : users) {
            if (checked.add(user.address())
                    && bridges.isSameBroker(link, mapping, user.link(), user.mapping())) {
                return true;
            }
        }
        return false;
    }

    /** Takes the secrets that the ledger's file omits from the current link of the same name. */
    private LinkSpec restoreLink(Entry entry) {
        LinkSpec current = links.get(entry.link().name());
        Map<String, Object> secrets = current == null ? Map.of() : current.toJson();
        var json = SecretReferences.restoreRedacted(entry.link().toJson(), secrets);
        return LinkSpec.read(ConfigReader.of(json), UnknownKeyPolicy.WARN);
    }

    private MappingSpec restoreMapping(Entry entry) {
        MappingSpec current = mappings.get(entry.mapping().name());
        var json =
                SpecRedactor.restore(
                        entry.mapping().json(), current == null ? Map.of() : current.json());
        // A second forwarder would use the same queue and client ID as that of the mapping.
        json.put("dead_letters", Map.of("bytes_max", entry.mapping().deadLetters().bytesMax()));
        return MappingSpec.read(ConfigReader.of(json), UnknownKeyPolicy.WARN);
    }

    private void check(Running current) {
        Entry entry = current.entry();
        String name = entry.mapping().name();
        long now = System.nanoTime();
        String error = current.release().currentError();
        if (current.release().isDone()) {
            stop(current);
            if (current.release().isInUse()) {
                current.users().forEach(user -> resumeFrom(entry, user));
            }
        } else if (now - current.startNanos() > GIVE_UP_AFTER.toNanos()) {
            stop(current);
            giveUp(entry, error.isEmpty() ? "its records were not accepted" : error);
        } else if (isPaused(entry)) {
            stop(current);
        } else {
            errorLogger.update(name, error, now);
        }
    }

    /** Lets a source that started afresh at a new address remove what its former options needed. */
    private void resumeFrom(Entry former, User user) {
        String name = user.mapping().name();
        if (name.equals(former.mapping().name())
                && user.shard() == former.shard()
                && !Objects.equals(user.mapping().from(), former.mapping().from())) {
            find(user.link(), user.mapping(), user.shard())
                    .ifPresent(
                            entry -> {
                                ledger.put(entry.withMappingOf(former));
                                bridges.mapping(name).ifPresent(SourceReleaser::reopenSources);
                            });
        }
    }

    private static void reopenSources(RunningMapping mapping) {
        if (mapping instanceof InboundMapping inbound) {
            inbound.closePublishers();
        }
    }

    private void giveUp(Entry entry, String cause) {
        ledger.remove(entry);
        LOG.warn(
                "Mapping {}: leaving {} at the broker of link {}, because {}; delete it there if it is not needed",
                entry.mapping().name(),
                entry.id(),
                entry.link().name(),
                cause);
    }

    /** Stops the releases. The next {@link #poll} starts those again that are still needed. */
    void stopAll() {
        releases().forEach(SourceRelease::beforeStop);
        LinkAndMappingManager.closeConcurrently(List.copyOf(running.values()), this::close);
        running.values().forEach(this::remove);
    }

    private void stop(Running current) {
        close(current);
        remove(current);
    }

    private void close(Running current) {
        SourceRelease release = current.release();
        release.beforeStop();
        release.awaitSettled();
        release.close(STOP_TIMEOUT_MILLIS);
        release.link.close(STOP_TIMEOUT_MILLIS);
    }

    private void remove(Running current) {
        String name = current.entry().mapping().name();
        running.remove(name);
        if (current.release().isDone() && current.release().isInUse()) {
            ledger.remove(current.entry());
            LOG.info(
                    "Mapping {}: keeping {}, because its broker may only have changed its address",
                    name,
                    current.entry().id());
        } else if (current.release().isDone()) {
            ledger.remove(current.entry());
            // The connector decides whether to delete it: Kafka's groups expire at the broker.
            LOG.info("Mapping {}: no longer using {}", name, current.entry().id());
        }
        errorLogger.update(name, "", System.nanoTime());

        if (bridges.mapping(name).isEmpty()) {
            LinkAndMappingManager.deleteFilesIfEmpty(current.release());
        }
    }

    /** Writes the ledger if it has changed. Blocks. */
    void save() {
        ledger.save();
    }
}
