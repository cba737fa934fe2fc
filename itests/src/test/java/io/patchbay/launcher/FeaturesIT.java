package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.patchbay.deployer.feature.FeatureCatalog;
import io.patchbay.deployer.feature.FeatureSelection;
import io.patchbay.deployer.framework.BundleResolver;
import io.patchbay.deployer.repository.BundleJar;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.wiring.FrameworkWiring;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Checks the shipped features against their bundles and against {@code features.properties}. */
class FeaturesIT {
    private static final Path HOME = Path.of(System.getProperty("patchbay.distribution"));
    private static final FeatureCatalog CATALOG = new FeatureCatalog(HOME);

    @TempDir private static Path base;

    /** Shared, because installing and resolving the platform is most of the work. */
    private static EmbeddedFramework framework;

    private static BundleResolver resolver;

    @BeforeAll
    static void installPlatform() throws Exception {
        var layout = DirectoryLayout.of(HOME, base);
        var settings = LauncherSettings.read(layout.settings(), System::getenv);
        framework = EmbeddedFramework.install(layout, settings);
        resolver = new BundleResolver(framework.context());
    }

    @AfterAll
    static void stop() throws InterruptedException {
        framework.stop();
    }

    static Set<String> features() {
        return CATALOG.selectable();
    }

    @ParameterizedTest
    @MethodSource("features")
    void resolvesWithoutOtherFeatures(String feature) throws Exception {
        Path etc = Files.createDirectories(base.resolve("etc"));
        Files.writeString(
                etc.resolve("features.properties"), "defaults = false\n" + feature + " = true\n");
        var installed = new ArrayList<Bundle>();
        try {
            for (var entry : CATALOG.bundles(new FeatureSelection(CATALOG, base).read())) {
                installed.add(resolver.install(BundleJar.shipped(entry.jar())));
            }

            assertThat(installed).isNotEmpty().allSatisfy(FeaturesIT::assertResolves);
        } finally {
            uninstall(installed);
        }
    }

    private static void assertResolves(Bundle bundle) {
        assertThatCode(() -> resolver.resolve(bundle)).doesNotThrowAnyException();
    }

    /** Also refreshes the bundles, because their exports remain available until then. */
    private static void uninstall(List<Bundle> bundles) throws Exception {
        for (Bundle bundle : bundles) {
            bundle.uninstall();
        }
        var wiring = framework.context().getBundle(0).adapt(FrameworkWiring.class);
        var refreshed = new CompletableFuture<FrameworkEvent>();
        wiring.refreshBundles(bundles, refreshed::complete);
        refreshed.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        assertThat(wiring.getRemovalPendingBundles()).isEmpty();
    }

    @Test
    void selectionFileListsEveryFeatureWithItsDefault() throws Exception {
        assertThat(Files.readAllLines(HOME.resolve("sdk/etc/features.properties")))
                .containsAll(
                        features().stream()
                                .filter(name -> !name.equals("core"))
                                .map(name -> "#" + name + " = " + CATALOG.get(name).isDefault())
                                .toList());
    }
}
