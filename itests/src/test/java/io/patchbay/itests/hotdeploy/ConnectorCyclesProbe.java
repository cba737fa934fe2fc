package io.patchbay.itests.hotdeploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.spi.deploy.Deployment;
import io.patchbay.support.plugin.PluginGuard;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.wiring.BundleWiring;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Drops working and faulty versions of a {@link ScriptedConnector} bundle into {@code deploy/}. */
public final class ConnectorCyclesProbe {
    /** Enough to deploy each faulty version once. */
    static final int CYCLES = 22;

    private static final String NAME = "com.example.connector";
    private static final String NONE = "none";
    private static final List<String> FAULTS = faults();
    private static final String COMPONENT =
            """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" immediate="true" init="1">
              <implementation class="%s"/>
              <property name="patchbay.bridge.connector" value="scripted"/>
              <service><provide interface="io.patchbay.api.bridge.BridgeConnector"/></service>
            </scr:component>
            """;

    /** The class loaders of the versions that do not block a thread for good. */
    private static final Map<String, WeakReference<ClassLoader>> LOADERS =
            new ConcurrentHashMap<>();

    private static int cycle;
    private static int faultCount;
    private static boolean isWorking;

    /** A hang ends when its thread is interrupted; a block never ends. */
    private static List<String> faults() {
        var faults = new ArrayList<>(List.of("truncated", "unresolvable"));
        for (String fault : List.of("throw", "hang", "block")) {
            for (String place : List.of("activator", "open", "constructor", "send")) {
                faults.add(fault + " " + place);
            }
        }
        return faults;
    }

    public void trackClassLoaders(BundleContext context) {
        SynchronousBundleListener listener =
                event -> {
                    Bundle bundle = event.getBundle();
                    if (event.getType() == BundleEvent.STARTING
                            && NAME.equals(bundle.getSymbolicName())
                            && !bundle.getHeaders().get("Fault").startsWith("block")) {
                        LOADERS.put(
                                bundle.getVersion() + " " + bundle.getHeaders().get("Fault"),
                                new WeakReference<>(
                                        bundle.adapt(BundleWiring.class).getClassLoader()));
                    }
                };
        context.addBundleListener(listener);
    }

    /** Deploys the next version. The first, the last and every third one work. */
    public void deployNextVersion(BundleContext context) throws Exception {
        boolean isGood = cycle % 3 == 0 || cycle == CYCLES - 1;
        String fault = isGood ? NONE : FAULTS.get(faultCount++ % FAULTS.size());
        String version = ++cycle + ".0.0";
        String step = "version " + version + " with fault " + fault;
        Path base = Path.of(context.getProperty("patchbay.base"));

        Path incoming = Files.write(base.resolve("incoming"), jar(version, fault));
        Files.move(incoming, base.resolve("deploy/connector.jar"), ATOMIC_MOVE);

        if (isGood || fault.contains(" ")) {
            Path progress = base.resolve(ScriptedConnector.PROGRESS);
            awaitThat(step + " runs", () -> Files.readAllLines(progress).contains(version));
        } else {
            String label = fault.equals("truncated") ? "connector.jar" : version;
            awaitThat(step + " is rejected", () -> isRejected(context, label));
        }
        awaitThat(step + " settles", () -> context.getServiceReference(Deployment.class) == null);
        // A version that cannot open the link is rolled back; one that cannot send is kept.
        isWorking = isGood || (isWorking && !fault.endsWith("send"));
        if (isWorking) {
            Path delivered = base.resolve(ScriptedConnector.DELIVERED);
            long size = Files.size(delivered);
            awaitThat("delivery continues after " + step, () -> Files.size(delivered) > size);
        }
    }

    private static void awaitThat(String description, Callable<Boolean> condition) {
        await(description)
                .dontCatchUncaughtExceptions()
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }

    private static boolean isRejected(BundleContext context, String label) throws Exception {
        var samples = new ArrayList<List<String>>();
        var sink =
                new MetricSource.Sink() {
                    @Override
                    public void counter(String name, String help, double value, String... labels) {}

                    @Override
                    public void gauge(String name, String help, double value, String... labels) {
                        samples.add(List.of(labels));
                    }
                };
        String deployer = "(component.name=io.patchbay.deployer)";
        for (var reference : context.getServiceReferences(MetricSource.class, deployer)) {
            context.getService(reference).collect(sink);
        }
        return samples.stream().anyMatch(it -> it.contains("rejected") && it.contains(label));
    }

    private static byte[] jar(String version, String fault) throws IOException {
        String type = ScriptedConnector.class.getName();
        String imports = "org.osgi.framework,io.patchbay.api.bridge,io.patchbay.api.config";
        var manifest = new Manifest();
        Map.of(
                        "Manifest-Version",
                        "1.0",
                        "Bundle-ManifestVersion",
                        "2",
                        "Bundle-SymbolicName",
                        NAME,
                        "Bundle-Version",
                        version,
                        "Bundle-Activator",
                        type,
                        "Service-Component",
                        "component.xml",
                        "Import-Package",
                        fault.equals("unresolvable") ? "com.example.absent" : imports,
                        "Fault",
                        fault)
                .forEach(manifest.getMainAttributes()::putValue);
        String classFile = type.replace('.', '/') + ".class";
        var bytes = new ByteArrayOutputStream();
        try (var jar = new JarOutputStream(bytes, manifest);
                InputStream code = ScriptedConnector.class.getResourceAsStream("/" + classFile)) {
            jar.putNextEntry(new JarEntry("component.xml"));
            jar.write(COMPONENT.formatted(type).getBytes(UTF_8));
            jar.putNextEntry(new JarEntry(classFile));
            code.transferTo(jar);
        }
        return Arrays.copyOf(
                bytes.toByteArray(), bytes.size() / (fault.equals("truncated") ? 2 : 1));
    }

    /** Removes the jar and asserts that no class loader remains. Call after all cycles. */
    public void assertConnectorClassLoadersCollected(BundleContext context) throws IOException {
        Files.delete(Path.of(context.getProperty("patchbay.base"), "deploy/connector.jar"));
        assertThat(LOADERS).hasSizeGreaterThan(CYCLES / 2);
        await().pollInterval(Duration.ofMillis(500))
                .untilAsserted(
                        () -> {
                            System.gc();
                            LOADERS.values().removeIf(loader -> loader.get() == null);
                            assertThat(LOADERS.keySet()).isEmpty();
                        });
    }

    public void assertStacksAreAttributedToBundles(BundleContext context) {
        var library = new StackTraceElement("io.netty.channel.Channel", "run", null, 0);
        var core = new StackTraceElement("io.patchbay.core.Router", "run", null, 0);
        var plugin = new StackTraceElement(getClass().getName(), "run", null, 0);
        context.registerService(Object.class, this, null);

        assertThat(responsibleFor(library, core)).startsWith("bundle io.patchbay.core ");
        assertThat(responsibleFor(library, core, plugin))
                .startsWith("bundle " + context.getBundle().getSymbolicName());
    }

    private static String responsibleFor(StackTraceElement... stack) {
        return PluginGuard.responsibleFor(stack);
    }
}
