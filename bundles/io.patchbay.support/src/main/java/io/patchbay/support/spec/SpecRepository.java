package io.patchbay.support.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The named specifications of one kind. Those from configuration files are read-only and take
 * precedence over those that the management API writes to the store. Thread-safe.
 *
 * <p>The methods for management procedures throw a {@code WampException} with a {@link
 * ManagementError} URI. Writes become visible after the next {@link #refresh}.
 */
public final class SpecRepository<T> implements ReadyCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SpecRepository.class);

    private final Quarantine quarantine;
    private final String kind;
    private final String map;
    private final BiFunction<ConfigReader, UnknownKeyPolicy, T> parser;
    private volatile Map<String, T> configured = Map.of();
    private volatile Map<String, T> stored = Map.of();
    private volatile Map<String, Object> documents = Map.of();
    private volatile Function<String, List<String>> declaringNodes = name -> List.of();
    private Set<String> shadowed = Set.of();
    private Map<String, String> invalid = Map.of();
    private volatile Optional<String> startupError =
            Optional.of("the configuration has not been loaded yet");

    /**
     * Creates an empty repository.
     *
     * @param kind the term for a specification in messages, such as {@code relay}
     * @param map the name of the store map
     * @param parser throws a {@link ConfigException} for an invalid specification
     */
    public SpecRepository(
            String kind, String map, BiFunction<ConfigReader, UnknownKeyPolicy, T> parser) {
        this.quarantine = new Quarantine(kind);
        this.kind = kind;
        this.map = map;
        this.parser = parser;
    }

    /** Replaces the configured specifications. */
    public void configure(Map<String, T> specs) {
        configured = Map.copyOf(specs);
        startupError = Optional.empty();
        reportShadowed();
    }

    /**
     * Makes the specifications in other nodes' files read-only too.
     *
     * @param lookup returns the other nodes whose file declares a name
     */
    public void setDeclaringNodes(Function<String, List<String>> lookup) {
        declaringNodes = lookup;
    }

    private synchronized void reportShadowed() {
        var names = new TreeSet<>(configured.keySet());
        names.retainAll(stored.keySet());
        if (!names.isEmpty() && !names.equals(shadowed)) {
            LOG.warn("A file in etc/ overrides the stored {} {} on this node", kind, names);
        }
        shadowed = names;
    }

    /**
     * Parses and applies the documents of a file, by name. If any is invalid, logs the error and
     * changes nothing.
     */
    public void configure(String file, Supplier<Map<String, Object>> source) {
        try {
            configure(parseAll(file, source.get()));
        } catch (ConfigException e) {
            startupError =
                    startupError.isPresent() ? Optional.of(e.getMessage()) : Optional.empty();
            LOG.error(
                    "{}; {}",
                    e.getMessage(),
                    startupError.isPresent()
                            ? "the router is not ready until the file is corrected"
                            : "keeping the previous configuration");
        }
    }

    /** Returns the configuration error until a valid configuration has been applied. */
    @Override
    public Optional<String> unmetCondition() {
        return startupError;
    }

    /** Runs a callback, which must not block, after each commit to this repository's map. */
    public ListenerRegistration listen(Store store, Runnable onChange) {
        return store.listen(
                changes -> {
                    if (changes.stream().anyMatch(change -> change.map().equals(map))) {
                        onChange.run();
                    }
                });
    }

    /** Reloads the stored specifications. */
    public synchronized void refresh(Store store) {
        var json = new TreeMap<String, Object>();
        var errors = new HashMap<String, String>();
        store.map(map).corruptKeys().forEach(name -> errors.put(name, "it is corrupt"));
        store.map(map)
                .forEach(
                        "",
                        (name, value) -> {
                            try {
                                json.put(name, Json.readUntrusted(value));
                            } catch (InvalidJsonException e) {
                                errors.put(name, String.valueOf(e.getMessage()));
                            }
                        });
        load(json);
        errors.putAll(invalid);
        quarantine.replaceAll(errors);
    }

    /** Replaces the stored specifications, for example from a cache. Skips invalid ones. */
    public synchronized void load(Map<String, Object> json) {
        if (json.equals(documents)) {
            return;
        }
        var specs = new HashMap<String, T>();
        var errors = new HashMap<String, String>();
        for (String name : json.keySet()) {
            try {
                var reader = ConfigReader.of(kind + " " + name, json.get(name));
                specs.put(
                        name,
                        Quarantine.attempt(() -> parser.apply(reader, UnknownKeyPolicy.WARN)));
            } catch (ConfigException e) {
                errors.put(name, e.getMessage());
            }
        }
        documents = Collections.unmodifiableMap(json);
        stored = specs;
        invalid = errors;
        reportShadowed();
    }

    /** Returns the stored specifications that the last {@link #refresh} could not load. */
    public Quarantine quarantine() {
        return quarantine;
    }

    /** Returns the stored JSON documents by name, including invalid ones. */
    public Map<String, Object> documents() {
        return documents;
    }

    /** Returns the effective specifications, sorted by name. */
    public Map<String, T> all() {
        var merged = new TreeMap<>(stored);
        merged.putAll(configured);
        return merged;
    }

    /** Returns the named specification, which must exist. */
    public T require(String name) {
        return Optional.ofNullable(all().get(name)).orElseThrow(() -> notFound(name));
    }

    /** Parses the named argument of a management call and applies a further check to the result. */
    public T parse(Map<String, Object> json, String argument, Consumer<T> validator) {
        try {
            T spec = parser.apply(ConfigReader.of(kind, json), UnknownKeyPolicy.REJECT);
            validator.accept(spec);
            return spec;
        } catch (ConfigException e) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE, e.getMessage(), argument);
        }
    }

    /**
     * Stores a specification whose name must be new, and removes the records that an earlier one of
     * that name has left in the related maps.
     */
    public CompletionStage<Void> add(Store store, String name, Object json, String... relatedMaps) {
        if (all().containsKey(name)) {
            throw error(ManagementError.ALREADY_EXISTS, name, "already exists");
        }
        checkModifiable(name);
        var changes = new ArrayList<>(List.of(Change.put(map, name, Json.write(json))));
        Stream.of(relatedMaps).forEach(each -> changes.add(Change.remove(each, name)));
        return store.commit(changes);
    }

    /** Stores or replaces a specification. */
    public CompletionStage<Void> put(Store store, String name, Object json) {
        checkModifiable(name);
        return store.commit(List.of(Change.put(map, name, Json.write(json))));
    }

    /**
     * Removes a stored specification, even an invalid one, atomically with its records in the
     * related maps.
     */
    public CompletionStage<Void> remove(Store store, String name, String... relatedMaps) {
        checkModifiable(name);
        if (!Quarantine.exists(store.map(map), name)) {
            throw notFound(name);
        }
        return store.commit(
                Stream.concat(Stream.of(map), Stream.of(relatedMaps))
                        .map(each -> Change.remove(each, name))
                        .toList());
    }

    /** Creates the error for an unknown name. */
    public WampException notFound(String name) {
        return error(ManagementError.NOT_FOUND, name, "does not exist");
    }

    private void checkModifiable(String name) {
        if (configured.containsKey(name)) {
            throw error(
                    ManagementError.INVALID_VALUE,
                    name,
                    "is defined in a file in etc/ and can be changed only there");
        }
        List<String> nodes = declaringNodes.apply(name);
        if (!nodes.isEmpty()) {
            throw error(
                    ManagementError.INVALID_VALUE,
                    name,
                    "is defined in a file in etc/ of nodes "
                            + nodes
                            + " and can be changed only there");
        }
    }

    private WampException error(Uri uri, String name, String problem) {
        return ManagementError.exception(uri, kind + " '" + name + "' " + problem, "name");
    }

    /**
     * Parses the documents of a file, by name, without applying them.
     *
     * @throws ConfigException if one is invalid
     */
    public Map<String, T> parseAll(String file, Map<String, Object> documents) {
        var specs = new HashMap<String, T>();
        for (var document : documents.entrySet()) {
            String name = document.getKey();
            var reader = ConfigReader.of(file + ", " + kind + " " + name, document.getValue());
            specs.put(name, parser.apply(reader, UnknownKeyPolicy.REJECT));
        }
        return specs;
    }
}
