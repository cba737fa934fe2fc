package io.patchbay.deployer;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.deployer.repository.BundleJar;
import io.patchbay.deployer.repository.BundleRepository.Snapshot;
import io.patchbay.deployer.repository.InvalidBundleException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.disk.PrivateFiles;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What this node needs to undo its part of the latest rollouts. A client creates a checkpoint,
 * passes its ID with one change, and restores it if any node fails. The state before a change
 * survives a restart. Thread-safe.
 */
final class Checkpoints {
    static final int CAPACITY = 8;

    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);

    /** No rollout waits longer for a restart, and older checkpoints would only retain jars. */
    private static final Duration MAX_FILE_AGE = Duration.ofHours(1);

    private final Path file;
    private final LinkedHashMap<String, State> states = new LinkedHashMap<>();

    /** The checkpoints without a change, each with the subjects that were changed after it. */
    private final LinkedHashMap<String, Set<String>> unused = new LinkedHashMap<>();

    /** The state before a change. */
    sealed interface State {}

    /** The jars of a bundle, and the checksum of the running one or an empty string. */
    record Jars(Snapshot snapshot, String running) implements State {}

    /** The content of the file that selects the features. */
    record Features(String text) implements State {}

    Checkpoints(Path file) {
        this.file = file;
        try {
            if (Files.exists(file)
                    && Files.getLastModifiedTime(file)
                            .toInstant()
                            .isAfter(Instant.now().minus(MAX_FILE_AGE))) {
                var saved = ConfigReader.of(file.toString(), Json.read(Files.readAllBytes(file)));
                for (String id : saved.asMap().keySet()) {
                    states.put(id, read(saved.get(id)));
                }
            }
        } catch (IOException | InvalidJsonException | InvalidBundleException | ConfigException e) {
            LOG.warn(
                    "Failed to read {}; a rollout in progress cannot be undone: {}",
                    file,
                    e.toString());
        }
    }

    synchronized String create() {
        String id = UUID.randomUUID().toString();
        add(unused, id, new HashSet<>());
        return id;
    }

    private static <T> void add(SequencedMap<String, T> map, String id, T value) {
        map.put(id, value);
        if (map.size() > CAPACITY) {
            map.pollFirstEntry();
        }
    }

    /**
     * Must precede every change. Discards the checkpoints that would also undo this change.
     *
     * @param id the checkpoint, or an empty string outside a rollout
     */
    synchronized void beforeChange(String id, State state) {
        String subject = subjectOf(state);
        if (!id.isEmpty()) {
            Set<String> changed = unused.get(id);
            if (changed == null) {
                throw expired();
            }
            // Rollouts that overtook each other would both succeed, and leave the nodes different.
            if (changed.contains(subject)) {
                throw ManagementError.exception(
                        ManagementError.INVALID_VALUE,
                        "another command has changed " + subject + " since the rollout began");
            }
            unused.remove(id);
        }
        unused.values().forEach(changed -> changed.add(subject));
        states.values().removeIf(other -> subjectOf(other).equals(subject));
        if (!id.isEmpty()) {
            add(states, id, state);
        }
        save();
    }

    private static String subjectOf(State state) {
        return state instanceof Jars jars ? "bundle " + jars.snapshot().name() : "the features";
    }

    /**
     * Returns the state to restore. If there is none, a change that arrives late will be refused.
     *
     * @param type the kind of change that the caller is permitted to undo
     */
    synchronized <T extends State> Optional<T> toRestore(String id, Class<T> type) {
        if (unused.remove(id) != null) {
            return Optional.empty();
        }
        State state = states.get(id);
        if (state == null || !type.isInstance(state)) {
            throw expired();
        }
        return Optional.of(type.cast(state));
    }

    /** Returns the jars whose copies must be kept. */
    synchronized List<BundleJar> jars() {
        var jars = new ArrayList<BundleJar>();
        for (State state : states.values()) {
            if (state instanceof Jars saved) {
                jars.addAll(saved.snapshot().usable());
                jars.addAll(saved.snapshot().rejected());
                Optional.ofNullable(saved.snapshot().previous()).ifPresent(jars::add);
            }
        }
        return jars;
    }

    /** A failure does not stop the change, which may be the one that frees a full disk. */
    private void save() {
        var json = new LinkedHashMap<String, Object>();
        states.forEach((id, state) -> json.put(id, toJson(state)));
        try {
            PrivateFiles.writeAtomically(file, Json.write(json));
        } catch (IOException e) {
            LOG.warn("Failed to write {}; the change cannot be undone after a restart", file, e);
        }
    }

    private static Object toJson(State state) {
        return switch (state) {
            case Features(String text) -> Map.of("features", text);
            case Jars(Snapshot jars, String running) ->
                    Map.of(
                            "name",
                            jars.name(),
                            "running",
                            running,
                            "usable",
                            toJson(jars.usable()),
                            "rejected",
                            toJson(jars.rejected()),
                            "previous",
                            toJson(Stream.ofNullable(jars.previous()).toList()));
        };
    }

    private static Object toJson(List<BundleJar> jars) {
        return jars.stream()
                .map(
                        jar ->
                                Map.of(
                                        "path",
                                        jar.path().toString(),
                                        "sha256",
                                        jar.checksum(),
                                        "file",
                                        jar.file(),
                                        "modified",
                                        jar.modified()))
                .toList();
    }

    private static State read(ConfigReader json) throws InvalidBundleException {
        if (!json.has("name")) {
            return new Features(String.valueOf(json.value("features")));
        }
        BundleJar previous = readJars(json.get("previous")).stream().findFirst().orElse(null);
        var snapshot =
                new Snapshot(
                        json.getString("name"),
                        readJars(json.get("usable")),
                        readJars(json.get("rejected")),
                        previous);
        return new Jars(snapshot, json.getString("running", ""));
    }

    private static List<BundleJar> readJars(ConfigReader list) throws InvalidBundleException {
        var jars = new ArrayList<BundleJar>();
        for (ConfigReader json : list.items("a list of jars")) {
            Path path = Path.of(json.getString("path"));
            BundleJar jar =
                    BundleJar.read(path, json.getString("file", ""), json.get("modified").asLong());
            if (!jar.checksum().equals(json.getString("sha256"))) {
                throw json.error(path + " does not match its checksum");
            }
            jars.add(jar);
        }
        return jars;
    }

    private static WampException expired() {
        return ManagementError.exception(
                ManagementError.NOT_FOUND,
                "the checkpoint has expired, because the node has restarted or was changed again");
    }
}
