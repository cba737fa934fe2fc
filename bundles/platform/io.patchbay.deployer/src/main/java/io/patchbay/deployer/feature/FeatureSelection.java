package io.patchbay.deployer.feature;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.disk.PrivateFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The file {@code etc/features.properties}, which enables or disables features with lines such as
 * {@code kafka = true}. Features that it does not mention keep their default, unless it sets {@code
 * defaults = false}. Not thread-safe.
 */
public final class FeatureSelection {
    public static final String FILE_NAME = "features.properties";

    /** The system property that the container image sets. It creates the file at every start. */
    static final String CONTAINER_PROPERTY = "patchbay.container";

    private static final String CORE = "core";
    private static final String DEFAULTS = "defaults";
    private static final Set<String> MANAGEMENT = Set.of("admin-api", "management");

    /** The features with which the users of a management interface log in. */
    private static final Map<String, List<String>> LOGIN_METHODS =
            Map.of("admin-api", List.of("auth-password"), "console", List.of("auth-ticket"));

    private final FeatureCatalog catalog;
    private final Path file;

    public FeatureSelection(FeatureCatalog catalog, Path base) {
        this.catalog = catalog;
        this.file = base.resolve("etc").resolve(FILE_NAME);
    }

    /**
     * Returns the features to install: the core, the enabled features with their dependencies, and
     * the default features that need no disabled feature.
     *
     * @throws ConfigException if the file is invalid or contradictory, or a jar is missing
     */
    public Set<String> read() {
        return select(ComponentConfig.load(file));
    }

    private Set<String> select(Map<String, String> values) {
        values.replaceAll((key, value) -> value.strip());
        ConfigReader settings = ConfigReader.of(file.toString(), values);
        var keys = new TreeSet<>(catalog.selectable());
        keys.add(DEFAULTS);
        settings.rejectUnknownKeys(keys);
        List<String> disabled =
                values.keySet().stream().filter(key -> !settings.getBoolean(key)).toList();
        var selected = new TreeSet<String>();
        for (String name : catalog.selectable()) {
            Set<String> required = catalog.withDependencies(List.of(name));
            var conflict = required.stream().filter(disabled::contains).findFirst();
            boolean isEnabled =
                    name.equals(CORE) || (values.containsKey(name) && !disabled.contains(name));
            boolean isDefault = catalog.get(name).isDefault() && !disabled.contains(DEFAULTS);
            if (isEnabled && conflict.isPresent()) {
                String dependent = name.equals(CORE) ? "the router" : "the enabled feature " + name;
                throw new ConfigException(
                        "%s: feature %s cannot be disabled because %s requires it"
                                .formatted(file, conflict.get(), dependent));
            } else if (isEnabled || (isDefault && conflict.isEmpty())) {
                selected.addAll(required);
            }
        }
        selected.retainAll(catalog.selectable());
        selected.forEach(this::checkJars);
        return selected;
    }

    private void checkJars(String feature) {
        for (Feature.Entry bundle : catalog.get(feature).bundles()) {
            if (!Files.isReadable(bundle.jar())) {
                throw new ConfigException(
                        "feature %s cannot be installed: %s is missing or unreadable"
                                .formatted(feature, bundle.jar()));
            }
        }
    }

    /**
     * Returns whether disabling a feature would uninstall an interface that could restore it, or a
     * method with which administrators log in.
     *
     * @param authmethod the authentication method of the administrator that requests the change
     */
    public boolean isNeededForManagement(String feature, String authmethod) {
        Set<String> installed = read();
        var needed = new HashSet<>(MANAGEMENT);
        needed.add("auth-" + authmethod.replaceFirst("^wamp-", ""));
        installed.forEach(name -> needed.addAll(LOGIN_METHODS.getOrDefault(name, List.of())));
        needed.retainAll(installed);
        return catalog.withDependencies(needed).contains(feature);
    }

    /**
     * Enables a feature and its disabled dependencies, or disables a feature. Other lines of the
     * file are preserved.
     *
     * @param beforeWrite receives the result, and may throw to refuse the change
     * @return the features that the change installs or uninstalls
     * @throws ConfigException if the result would be invalid or a restart would discard it; the
     *     file is then unchanged
     */
    public Set<String> set(String feature, boolean enabled, Consumer<Set<String>> beforeWrite)
            throws IOException {
        if (Boolean.getBoolean(CONTAINER_PROPERTY)) {
            throw new ConfigException(
                    "a restart of the container would discard this change; add '%s' to PATCHBAY_FEATURES, or to 'features' of the Helm chart"
                            .formatted(enabled ? feature : "-" + feature));
        }
        var values = new HashMap<>(ComponentConfig.load(file));
        var lines = new ArrayList<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
        for (String name : enabled ? catalog.withDependencies(List.of(feature)) : Set.of(feature)) {
            if (name.equals(feature) || values.containsKey(name)) {
                setLine(lines, name, values.containsKey(name), name + " = " + enabled);
                values.put(name, String.valueOf(enabled));
            }
        }
        Set<String> before = read();
        Set<String> after = select(values);

        var changed = new TreeSet<>(enabled ? after : before);
        changed.removeAll(enabled ? before : after);
        beforeWrite.accept(changed);
        setText(String.join("\n", lines) + "\n");
        return changed;
    }

    /** Returns the content of the file, or an empty string if it does not exist. */
    public String text() throws IOException {
        return Files.exists(file) ? Files.readString(file) : "";
    }

    public void setText(String text) throws IOException {
        PrivateFiles.writeAtomically(file, text.getBytes(UTF_8));
    }

    /**
     * Replaces the line that sets the key, or else the commented-out default, or appends a line.
     */
    private static void setLine(List<String> lines, String key, boolean isSet, String line) {
        var pattern = Pattern.compile((isSet ? "\\s*" : "#") + Pattern.quote(key) + "[\\s=:].*");
        for (int i = 0; i < lines.size(); i++) {
            if (pattern.matcher(lines.get(i)).matches()) {
                lines.set(i, line);
                return;
            }
        }
        lines.add(line);
    }
}
