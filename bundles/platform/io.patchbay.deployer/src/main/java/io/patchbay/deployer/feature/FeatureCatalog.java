package io.patchbay.deployer.feature;

import io.patchbay.api.config.ConfigException;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The features of an installation and their dependencies. Immutable. */
public final class FeatureCatalog {
    /** The feature that the launcher installs. It and its dependencies cannot change at runtime. */
    public static final String PLATFORM = "platform";

    private final Map<String, Feature> features = new TreeMap<>();
    private final Map<String, Integer> startLevels = new TreeMap<>();
    private final Map<String, Path> jars = new TreeMap<>();

    /**
     * Reads {@code features/*.json}.
     *
     * @throws ConfigException if a file is invalid or requires an unknown feature
     */
    public FeatureCatalog(Path home) {
        Path directory = home.resolve("features");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "[!.]*.json")) {
            for (Path file : files) {
                Feature feature = Feature.read(file, home);
                features.put(feature.name(), feature);
                for (Feature.Entry bundle : feature.bundles()) {
                    startLevels.merge(bundle.artifact(), bundle.startLevel(), Math::min);
                    jars.put(bundle.artifact(), bundle.jar());
                }
            }
        } catch (IOException e) {
            throw new ConfigException(directory + ": cannot be read: " + e);
        }
        for (Feature feature : features.values()) {
            for (String required : feature.requires()) {
                if (!features.containsKey(required)) {
                    String file = directory.resolve(feature.name() + ".json").toString();
                    throw new ConfigException(file, "requires", required, "the name of a feature");
                }
            }
        }
    }

    /** Returns the names of the features that an operator can select, in alphabetical order. */
    public Set<String> selectable() {
        var names = new TreeSet<>(features.keySet());
        names.removeAll(withDependencies(List.of(PLATFORM)));
        return Collections.unmodifiableSet(names);
    }

    /**
     * Returns a feature.
     *
     * @throws ConfigException if it does not exist
     */
    public Feature get(String name) {
        Feature feature = features.get(name);
        if (feature == null) {
            throw new ConfigException("features/" + name + ".json: no such feature file");
        }
        return feature;
    }

    /** Returns the given features and their transitive dependencies. */
    public Set<String> withDependencies(Collection<String> names) {
        var closure = new TreeSet<String>();
        names.forEach(name -> collect(name, closure));
        return closure;
    }

    private void collect(String name, Set<String> closure) {
        if (closure.add(name)) {
            get(name).requires().forEach(required -> collect(required, closure));
        }
    }

    /** Returns the start level that any feature, installed or not, gives to an artifact. */
    public OptionalInt startLevel(String artifact) {
        Integer level = startLevels.get(artifact);
        return level == null ? OptionalInt.empty() : OptionalInt.of(level);
    }

    /** Returns the jar of an artifact of any feature, installed or not. */
    public Optional<Path> jar(String artifact) {
        return Optional.ofNullable(jars.get(artifact));
    }

    /** Returns the bundles of the given features, without those of dependencies, in start order. */
    public List<Feature.Entry> bundles(Collection<String> names) {
        return names.stream()
                .flatMap(name -> get(name).bundles().stream())
                .distinct()
                .sorted(Comparator.comparingInt(Feature.Entry::startLevel))
                .toList();
    }
}
