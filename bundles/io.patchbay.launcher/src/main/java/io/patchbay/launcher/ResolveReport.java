package io.patchbay.launcher;

import static java.util.stream.Collectors.joining;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.FrameworkWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Logs unresolved bundles with their missing requirements, once per distinct reason, and logs when
 * they resolve. Refreshed shortly after bundles are installed, updated or removed.
 */
final class ResolveReport {
    private static final Logger LOG = LoggerFactory.getLogger(ResolveReport.class);

    private final BundleContext system;
    private final FrameworkWiring wiring;
    private final Map<Bundle, String> reported = new HashMap<>();

    ResolveReport(BundleContext system) {
        this.system = system;
        this.wiring = system.getBundle().adapt(FrameworkWiring.class);
    }

    /**
     * Tries to resolve all bundles, logs changes, and returns the number that remain unresolved.
     */
    synchronized int refresh() {
        wiring.resolveBundles(null);
        reported.keySet().removeIf(bundle -> bundle.getState() == Bundle.UNINSTALLED);
        for (Bundle bundle : system.getBundles()) {
            if (bundle.getState() == Bundle.INSTALLED) {
                reportUnresolved(bundle);
            } else if (reported.remove(bundle) != null) {
                LOG.info("{} is now resolved", nameOf(bundle));
            }
        }
        return reported.size();
    }

    private void reportUnresolved(Bundle bundle) {
        String reason = reasonOf(bundle);
        if (!reason.equals(reported.put(bundle, reason))) {
            LOG.error("{} cannot run: {}", nameOf(bundle), reason);
        }
    }

    private String reasonOf(Bundle bundle) {
        Set<UnresolvedRequirement> missing = UnresolvedRequirement.of(bundle, wiring);
        return missing.isEmpty()
                ? "its requirements conflict with those of other bundles; see"
                        + " the framework log"
                : "it needs "
                        + missing.stream()
                                .map(UnresolvedRequirement::toString)
                                .collect(joining(", and "));
    }

    private static String nameOf(Bundle bundle) {
        String name = bundle.getSymbolicName();
        String file = bundle.getLocation().replaceFirst("^.*/", "");
        return name == null
                ? file
                : "%s (bundle %s %s)"
                        .formatted(file, name, bundle.getHeaders().get(Constants.BUNDLE_VERSION));
    }
}
