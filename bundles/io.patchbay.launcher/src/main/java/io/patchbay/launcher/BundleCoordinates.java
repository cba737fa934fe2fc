package io.patchbay.launcher;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Maven coordinates in OSGi feature notation: {@code group:artifact[:type[:classifier]]:version}.
 */
record BundleCoordinates(
        String group, String artifact, Optional<String> classifier, String version) {

    /** Parses an ID. Returns empty if it is malformed or its type is not {@code jar}. */
    static Optional<BundleCoordinates> parse(String text) {
        String[] parts = text.split(":", -1);
        for (String part : parts) {
            if (!part.matches("[A-Za-z0-9_.-]+")) {
                return Optional.empty();
            }
        }
        return switch (parts.length) {
            case 3 ->
                    Optional.of(
                            new BundleCoordinates(parts[0], parts[1], Optional.empty(), parts[2]));
            case 4 -> jar(parts, Optional.empty());
            case 5 -> jar(parts, Optional.of(parts[3]));
            default -> Optional.empty();
        };
    }

    private static Optional<BundleCoordinates> jar(String[] parts, Optional<String> classifier) {
        return parts[2].equals("jar")
                ? Optional.of(
                        new BundleCoordinates(
                                parts[0], parts[1], classifier, parts[parts.length - 1]))
                : Optional.empty();
    }

    /** Returns the path of the jar in a Maven repository layout. */
    Path pathIn(Path repository) {
        String name = artifact + "-" + version + classifier.map(c -> "-" + c).orElse("") + ".jar";
        return repository
                .resolve(group.replace('.', '/'))
                .resolve(artifact)
                .resolve(version)
                .resolve(name);
    }

    /** Returns the ID without its version. Only one version of each may be installed. */
    String withoutVersion() {
        return group + ":" + artifact + classifier.map(c -> ":jar:" + c).orElse("");
    }

    @Override
    public String toString() {
        return withoutVersion() + ":" + version;
    }
}
