package io.patchbay.launcher;

import io.patchbay.deployer.feature.FeatureCatalog;
import io.patchbay.deployer.feature.FeatureSelection;
import io.patchbay.deployer.framework.BundleResolver;
import io.patchbay.deployer.repository.BundleJar;
import io.patchbay.deployer.repository.BundleRepository;
import io.patchbay.deployer.repository.InvalidBundleException;

import org.osgi.framework.Bundle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks that the enabled features and the jars in {@code deploy/} resolve, without starting them
 * or leaving files behind.
 */
final class InstallationCheck {
    private final DirectoryLayout layout;

    InstallationCheck(DirectoryLayout layout) {
        this.layout = layout;
    }

    /** Returns whether every bundle resolves, and prints those that do not. */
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
        ConfigFiles.of(layout).validate();
        EmbeddedFramework kernel =
                EmbeddedFramework.install(layout.withData(tempDirectory), settings);
        try {
            int rejected = countRejected(new BundleResolver(kernel.context()));
            System.out.printf("%d bundles, %d cannot run%n", kernel.bundleCount(), rejected);
            return rejected == 0;
        } finally {
            kernel.stop();
        }
    }

    private int countRejected(BundleResolver resolver) throws IOException {
        var catalog = new FeatureCatalog(layout.home());
        var jars = new ArrayList<Path>();
        catalog.bundles(new FeatureSelection(catalog, layout.base()).read())
                .forEach(bundle -> jars.add(bundle.jar()));
        jars.addAll(BundleRepository.list(layout.deploy()));
        var installed = new LinkedHashMap<Path, Bundle>();
        var errors = new TreeMap<Path, String>();
        for (Path jar : jars) {
            try {
                BundleJar.verify(jar);
                installed.put(jar, resolver.install(BundleJar.shipped(jar)));
            } catch (InvalidBundleException e) {
                errors.put(jar, e.getMessage());
            }
        }
        for (var bundle : installed.entrySet()) {
            try {
                resolver.resolve(bundle.getValue());
            } catch (InvalidBundleException e) {
                errors.put(bundle.getKey(), e.getMessage());
            }
        }
        errors.forEach((jar, reason) -> System.out.println(jar + " cannot run: " + reason));
        return errors.size();
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
