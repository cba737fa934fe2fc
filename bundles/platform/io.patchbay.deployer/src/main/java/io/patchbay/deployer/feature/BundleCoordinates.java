package io.patchbay.deployer.feature;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The Maven coordinates of a bundle.
 *
 * @param classifier the classifier, or an empty string
 */
record BundleCoordinates(String group, String artifact, String classifier, String version) {
    static final String SYNTAX = "group:artifact:version or group:artifact:jar:classifier:version";

    private static final Pattern ID =
            Pattern.compile("([\\w.-]+):([\\w.-]+)(?::jar(?::([\\w.-]+))?)?:([\\w.-]+)");

    /** Parses an ID. Returns empty if it is malformed or its type is not {@code jar}. */
    static Optional<BundleCoordinates> parse(String text) {
        Matcher id = ID.matcher(text);
        if (!id.matches()) {
            return Optional.empty();
        }
        String classifier = id.group(3) == null ? "" : id.group(3);
        return Optional.of(
                new BundleCoordinates(id.group(1), id.group(2), classifier, id.group(4)));
    }

    /**
     * Returns the jar in {@code connectors/} if it exists, otherwise its path in the Maven
     * repository {@code system/}.
     */
    Path locate(Path home) {
        Path connector = home.resolve("connectors").resolve(artifact + ".jar");
        String name = artifact + "-" + version + (classifier.isEmpty() ? "" : "-" + classifier);
        Path path = Path.of("system", group.replace('.', '/'), artifact, version, name + ".jar");
        return Files.exists(connector) ? connector : home.resolve(path);
    }
}
