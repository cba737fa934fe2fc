package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.deployer.feature.FeatureCatalog;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Checks the shipped features against their bundles and against {@code features.properties}. */
class FeaturesIT {
    private static final Path HOME = Path.of(System.getProperty("patchbay.distribution"));
    private static final FeatureCatalog CATALOG = new FeatureCatalog(HOME);

    @TempDir private Path base;

    static Set<String> features() {
        return CATALOG.selectable();
    }

    @ParameterizedTest
    @MethodSource("features")
    void resolvesWithoutOtherFeatures(String feature) throws Exception {
        Path etc = Files.createDirectories(base.resolve("etc"));
        Files.writeString(
                etc.resolve("features.properties"), "defaults = false\n" + feature + " = true\n");

        assertThat(new InstallationCheck(DirectoryLayout.of(HOME, base)).passes()).isTrue();
    }

    @Test
    void selectionFileListsEveryFeatureWithItsDefault() throws Exception {
        assertThat(Files.readAllLines(HOME.resolve("etc/features.properties")))
                .containsAll(
                        features().stream()
                                .filter(name -> !name.equals("core"))
                                .map(name -> "#" + name + " = " + CATALOG.get(name).isDefault())
                                .toList());
    }
}
