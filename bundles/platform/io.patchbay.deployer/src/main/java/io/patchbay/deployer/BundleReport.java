package io.patchbay.deployer;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.deployer.BundleStatus.State;
import io.patchbay.deployer.framework.ComponentInspector;
import io.patchbay.deployer.framework.ComponentInspector.Component;
import io.patchbay.deployer.repository.BundleJar;

import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Collects the {@link BundleStatus} of all bundles and jars. Not thread-safe. */
final class BundleReport {
    /** The service property that names a provider, by extension point. */
    private static final Map<String, String> NAME_PROPERTIES =
            Map.of("BridgeConnector", BridgeConnector.NAME, "AuthMethod", "wamp.auth.method");

    private final ComponentInspector inspector;
    private final List<BundleStatus> entries = new ArrayList<>();

    BundleReport(ComponentInspector inspector) {
        this.inspector = inspector;
    }

    void addPlatform(Bundle bundle) {
        addRunning(bundle, "platform", "");
    }

    void addRunning(InstalledBundle installed) {
        addRunning(installed.bundle(), installed.jar().source(), installed.jar().checksum());
    }

    private void addRunning(Bundle bundle, String source, String checksum) {
        List<Component> components = inspector.components(bundle);
        State state = State.ACTIVE;
        String reason = "";
        for (Component component : components) {
            State implied =
                    switch (component.state()) {
                        case ACTIVE, UNCONFIGURED -> State.ACTIVE;
                        case UNSATISFIED -> State.WAITING;
                        case MISCONFIGURED, FAILED -> State.FAILED;
                    };
            if (implied.compareTo(state) > 0) {
                state = implied;
                reason = component.toString();
            }
        }
        String name = bundle.getSymbolicName();
        String version = bundle.getVersion().toString();
        entries.add(
                new BundleStatus(
                        name,
                        version,
                        source,
                        checksum,
                        state,
                        reason,
                        services(bundle),
                        components));
    }

    /** Returns the router's service interfaces that a bundle provides, without their package. */
    private static List<String> services(Bundle bundle) {
        var services = new TreeSet<String>();
        ServiceReference<?>[] references;
        try {
            references = bundle.getRegisteredServices();
        } catch (IllegalStateException e) {
            return List.of(); // uninstalled in the meantime
        }
        for (int i = 0; references != null && i < references.length; i++) {
            for (String type : (String[]) references[i].getProperty(Constants.OBJECTCLASS)) {
                if (type.startsWith("io.patchbay.api.") || type.startsWith("io.patchbay.spi.")) {
                    String simpleName = type.substring(type.lastIndexOf('.') + 1);
                    Object name =
                            references[i].getProperty(NAME_PROPERTIES.getOrDefault(simpleName, ""));
                    services.add(name == null ? simpleName : simpleName + ":" + name);
                }
            }
        }
        return List.copyOf(services);
    }

    /**
     * Adds a jar that does not run.
     *
     * @param selected the jar of the same bundle that should run
     * @param isBlocked whether an earlier version prevents it from starting
     */
    void addInactive(
            BundleJar jar, Optional<String> rejection, BundleJar selected, boolean isBlocked) {
        State state = State.DEPLOYING;
        String reason = isBlocked ? "the previous version has not stopped; restart the router" : "";
        if (rejection.isPresent()) {
            state = State.REJECTED;
            reason = rejection.get();
        } else if (!selected.equals(jar)) {
            state = State.SUPERSEDED;
            reason = Deployer.supersededBy(selected);
        }
        add(jar.name(), jar.version().toString(), jar.source(), jar.checksum(), state, reason);
    }

    /** Adds the new version of an update that has not been accepted yet. */
    void addTrial(BundleJar jar) {
        String reason = "it is rolled back unless it works like the previous version";
        add(
                jar.name(),
                jar.version().toString(),
                jar.source(),
                jar.checksum(),
                State.TRIAL,
                reason);
    }

    /** Adds the version that was stopped for a trial. */
    void addStandby(BundleJar jar) {
        String reason = "it is started again if the update fails";
        add(
                jar.name(),
                jar.version().toString(),
                jar.source(),
                jar.checksum(),
                State.STANDBY,
                reason);
    }

    void addInvalidFile(String file, String reason) {
        add(file, "", "deploy/" + file, "", State.REJECTED, reason);
    }

    void addAbandoned(Bundle bundle) {
        String reason =
                "its activation or deactivation has not returned, so its services may still be in use";
        add(
                bundle.getSymbolicName(),
                bundle.getVersion().toString(),
                "",
                "",
                State.BLOCKED,
                reason);
    }

    private void add(
            String name,
            String version,
            String source,
            String checksum,
            State state,
            String reason) {
        entries.add(
                new BundleStatus(
                        name, version, source, checksum, state, reason, List.of(), List.of()));
    }

    /** Returns the entries by name, with the running version first. */
    List<BundleStatus> sorted() {
        entries.sort(Comparator.comparing(BundleStatus::name).thenComparing(BundleStatus::state));
        return entries;
    }
}
