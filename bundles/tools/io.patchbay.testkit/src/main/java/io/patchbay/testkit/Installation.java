package io.patchbay.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** An unpacked or installed Patchbay distribution. */
record Installation(Path home) {
    private static final String SCRIPT = "bin/patchbay";

    /** A copy of {@code etc/} as it was shipped. The original may belong to a router in use. */
    private static final String DEFAULTS = "sdk/etc";

    /** Returns the installation that the system property names, or else the environment. */
    static Installation find(Map<?, ?> properties, Map<String, String> environment) {
        if (properties.get("patchbay.home") instanceof String home && !home.isBlank()) {
            return at(Path.of(home), "patchbay.home");
        }
        String home = environment.getOrDefault("PATCHBAY_HOME", "");
        if (home.isBlank()) {
            throw new IllegalStateException(
                    "Cannot find Patchbay: set the system property patchbay.home or the environment"
                            + " variable PATCHBAY_HOME to the directory that contains "
                            + SCRIPT);
        }
        return at(Path.of(home), "PATCHBAY_HOME");
    }

    /**
     * Returns the installation in a directory.
     *
     * @param setting where the directory was configured, for the error message
     */
    static Installation at(Path home, String setting) {
        Path absolute = home.toAbsolutePath();
        for (String required : new String[] {SCRIPT, DEFAULTS}) {
            if (!Files.exists(absolute.resolve(required))) {
                throw new IllegalStateException(
                        "%s = %s: expected a Patchbay installation, but %s is missing"
                                .formatted(setting, absolute, required));
            }
        }
        return new Installation(absolute);
    }

    Path script() {
        return home.resolve(SCRIPT);
    }

    /** Creates the default {@code etc/} and an empty {@code deploy/} in a base directory. */
    void initialize(Path base) throws IOException {
        Files.createDirectories(base.resolve("deploy"));
        Path etc = Files.createDirectories(base.resolve("etc"));
        try (Stream<Path> files = Files.list(home.resolve(DEFAULTS))) {
            for (Path file : files.toList()) {
                // Files.copy would keep the permissions of a read-only installation.
                Files.write(etc.resolve(file.getFileName()), Files.readAllBytes(file));
            }
        }
    }
}
