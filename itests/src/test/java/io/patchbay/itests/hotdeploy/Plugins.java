package io.patchbay.itests.hotdeploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.HotSpotDiagnosticMXBean;

import io.patchbay.api.transport.Transport;
import io.patchbay.itests.client.PluginJar;
import io.patchbay.spi.deploy.Deployment;

import org.awaitility.core.ConditionTimeoutException;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.BundleWiring;

import java.io.IOException;
import java.io.ObjectStreamClass;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Changes the jars in {@code deploy/} from inside the framework, and waits for the deployer. */
final class Plugins {
    static final String CBOR = "io.patchbay.serializer.cbor";
    static final String ANONYMOUS = "io.patchbay.auth.anonymous";
    static final String RAW_SOCKET = "io.patchbay.transport.rawsocket";
    static final String WEB_SOCKET = "io.patchbay.transport.websocket";
    static final String RAW_SOCKET_LISTENER = "rawsocket-default";
    static final String WEB_SOCKET_LISTENER = "http-public";

    /**
     * The class loaders of uninstalled and updated bundles, shared by all tests in the framework.
     */
    private static final List<WeakReference<ClassLoader>> REMOVED_LOADERS = new ArrayList<>();

    private static int updates;

    private final BundleContext context;

    Plugins(BundleContext context) {
        this.context = context;
    }

    /** Prepares a base directory in which the given bundles run from {@code deploy/}. */
    static void deployInsteadOfFeatures(
            Path distribution, Path base, Map<String, String> bundlesByFeature) throws IOException {
        Path deploy = Files.createDirectories(base.resolve("deploy"));
        var selection = new StringBuilder();
        for (var entry : bundlesByFeature.entrySet()) {
            selection.append(entry.getKey()).append(" = false\n");
            String name = entry.getValue();
            Files.copy(PluginJar.shipped(distribution, name), deploy.resolve(name + ".jar"));
        }
        Path etc = Files.createDirectories(base.resolve("etc"));
        Files.writeString(etc.resolve("features.properties"), selection);
    }

    void remove(String name) {
        change(name, () -> Files.delete(deployed(name)));
    }

    void add(String name) {
        change(name, () -> write(name, Files.readAllBytes(shipped(name))));
    }

    /** Stops a bundle until its next update, without the deployer. */
    void stop(String name) throws BundleException {
        Bundle bundle = find(name).orElseThrow();
        REMOVED_LOADERS.add(loader(bundle));
        bundle.stop(Bundle.STOP_TRANSIENT);
    }

    /** Updates a bundle to a higher version. */
    void update(String name) {
        change(name, () -> write(name, PluginJar.withVersion(shipped(name), "0.2." + ++updates)));
    }

    @FunctionalInterface
    private interface FileChange {
        void apply() throws IOException;
    }

    private void change(String name, FileChange change) {
        Optional<Bundle> before = find(name);
        before.ifPresent(bundle -> REMOVED_LOADERS.add(loader(bundle)));
        try {
            change.apply();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> !find(name).equals(before) && !isDeploying());
    }

    /** Ignores the deployments of bundles that wait for a service, which may have been removed. */
    private boolean isDeploying() throws InvalidSyntaxException {
        return context.getServiceReferences(Deployment.class, null).stream()
                .map(ServiceReference::getBundle)
                .anyMatch(
                        owner ->
                                owner != null
                                        && owner.getSymbolicName().equals("io.patchbay.deployer"));
    }

    private void write(String name, byte[] jar) throws IOException {
        Path temporary = Files.write(deployed(name).resolveSibling(name + ".tmp"), jar);
        Files.move(temporary, deployed(name), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Reinstalls a plug-in if it is missing. */
    void restore(String name) {
        if (find(name).isEmpty()) {
            add(name);
        }
    }

    /**
     * Waits until the class loaders of all removed plug-ins have been garbage collected. Otherwise
     * writes a heap dump, because a leak that depends on timing is hard to reproduce.
     */
    void awaitLoadersCollected() {
        try {
            await().pollInterval(Duration.ofMillis(200))
                    .pollInSameThread()
                    .untilAsserted(() -> assertThat(uncollectedLoaders()).isEmpty());
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("class loaders have leaked; see " + dumpHeap(), e);
        }
    }

    private static List<String> uncollectedLoaders() {
        // The serialization cache drops cleared entries only when it is used.
        ObjectStreamClass.lookup(String.class);
        System.gc();
        return REMOVED_LOADERS.stream()
                .map(WeakReference::get)
                .filter(Objects::nonNull)
                .distinct()
                .map(String::valueOf)
                .toList();
    }

    private Path dumpHeap() {
        Path file =
                Path.of(context.getProperty("patchbay.home"))
                        .resolveSibling("leak-" + ProcessHandle.current().pid() + ".hprof");
        try {
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .dumpHeap(file.toString(), true);
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the number of class loaders discarded so far. */
    static int removedCount() {
        return REMOVED_LOADERS.size();
    }

    private static WeakReference<ClassLoader> loader(Bundle bundle) {
        return new WeakReference<>(bundle.adapt(BundleWiring.class).getClassLoader());
    }

    private Path shipped(String name) throws IOException {
        return PluginJar.shipped(Path.of(context.getProperty("patchbay.home")), name);
    }

    private Path deployed(String name) {
        return Path.of(context.getProperty("patchbay.base"), "deploy", name + ".jar");
    }

    private Optional<Bundle> find(String name) {
        return Arrays.stream(context.getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()))
                .filter(bundle -> bundle.getState() == Bundle.ACTIVE)
                .findFirst();
    }

    /** Waits until the named listener is bound and returns its port. */
    int port(String listener) {
        return await().until(() -> currentPort(listener), port -> port != 0);
    }

    /** Returns the port of the named listener, or 0 if it is not bound. */
    int currentPort(String listener) {
        try {
            return context.getServiceReferences(Transport.class, null).stream()
                    .map(this::service)
                    .filter(transport -> transport != null && transport.name().equals(listener))
                    .flatMap(transport -> transport.addresses().stream())
                    .mapToInt(address -> ((InetSocketAddress) address).getPort())
                    .findFirst()
                    .orElse(0);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    <T> T service(Class<T> type) {
        return service(context.getServiceReference(type));
    }

    private <T> T service(ServiceReference<T> reference) {
        return context.getService(reference);
    }
}
