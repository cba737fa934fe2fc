package io.patchbay.launcher;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.deployer.feature.FeatureCatalog;
import io.patchbay.deployer.feature.FeatureSelection;
import io.patchbay.deployer.repository.BundleRepository;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The launcher's view of the configuration of an instance, for the command line. Starts nothing and
 * writes no files.
 */
public final class InstanceConfiguration {
    /** The settings records of the launcher's own files, by file name. */
    public static final Map<String, Class<? extends Record>> FILES =
            Map.of(
                    "patchbay.properties",
                    LauncherSettings.class,
                    "logging.properties",
                    LogSettings.class);

    private final DirectoryLayout layout;
    private final Map<String, String> environment;

    public InstanceConfiguration(Path home, Path base, Map<String, String> environment) {
        this.layout = DirectoryLayout.of(home, base);
        this.environment = environment;
    }

    /**
     * Returns the errors in the names of the configuration files and in the launcher's own files.
     */
    public List<String> errors() {
        var errors = new LinkedHashMap<String, String>();
        check("features", () -> errors.putAll(errors(ConfigFiles.of(layout))), errors);
        check(
                FeatureSelection.FILE_NAME,
                () -> enabledFeatures(new FeatureCatalog(layout.home())),
                errors);
        return List.copyOf(errors.values());
    }

    /** Returns the errors that only the launcher finds, by file name. */
    Map<String, String> errors(ConfigFiles files) {
        var errors = new LinkedHashMap<>(files.errors());
        check(
                "patchbay.properties",
                () -> LauncherSettings.read(layout.settings(), environment::get),
                errors);
        check("logging.properties", () -> LogSettings.read(layout.base()), errors);
        return errors;
    }

    private static void check(String file, Runnable reader, Map<String, String> errors) {
        try {
            reader.run();
        } catch (ConfigException e) {
            errors.put(file, e.getMessage());
        }
    }

    /**
     * Returns the defaults of the launcher's files by file name. A feature's value includes the
     * effect of its dependents.
     */
    public Map<String, Map<String, ?>> defaults() {
        var catalog = new FeatureCatalog(layout.home());
        Set<String> enabled = enabledFeatures(catalog);
        var features = new TreeMap<String, Boolean>();
        catalog.selectable().forEach(name -> features.put(name, enabled.contains(name)));
        var defaults = new TreeMap<String, Map<String, ?>>();
        defaults.put(FeatureSelection.FILE_NAME, features);
        FILES.forEach((name, type) -> defaults.put(name, SettingsBinder.defaults(type)));
        return defaults;
    }

    /**
     * Returns the jars in {@code deploy/}, followed by those of the platform and the enabled
     * features.
     */
    public List<Path> bundles() throws IOException {
        var catalog = new FeatureCatalog(layout.home());
        var jars = new ArrayList<>(BundleRepository.list(layout.deploy()));
        var features = new ArrayList<>(enabledFeatures(catalog));
        features.addAll(catalog.withDependencies(List.of(FeatureCatalog.PLATFORM)));
        catalog.bundles(features).forEach(bundle -> jars.add(bundle.jar()));
        return jars;
    }

    /** Replaces the references to environment variables in a value, as the router does. */
    public String expand(String value) {
        return LauncherSettings.expand(value, environment::get);
    }

    private Set<String> enabledFeatures(FeatureCatalog catalog) {
        return new FeatureSelection(catalog, layout.base()).read();
    }
}
