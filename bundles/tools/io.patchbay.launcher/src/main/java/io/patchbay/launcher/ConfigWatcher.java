package io.patchbay.launcher;

import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reports the errors that would fail the next start, but that no component notices. The deployer
 * adds them to the problems of the node. Not thread-safe.
 */
final class ConfigWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigWatcher.class);

    private final BundleContext system;
    private final Supplier<?> fileVersions;
    private final Supplier<Map<String, String>> errorsByFile;
    private Object checkedVersions = new Object();
    private Map<String, String> logged = Map.of();

    /**
     * @param fileVersions returns a value that changes when a file changes
     */
    ConfigWatcher(
            BundleContext system,
            Supplier<?> fileVersions,
            Supplier<Map<String, String>> errorsByFile) {
        this.system = system;
        this.fileVersions = fileVersions;
        this.errorsByFile = errorsByFile;
    }

    @SuppressWarnings("unchecked") // the deployer registers a Consumer<Map<String, String>>
    void refresh() {
        Object versions = fileVersions.get();
        // An error may end without a change of the content, for example with new permissions.
        boolean isKnownValid = logged.isEmpty() && versions.equals(checkedVersions);
        Map<String, String> errors = isKnownValid ? Map.of() : errorsByFile.get();
        checkedVersions = versions;
        for (String error : new LinkedHashSet<>(errors.values())) {
            if (!logged.containsValue(error)) {
                LOG.error(
                        "{}; the file is not applied, and the next start will fail unless this is corrected",
                        error);
            }
        }
        logged = errors;
        try {
            Services.get(system, Consumer.class, "(patchbay.problems=files)")
                    .ifPresent(deployer -> deployer.accept(errors));
        } catch (IllegalStateException e) {
            LOG.debug("Cannot report invalid files, because the framework has stopped", e);
        }
    }
}
