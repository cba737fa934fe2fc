package io.patchbay.support.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.Store;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.reload.FileOwnership;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The named specifications of one kind in the store, which the management API and files (see {@link
 * DeclaredSpecs}) write. Thread-safe.
 *
 * <p>The methods for management procedures throw a {@code WampException} with a {@link
 * ManagementError} URI. Writes become visible after the next {@link #refresh}. Callers see and pass
 * documents with the values of this node's files; see {@link Declaration}.
 */
public final class SpecRepository<T> {

    private final Quarantine quarantine;
    private final String kind;
    private final String map;
    private final BiFunction<ConfigReader, UnknownKeyPolicy, T> parser;
    private final List<String> relatedMaps;
    private volatile Map<String, T> stored = Map.of();
    private volatile Map<String, Object> documents = Map.of();

    /** The latest declaration of each name. It outlives its removal, which may have to wait. */
    private final Map<String, Declaration> declarations = new ConcurrentHashMap<>();

    private Map<String, Object> previouslyDeclared = Map.of();
    private Map<String, Object> declared = Map.of();
    private Map<String, String> invalid = Map.of();

    /** What each valid specification was parsed from, so that a change parses no others. */
    private volatile Map<String, Parsed<T>> parsed = Map.of();

    private long bytesPerSpec;

    private record Parsed<T>(@Nullable Object json, UnknownKeyPolicy policy, T spec) {}

    /** The errors of the records that are corrupt or not JSON, and so have no document. */
    private Map<String, String> unreadable = Map.of();

    /**
     * Creates an empty repository.
     *
     * @param kind the term for a specification in messages, such as {@code relay}
     * @param map the name of the store map
     * @param parser throws a {@link ConfigException} for an invalid specification
     * @param relatedMaps maps with records of the same names, which end with their specification
     */
    public SpecRepository(
            String kind,
            String map,
            BiFunction<ConfigReader, UnknownKeyPolicy, T> parser,
            String... relatedMaps) {
        this.relatedMaps = List.of(relatedMaps);
        this.quarantine = new Quarantine(kind);
        this.kind = kind;
        this.map = map;
        this.parser = (json, unknownKeys) -> parser.apply(requireResolved(json), unknownKeys);
    }

    /**
     * Makes this repository refuse specifications beyond {@link MemoryPolicy#SPECIFICATIONS}. Call
     * it before any other method.
     *
     * @param bytes the heap that a running specification takes apart from its document
     */
    public SpecRepository<T> limitedBy(long bytes) {
        bytesPerSpec = bytes;
        return this;
    }

    /**
     * Throws a {@link ConfigException} if a change to these documents grows them beyond the limit.
     */
    private void requireRoom(Map<String, Object> changed) {
        long bytes = bytesPerSpec == 0 ? 0 : estimateBytes(changed);
        long limit = MemoryPolicy.SPECIFICATIONS.bytes();
        if (bytes > limit && bytes > estimateBytes(documents)) {
            throw new ConfigException(
                    "%d %ss would take about %d MiB, but this node's heap allows %d MiB; remove some, or increase the heap"
                            .formatted(
                                    changed.size(),
                                    kind,
                                    Math.ceilDiv(bytes, 1 << 20),
                                    limit >> 20));
        }
    }

    /** A document is also held with its variables resolved, and in parsed form. */
    private long estimateBytes(Map<String, Object> all) {
        return all.size() * bytesPerSpec + 3 * DecodeBudget.sizeOf(all);
    }

    private void requireRoom(String name, Object json) {
        var changed = new HashMap<>(documents);
        changed.put(name, json);
        try {
            requireRoom(changed);
        } catch (ConfigException e) {
            throw ManagementError.exception(ManagementError.INVALID_VALUE, e.getMessage());
        }
    }

    /** Throws a {@link ConfigException} unless there is room for a new version of the file. */
    void requireRoomForFile(Map<String, Object> file) {
        var changed = new HashMap<>(documents);
        changed.keySet().removeAll(declarations.keySet());
        changed.putAll(file);
        requireRoom(changed);
    }

    private static ConfigReader requireResolved(ConfigReader json) {
        if (Declaration.isUnresolved(json.value())) {
            throw Declaration.missingSecret(json);
        }
        return json;
    }

    /** Returns the key of a specification among the declarations of a file. */
    public String key(String name) {
        return kind + " " + name;
    }

    boolean hasKey(String key) {
        return key.startsWith(key(""));
    }

    String nameOf(String key) {
        return key.substring(key("").length());
    }

    String map() {
        return map;
    }

    /** Takes the secrets and variables of specifications from a file's declarations, by key. */
    public synchronized void resolveWith(Map<String, Declaration> byKey) {
        byKey.forEach(
                (key, declaration) -> {
                    if (hasKey(key)) {
                        declarations.put(nameOf(key), declaration);
                    }
                });
        parseDocuments();
    }

    private Object resolve(String name, Object json) {
        Declaration declaration = declarations.get(name);
        return declaration == null || json == null ? json : declaration.resolve(json);
    }

    /**
     * Sets what this node's files declare, by {@link #key}. Unknown keys in these specifications
     * are errors. An edit that is not stored yet takes effect on this node if the file owns the
     * record, that is, if the stored specification is the previous declaration.
     */
    public synchronized void setDeclarations(
            Map<String, Object> previous, Map<String, Object> current) {
        if (!previous.equals(previouslyDeclared) || !current.equals(declared)) {
            previouslyDeclared = previous;
            declared = current;
            parseDocuments();
        }
    }

    /**
     * Runs a callback, which must not block, after each commit that changes the specifications or
     * their owner.
     */
    public ListenerRegistration listen(Store store, Runnable onChange) {
        Set<String> maps = Set.of(map, FileOwnership.appliedMap(map));
        return store.listen(
                changes -> {
                    if (changes.stream().anyMatch(change -> maps.contains(change.map()))) {
                        onChange.run();
                    }
                });
    }

    Set<String> corruptNames(Store store) {
        return store.map(map).corruptKeys();
    }

    /**
     * Reads a document from the store. One that is not valid JSON is returned as the error text.
     */
    @Nullable Object readDocument(Store store, String name) {
        try {
            Optional<byte[]> value = store.map(map).get(name);
            return value.isEmpty()
                    ? null
                    : Json.read(value.get(), DecodeBudget.DEFAULT_LIMIT_BYTES);
        } catch (InvalidJsonException | CorruptRecordException e) {
            return e.toString();
        }
    }

    /** Reloads the stored specifications. */
    public synchronized void refresh(Store store) {
        var json = new TreeMap<String, Object>();
        var errors = new HashMap<String, String>();
        corruptNames(store).forEach(name -> errors.put(name, "it is corrupt"));
        store.map(map)
                .forEach(
                        "",
                        (name, value) -> {
                            try {
                                json.put(name, Json.read(value, DecodeBudget.DEFAULT_LIMIT_BYTES));
                            } catch (InvalidJsonException e) {
                                errors.put(name, String.valueOf(e.getMessage()));
                            }
                        });
        load(json);
        unreadable = new HashMap<>(errors);
        errors.putAll(invalid);
        quarantine.replaceAll(errors);
    }

    /** Replaces the stored specifications, for example from a cache. Skips invalid ones. */
    public synchronized void load(Map<String, Object> json) {
        if (!json.equals(documents)) {
            documents = Collections.unmodifiableMap(json);
            parseDocuments();
        }
    }

    private void parseDocuments() {
        var names = new HashSet<>(documents.keySet());
        declared.keySet().stream().filter(this::hasKey).map(this::nameOf).forEach(names::add);
        var specs = new HashMap<String, T>();
        var sources = new HashMap<String, Parsed<T>>();
        var errors = new HashMap<String, String>();
        for (String name : names) {
            String key = key(name);
            boolean isOwned = Objects.equals(documents.get(name), previouslyDeclared.get(key));
            Object json = isOwned ? declared.get(key) : documents.get(name);
            UnknownKeyPolicy policy = isOwned ? UnknownKeyPolicy.REJECT : UnknownKeyPolicy.WARN;
            if (json == null && previouslyDeclared.containsKey(key)) {
                continue; // removed from the file, or deleted through the management API
            }
            try {
                var reader = ConfigReader.of(key, json == null ? null : resolve(name, json));
                T spec = Quarantine.attempt(() -> parseIfChanged(name, reader, policy));
                specs.put(name, spec);
                sources.put(name, new Parsed<>(reader.value(), policy, spec));
            } catch (ConfigException e) {
                errors.put(name, e.getMessage());
            }
        }
        stored = specs;
        parsed = sources;
        invalid = errors;
    }

    private T parseIfChanged(String name, ConfigReader reader, UnknownKeyPolicy policy) {
        Parsed<T> known = parsed.get(name);
        return known != null && known.policy == policy && Objects.equals(known.json, reader.value())
                ? known.spec
                : parser.apply(reader, policy);
    }

    /** Returns the stored specifications that the last {@link #refresh} could not load. */
    public Quarantine quarantine() {
        return quarantine;
    }

    /**
     * Returns, by name, why each specification that exists is missing from {@link #all}. Unlike the
     * {@link #quarantine}, this also reflects a {@link #load} and the edits of files.
     */
    public synchronized Map<String, String> errors() {
        var errors = new TreeMap<>(unreadable);
        errors.putAll(invalid);
        errors.keySet().removeAll(stored.keySet());
        return errors;
    }

    /** Returns the JSON documents by name, including invalid ones. */
    public Map<String, Object> documents() {
        var resolved = new TreeMap<>(documents);
        resolved.replaceAll(this::resolve);
        return resolved;
    }

    /** Like {@link #documents}, but without the values of this node's files. */
    public Map<String, Object> storedDocuments() {
        return documents;
    }

    /** Returns the valid specifications, sorted by name. */
    public Map<String, T> all() {
        return new TreeMap<>(stored);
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
    public CompletionStage<Void> add(Store store, String name, Object json) {
        if (all().containsKey(name)) {
            throw error(ManagementError.ALREADY_EXISTS, name, "already exists");
        }
        requireRoom(name, json);
        var changes = new ArrayList<>(List.of(putChange(name, conceal(name, json))));
        relatedMaps.forEach(each -> changes.add(Change.remove(each, name)));
        return store.commit(changes);
    }

    /** Stores or replaces a specification, which keeps the keys that a newer release has added. */
    public CompletionStage<Void> put(Store store, String name, Object json) {
        requireRoom(name, json);
        return store.commit(List.of(putChange(name, conceal(name, withUnknownKeys(name, json)))));
    }

    private Object withUnknownKeys(String name, Object json) {
        if (documents.get(name) instanceof Map<?, ?> previous
                && json instanceof Map<?, ?> replacement
                && hasUnknownKey(resolve(name, previous))) {
            return UnknownFields.carryOver(previous, replacement, this::hasUnknownKey);
        }
        return json;
    }

    private boolean hasUnknownKey(Object json) {
        return !isValid(json, UnknownKeyPolicy.REJECT) && isValid(json, UnknownKeyPolicy.WARN);
    }

    private boolean isValid(Object json, UnknownKeyPolicy policy) {
        try {
            Quarantine.attempt(() -> parser.apply(ConfigReader.of(kind, json), policy));
            return true;
        } catch (ConfigException e) {
            return false;
        }
    }

    private Object conceal(String name, Object json) {
        Declaration declaration = declarations.get(name);
        return declaration == null ? json : declaration.conceal(json);
    }

    Change putChange(String name, Object json) {
        return Change.put(map, name, Json.write(json));
    }

    /**
     * Removes a stored specification, even an invalid one, atomically with its records in the
     * related maps.
     */
    public CompletionStage<Void> remove(Store store, String name) {
        if (!Quarantine.exists(store.map(map), name)) {
            throw notFound(name);
        }
        return store.commit(removalChanges(name));
    }

    List<Change> removalChanges(String name) {
        return Stream.concat(Stream.of(map), relatedMaps.stream())
                .map(each -> Change.remove(each, name))
                .toList();
    }

    /** Creates the error for a name that is unknown or cannot be loaded. */
    public WampException notFound(String name) {
        String problem =
                errors().containsKey(name) ? "is quarantined on this node" : "does not exist";
        return error(ManagementError.NOT_FOUND, name, problem);
    }

    private WampException error(Uri uri, String name, String problem) {
        return ManagementError.exception(uri, kind + " '" + name + "' " + problem, "name");
    }

    /**
     * Parses the documents of a file, by name, without applying them.
     *
     * @throws ConfigException if one is invalid
     */
    public Map<String, T> parseAll(String file, String prefix, Map<String, Object> documents) {
        var specs = new HashMap<String, T>();
        for (var document : documents.entrySet()) {
            String name = document.getKey();
            var reader = ConfigReader.of(file + ", " + kind + " " + name, document.getValue());
            try {
                specs.put(name, parser.apply(reader, UnknownKeyPolicy.REJECT));
            } catch (ConfigException e) {
                // The file has dotted keys instead of JSON pointers. No key corresponds to an array
                // index.
                String key = prefix + name + e.path().replace('/', '.');
                throw e.path().matches("(/[^/\\d][^/]*)+")
                        ? new ConfigException(
                                e.getMessage()
                                        .replace(
                                                reader.source() + ": " + e.path(),
                                                file + ": " + key),
                                key,
                                e.isMissing())
                        : e;
            }
        }
        return specs;
    }

    /**
     * Gives the document of an update the name of the specification that it replaces.
     *
     * @param argument the name of the argument that holds the document, for the error
     * @throws io.patchbay.api.session.WampException if the document has another name
     */
    public static void keepName(Map<String, Object> json, String name, String argument) {
        Object given = json.put("name", name);
        if (given != null && !given.equals(name)) {
            String message =
                    name
                            + " cannot be renamed; add a copy with the new name, and delete the original";
            throw ManagementError.exception(ManagementError.INVALID_VALUE, message, argument);
        }
    }
}
