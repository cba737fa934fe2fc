package io.patchbay.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Checks that all installed bundles resolve, without starting them or leaving files behind. */
final class InstallationCheck {
    private final DirectoryLayout layout;

    InstallationCheck(DirectoryLayout layout) {
        this.layout = layout;
    }

    /** Returns whether every bundle resolves, and logs those that do not. */
    boolean passes() throws IOException, InterruptedException {
        Path tempDirectory = Files.createTempDirectory("patchbay-check");
        try {
            return passes(tempDirectory);
        } finally {
            delete(tempDirectory);
        }
    }

    private boolean passes(Path tempDirectory) throws IOException, InterruptedException {
        var settings = LauncherSettings.read(layout.settings(), System::getenv);
        EmbeddedFramework kernel =
                EmbeddedFramework.install(layout.withData(tempDirectory), settings);
        try {
            int unresolved = kernel.check(plugins());
            System.out.printf("%d bundles, %d cannot run%n", kernel.bundleCount(), unresolved);
            return unresolved == 0;
        } finally {
            kernel.stop();
        }
    }

    private List<Path> plugins() throws IOException {
        if (!Files.isDirectory(layout.deploy())) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(layout.deploy())) {
            return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
