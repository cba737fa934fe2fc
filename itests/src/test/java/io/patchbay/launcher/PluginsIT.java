package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs the resolution check of {@code patchbay check} in-process for each shipped plug-in. */
class PluginsIT {
    private static final Path HOME = Path.of(System.getProperty("patchbay.distribution"));

    @TempDir private Path base;

    static Stream<Path> plugins() throws IOException {
        try (Stream<Path> deployed = Files.list(HOME.resolve("deploy"));
                Stream<Path> connectors = Files.list(HOME.resolve("connectors"))) {
            return Stream.concat(deployed, connectors).toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("plugins")
    void resolvesWithoutOtherPlugins(Path plugin) throws Exception {
        DirectoryLayout layout = DirectoryLayout.of(HOME, base);
        EmbeddedFramework kernel =
                EmbeddedFramework.install(
                        layout, LauncherSettings.read(layout.settings(), System::getenv));
        try {
            assertThat(kernel.check(List.of(plugin))).isZero();
        } finally {
            kernel.stop();
        }
    }
}
