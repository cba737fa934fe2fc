package io.patchbay.itests.distribution;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.access.Decision;
import io.patchbay.api.config.Setting;
import io.patchbay.api.metrics.MetricSource;

import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

import java.util.concurrent.CompletableFuture;

/**
 * The only top-level class of the bundles that {@link DeploymentIT} builds. It serves as their
 * activator or as their component, misbehaves as the manifest header {@code Behavior} says, and
 * reports its bundle's version as a metric.
 */
public final class ScriptedPlugin implements BundleActivator, MetricSource {
    private String name;
    private String version;
    private String behavior;

    /**
     * The service of a hanging bundle stays registered, but the bundle does not count as running.
     */
    private volatile boolean isHanging;

    /** Declared in the manifest of some bundles, and never read by this class. */
    public record Settings(@Setting(key = "size", byDefault = "1") int size) {}

    @Override
    public void start(BundleContext context) {
        name = context.getBundle().getSymbolicName();
        version = context.getBundle().getVersion().toString();
        behavior = context.getBundle().getHeaders().get("Behavior");
        if (behavior.equals("throw-on-" + System.getenv("PATCHBAY_NODE_NAME"))) {
            behavior = "throw-in-start";
        }
        context.registerService(MetricSource.class, this, null);
        if (behavior.equals("authorize")) {
            Authorizer authorizer =
                    (session, action, uri, match) ->
                            uri.toString().equals("forbidden") ? Decision.DENY : Decision.ALLOW;
            context.registerService(Authorizer.class, authorizer, null);
        }
        if (Thread.currentThread().getContextClassLoader() != getClass().getClassLoader()) {
            throw new IllegalStateException("foreign context class loader");
        }
        misbehave("start");
    }

    @Override
    public void stop(BundleContext context) {
        misbehave("stop");
    }

    /** Called instead of {@link #start} if this class is a component. */
    public void activate(BundleContext context) {
        behavior = context.getBundle().getHeaders().get("Behavior");
        misbehave("start");
    }

    private void misbehave(String phase) {
        if (behavior.equals("throw-in-" + phase)) {
            throw new AssertionError("scripted failure");
        } else if (behavior.equals("hang-in-" + phase)) {
            isHanging = true;
            System.out.println("scripted hang");
            new CompletableFuture<Void>().join(); // ignores interrupts
        } else if (behavior.equals("slow-in-start")) {
            actSlowly(phase);
        }
    }

    /** Exceeds the deployer's timeout of five seconds. An interrupt makes the start fail. */
    private static void actSlowly(String phase) {
        try {
            Thread.sleep(phase.equals("start") ? 6_500 : 0);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        System.out.println("scripted slow " + phase);
    }

    @Override
    public void collect(Sink sink) {
        if (name != null && !isHanging) {
            sink.gauge("scripted", "Running scripted bundles", 1, "id", name + ":" + version);
        }
    }
}
