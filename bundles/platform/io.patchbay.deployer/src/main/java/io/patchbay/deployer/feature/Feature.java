package io.patchbay.deployer.feature;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * A named group of bundles that are installed together, defined by {@code features/<name>.json}.
 *
 * @param isDefault whether the feature is installed unless the operator disables it
 * @param requires the names of the features that this feature depends on
 */
public record Feature(
        String name,
        String description,
        boolean isDefault,
        List<String> requires,
        List<Entry> bundles) {

    public static final int MAX_START_LEVEL = 99;

    /**
     * A bundle of a feature.
     *
     * @param artifact its Maven artifact ID, which for Patchbay's bundles is the symbolic name
     * @param jar the location of its jar, which need not exist
     * @param startLevel its position in the start order; lower levels start first
     */
    public record Entry(String artifact, Path jar, int startLevel) {}

    /**
     * Parses a feature file.
     *
     * @param home the installation directory
     * @throws ConfigException if the file is unreadable or invalid
     */
    static Feature read(Path file, Path home) {
        ConfigReader feature;
        try {
            feature = ConfigReader.of(file.toString(), Json.read(Files.readAllBytes(file)));
        } catch (IOException | InvalidJsonException e) {
            throw new ConfigException(file + ": cannot be read: " + e.getMessage());
        }
        feature.rejectUnknownKeys(Set.of("description", "default", "requires", "bundles"));
        List<ConfigReader> bundles = feature.get("bundles").items("a list of bundles");
        return new Feature(
                String.valueOf(file.getFileName()).replaceFirst("\\.json$", ""),
                feature.getString("description"),
                feature.getBoolean("default", false),
                feature.getStringList("requires"),
                bundles.stream().map(bundle -> entry(bundle, home)).toList());
    }

    private static Entry entry(ConfigReader bundle, Path home) {
        bundle.rejectUnknownKeys(Set.of("id", "start-level"));
        BundleCoordinates id =
                BundleCoordinates.parse(bundle.getString("id"))
                        .orElseThrow(() -> bundle.invalid("id", BundleCoordinates.SYNTAX));
        return new Entry(
                id.artifact(), id.locate(home), bundle.getInt("start-level", 1, MAX_START_LEVEL));
    }
}
