package io.patchbay.itests.hotdeploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.testsupport.Timeouts;

import org.osgi.framework.BundleContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A probe that runs inside the framework while the test applies load from outside. It repeatedly
 * redeploys and updates plug-ins that the load does not use, each while a separate session uses it.
 */
public final class CyclesProbe {
    /** Enough to replace each of the three plug-ins in both ways. */
    static final int CYCLES_PER_BATCH = 6;

    /** The file in {@code patchbay.base} that passes the ports to the test process. */
    static final String PORTS_FILE = "ports";

    private static int cycle;

    /** Writes the ports of raw socket and WebSocket to a file. */
    public void writePorts(BundleContext context) throws IOException {
        var plugins = new Plugins(context);
        Files.writeString(
                Path.of(context.getProperty("patchbay.base")).resolve(PORTS_FILE),
                plugins.port(Plugins.RAW_SOCKET_LISTENER)
                        + " "
                        + plugins.port(Plugins.WEB_SOCKET_LISTENER));
    }

    public void cycleAroundRawSocket(BundleContext context) throws Exception {
        var plugins = new Plugins(context);
        for (int i = 0; i < CYCLES_PER_BATCH; i++, cycle++) {
            switch (cycle % 3) {
                case 0 -> cycleSerializer(plugins, Plugins.RAW_SOCKET_LISTENER);
                case 1 -> cycleTransport(plugins, Plugins.WEB_SOCKET, Plugins.WEB_SOCKET_LISTENER);
                default -> cycleAuthMethod(plugins, Plugins.RAW_SOCKET_LISTENER);
            }
        }
    }

    public void cycleAroundWebSocket(BundleContext context) throws Exception {
        var plugins = new Plugins(context);
        for (int i = 0; i < CYCLES_PER_BATCH; i++, cycle++) {
            switch (cycle % 3) {
                case 0 -> cycleSerializer(plugins, Plugins.WEB_SOCKET_LISTENER);
                case 1 -> cycleTransport(plugins, Plugins.RAW_SOCKET, Plugins.RAW_SOCKET_LISTENER);
                default -> cycleAuthMethod(plugins, Plugins.WEB_SOCKET_LISTENER);
            }
        }
    }

    private static void cycleSerializer(Plugins plugins, String listener) throws Exception {
        try (var user = join(plugins, listener, Format.CBOR)) {
            user.assertSelfCall();
            var redeployment = redeployAsync(plugins, Plugins.CBOR);
            user.expectDisconnect();
            redeployment.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private static void cycleTransport(Plugins plugins, String name, String listener)
            throws Exception {
        try (var user = join(plugins, listener, Format.JSON)) {
            user.assertSelfCall();
            var redeployment = redeployAsync(plugins, name);
            user.expectDisconnect();
            redeployment.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private static void cycleAuthMethod(Plugins plugins, String listener) throws Exception {
        try (var user = join(plugins, listener, Format.JSON)) {
            redeployAsync(plugins, Plugins.ANONYMOUS)
                    .get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            user.assertSelfCall();
        }
    }

    private static CompletableFuture<Void> redeployAsync(Plugins plugins, String name) {
        return CompletableFuture.runAsync(
                () -> {
                    if (cycle % 2 == 0) {
                        plugins.remove(name);
                        plugins.add(name);
                    } else {
                        plugins.update(name);
                    }
                });
    }

    private static Client join(Plugins plugins, String listener, Format format) throws IOException {
        int port = plugins.port(listener);
        return listener.equals(Plugins.RAW_SOCKET_LISTENER)
                ? Client.overRawSocket(port, format)
                : Client.overWebSocket(port, format);
    }

    /** Asserts that the class loaders of replaced plug-ins are collected. Call after all cycles. */
    /** Covers whatever the selected tests have removed, which may be nothing. */
    public void assertRemovedBundlesAreCollected(BundleContext context) {
        new Plugins(context).awaitLoadersCollected();
    }

    public void assertNoClassLoaderLeak(BundleContext context) {
        assertThat(Plugins.removedCount()).isPositive().isGreaterThanOrEqualTo(cycle);
        new Plugins(context).awaitLoadersCollected();
    }
}
