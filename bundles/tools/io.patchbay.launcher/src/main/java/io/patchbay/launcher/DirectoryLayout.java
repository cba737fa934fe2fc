package io.patchbay.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The directories of an installation. {@code home} is the unpacked distribution and may be
 * read-only, {@code base} belongs to this instance, and {@code data} holds its runtime state. Home
 * and base are the same by default.
 */
record DirectoryLayout(Path home, Path base, Path data) {
    private static final String BASE_HINT =
            "; set PATCHBAY_BASE to a writable directory with a copy of etc/";

    static DirectoryLayout ofSystemProperties() {
        Path home = Path.of(System.getProperty("patchbay.home", "."));
        Path base = Path.of(System.getProperty("patchbay.base", home.toString()));
        return of(home.toAbsolutePath().normalize(), base.toAbsolutePath().normalize());
    }

    static DirectoryLayout of(Path home, Path base) {
        return new DirectoryLayout(home, base, base.resolve("data"));
    }

    DirectoryLayout withData(Path newData) {
        return new DirectoryLayout(home, base, newData);
    }

    Path etc() {
        return base.resolve("etc");
    }

    Path deploy() {
        return base.resolve("deploy");
    }

    Path settings() {
        return etc().resolve("patchbay.properties");
    }

    /** Creates the directories that the router writes to or watches. */
    void createDirectories() {
        create(etc());
        createWritable(data());
        create(deploy());
    }

    static void createWritable(Path directory) {
        create(directory);
        if (!Files.isWritable(directory)) {
            throw new StartupException(
                    "%s: not writable for user %s%s"
                            .formatted(directory, System.getProperty("user.name"), BASE_HINT));
        }
    }

    private static void create(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new StartupException(
                    "%s: cannot be created: %s%s".formatted(directory, e, BASE_HINT), e);
        }
    }
}
