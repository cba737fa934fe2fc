package io.patchbay.itests.hotdeploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.patchbay.api.transport.Transport;
import io.patchbay.itests.client.PluginJar;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.BundleWiring;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Installs, updates and uninstalls plug-ins from inside the running framework. */
final class Plugins {
    static final String CBOR = "io.patchbay.serializer.cbor";
    static final String ANONYMOUS = "io.patchbay.auth.anonymous";
    static final String RAW_SOCKET = "io.patchbay.transport.rawsocket";
    static final String WEB_SOCKET = "io.patchbay.transport.websocket";
    static final String RAW_SOCKET_LISTENER = "rawsocket-default";
    static final String WEB_SOCKET_LISTENER = "http-public";

    /** The framework property that names the directory of the plug-in jars. */
    static final String FOLDER_PROPERTY = "patchbay.itests.plugins";

    /**
     * The class loaders of uninstalled and updated bundles, shared by all tests in the framework.
     */
    private static final List<WeakReference<ClassLoader>> REMOVED_LOADERS = new ArrayList<>();

    private static int updates;

    private final BundleContext context;

    Plugins(BundleContext context) {
        this.context = context;
    }

    void remove(String name) {
        Bundle bundle = find(name).orElseThrow();
        REMOVED_LOADERS.add(loader(bundle));
        try {
            bundle.uninstall();
        } catch (BundleException e) {
            throw new IllegalStateException(e);
        }
    }

    void add(String name) {
        try {
            context.installBundle(jar(name).toUri().toString()).start();
        } catch (BundleException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Updates a plug-in to a higher version. */
    void update(String name) {
        Bundle bundle = find(name).orElseThrow();
        REMOVED_LOADERS.add(loader(bundle));
        try {
            byte[] changed = PluginJar.withVersion(jar(name), "0.2." + ++updates);
            bundle.update(new ByteArrayInputStream(changed));
        } catch (BundleException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Reinstalls a plug-in if it is missing. */
    void restore(String name) {
        if (find(name).isEmpty()) {
            add(name);
        }
    }

    /** Waits until the class loaders of all removed plug-ins have been garbage collected. */
    static void awaitLoadersCollected() {
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(
                        () -> {
                            System.gc();
                            assertThat(REMOVED_LOADERS).allMatch(loader -> loader.get() == null);
                        });
    }

    /** Returns the number of class loaders discarded so far. */
    static int removedCount() {
        return REMOVED_LOADERS.size();
    }

    private static WeakReference<ClassLoader> loader(Bundle bundle) {
        return new WeakReference<>(bundle.adapt(BundleWiring.class).getClassLoader());
    }

    private Path jar(String name) {
        return Path.of(context.getProperty(FOLDER_PROPERTY)).resolve(name + ".jar");
    }

    private Optional<Bundle> find(String name) {
        return Arrays.stream(context.getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()))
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
