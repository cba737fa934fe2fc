package io.patchbay.deployer;

import io.patchbay.deployer.framework.ComponentInspector.Component;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.osgi.framework.Version;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The state of a bundle or jar. Text that does not apply is empty.
 *
 * @param source {@code platform}, {@code feature} or {@code deploy/<file>}
 * @param reason why the bundle or one of its components is not active
 * @param provides the registered services
 */
record BundleStatus(
        String name,
        String version,
        String source,
        String checksum,
        State state,
        String reason,
        List<String> provides,
        List<Component> components) {

    enum State {
        /** Running, and no component has failed or is waiting. */
        ACTIVE,
        /** Running, but a component is waiting for a service. */
        WAITING,
        /** Running, but a component has failed or rejected its configuration. */
        FAILED,
        /** Started as an update, which may still be rolled back. */
        TRIAL,
        /** Stopped for an update, and started again if that fails. */
        STANDBY,
        /** About to be started. */
        DEPLOYING,
        /** Not running, because another jar of the bundle takes precedence. */
        SUPERSEDED,
        /** Not running, because it is invalid, does not resolve or failed to start. */
        REJECTED,
        /** Abandoned, because its activation or deactivation has not returned. */
        BLOCKED
    }

    /**
     * Returns whether this is the version that the node has accepted. A trial does not change it.
     */
    boolean isCurrent() {
        return state == State.ACTIVE
                || state == State.WAITING
                || state == State.FAILED
                || state == State.STANDBY;
    }

    /** Returns whether this jar was rejected, and the other is a higher version that works. */
    private boolean isCorrectedBy(BundleStatus other) {
        return state == State.REJECTED
                && (other.state == State.ACTIVE || other.state == State.STANDBY)
                && name.equals(other.name)
                && Version.parseVersion(other.version).compareTo(Version.parseVersion(version)) > 0;
    }

    /** Returns the state and its reason as a message for operators. */
    String describe() {
        return "bundle %s is %s%s"
                .formatted(
                        (name + " " + version).strip(),
                        label(state),
                        reason.isEmpty() ? "" : ": " + reason);
    }

    /** Replaces the reported problems with those of the given bundles. */
    static void report(List<BundleStatus> bundles, ProblemReporter problems) {
        problems.replaceAll(
                ProblemKind.BUNDLE_FAILED, reasons(bundles, Set.of(State.FAILED, State.REJECTED)));
        problems.replaceAll(ProblemKind.RESTART_REQUIRED, reasons(bundles, Set.of(State.BLOCKED)));
    }

    private static Map<String, String> reasons(List<BundleStatus> bundles, Set<State> states) {
        var reasons = new LinkedHashMap<String, String>();
        for (BundleStatus bundle : bundles) {
            if (states.contains(bundle.state)
                    && bundles.stream().noneMatch(bundle::isCorrectedBy)) {
                String version = bundle.version.isEmpty() ? "" : "version " + bundle.version + ": ";
                reasons.merge(bundle.name, version + bundle.reason, (a, b) -> a + "; " + b);
            }
        }
        return reasons;
    }

    static String label(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    Map<String, Object> toJson() {
        var json = new LinkedHashMap<String, Object>();
        json.put("name", name);
        json.put("version", version);
        json.put("state", label(state));
        json.put("reason", reason);
        json.put("location", source);
        json.put("sha256", checksum);
        json.put("provides", provides);
        json.put("components", components.stream().map(BundleStatus::toJson).toList());
        json.values().removeIf(""::equals);
        return json;
    }

    private static Map<String, Object> toJson(Component component) {
        var json = new LinkedHashMap<String, Object>();
        json.put("name", component.name());
        json.put("state", label(component.state()));
        json.put("reason", component.reason());
        json.values().removeIf(""::equals);
        return json;
    }
}
