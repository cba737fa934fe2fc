package io.patchbay.itests.hotdeploy;

import static org.ops4j.pax.exam.CoreOptions.bootClasspathLibrary;
import static org.ops4j.pax.exam.CoreOptions.bundle;
import static org.ops4j.pax.exam.CoreOptions.frameworkProperty;
import static org.ops4j.pax.exam.CoreOptions.systemPackage;
import static org.ops4j.pax.exam.CoreOptions.systemTimeout;
import static org.ops4j.pax.exam.CoreOptions.vmOption;

import io.patchbay.deployer.feature.Feature;
import io.patchbay.deployer.feature.FeatureCatalog;
import io.patchbay.testsupport.Timeouts;

import org.ops4j.pax.exam.ExamSystem;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.TestAddress;
import org.ops4j.pax.exam.TestContainer;
import org.ops4j.pax.exam.TestContainerException;
import org.ops4j.pax.exam.TestProbeBuilder;
import org.ops4j.pax.exam.TestProbeProvider;
import org.ops4j.pax.exam.options.UrlProvisionOption;
import org.ops4j.pax.exam.spi.PaxExamRuntime;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * An OSGi framework in a separate process, assembled by Pax Exam from the platform bundles of the
 * distribution. The deployer installs the default features and watches {@code deploy/} in the base
 * directory, as in a router. Files that a test creates in the base directory beforehand are kept.
 */
final class ExamFramework implements AutoCloseable {
    private static final String ANY_PORT = "host = 127.0.0.1\nport = 0\n";

    /** The highest start level that Pax Exam reaches. */
    private static final int LAST_LEVEL = 5;

    private final Path distribution;
    private final Path base;
    private final TestProbeProvider probe;
    private final TestContainer container;

    /**
     * Starts the framework.
     *
     * @param base the router's base directory
     * @param probes the classes whose public methods can be called inside the framework
     */
    ExamFramework(Path distribution, Path base, Class<?>... probes) throws IOException {
        this.distribution = distribution;
        this.base = base;
        configure();
        ExamSystem system = PaxExamRuntime.createTestSystem(options().toArray(Option[]::new));
        TestProbeBuilder builder = system.createProbe();
        for (Class<?> type : probes) {
            builder.addTests(type, tests(type));
        }
        builder.addTests(ReadinessProbe.class, tests(ReadinessProbe.class));
        probe = builder.build();
        container = PaxExamRuntime.createContainer(system);
        // Concurrent starts would choose the same free port for their RMI registries.
        synchronized (ExamFramework.class) {
            container.start();
        }
        container.installProbe(probe.getStream());
        call("awaitReady");
    }

    private static Method[] tests(Class<?> type) {
        return Arrays.stream(type.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .toArray(Method[]::new);
    }

    /** Returns the probe methods. */
    List<TestAddress> tests() {
        return List.copyOf(probe.getTests());
    }

    /** Calls a probe method and reports a failure with its root cause. */
    void call(TestAddress test) {
        try {
            container.call(test);
        } catch (TestContainerException e) {
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            throw new AssertionError(test.caption() + ": " + cause, cause);
        }
    }

    /** Calls the probe method with the given name, and fails unless exactly one exists. */
    void call(String name) {
        List<TestAddress> matches =
                tests().stream().filter(test -> test.caption().endsWith("." + name)).toList();
        if (matches.size() != 1) {
            throw new IllegalArgumentException(
                    "Expected one probe method named " + name + ", found " + matches.size());
        }
        call(matches.getFirst());
    }

    @Override
    public void close() {
        container.stop();
    }

    private void configure() throws IOException {
        Path etc = Files.createDirectories(base.resolve("etc"));
        for (String name : List.of("realms.json", "io.patchbay.transport.websocket.cfg")) {
            if (Files.notExists(etc.resolve(name))) {
                Files.copy(distribution.resolve("sdk/etc").resolve(name), etc.resolve(name));
            }
        }
        Files.createDirectories(base.resolve("deploy"));
        for (String listener :
                List.of("http-admin", "http-public", "transport.rawsocket-default")) {
            Files.writeString(etc.resolve("io.patchbay." + listener + ".cfg"), ANY_PORT);
        }
    }

    private List<Option> options() throws IOException {
        var options = new ArrayList<Option>();
        var catalog = new FeatureCatalog(distribution);
        for (Feature.Entry entry : catalog.bundles(catalog.withDependencies(List.of("platform")))) {
            UrlProvisionOption option = bundle(entry.jar().toUri().toString());
            option.startLevel(Math.min(entry.startLevel(), LAST_LEVEL - 1));
            options.add(isFragment(entry.jar()) ? option.noStart() : option);
        }
        for (String type :
                List.of(
                        "org.assertj.core.api.Assertions",
                        "net.bytebuddy.ByteBuddy",
                        "org.awaitility.Awaitility",
                        "org.hamcrest.Matcher",
                        "com.fasterxml.jackson.dataformat.cbor.CBORFactory")) {
            options.add(bundle(jarOf(type)));
        }
        for (Path jar : jars("lib")) {
            if (jar.getFileName().toString().matches("(slf4j|logback).*")) {
                // Pax Exam does not decode this URL, so a space must not be escaped.
                options.add(bootClasspathLibrary("file:" + jar));
            }
        }
        for (String name : List.of("", ".event", ".helpers", ".spi")) {
            for (String version : List.of("2.0.0", "1.7.36")) { // as the launcher does
                options.add(systemPackage("org.slf4j" + name + ";version=" + version));
            }
        }
        options.addAll(
                List.of(
                        // A probe that times out should report its own failure.
                        systemTimeout(3L * Timeouts.WAIT_MILLIS),
                        frameworkProperty("patchbay.base").value(base.toString()),
                        frameworkProperty("patchbay.home").value(distribution.toString()),
                        frameworkProperty("org.osgi.framework.bsnversion").value("multiple"),
                        frameworkProperty("patchbay.watch.interval").value("20"),
                        vmOption("--enable-native-access=ALL-UNNAMED"),
                        // Most code runs only until its bundle is replaced.
                        vmOption("-XX:TieredStopAtLevel=1"),
                        // The JDK caches method handles softly, which would look like a class
                        // loader leak.
                        vmOption("-XX:SoftRefLRUPolicyMSPerMB=0"),
                        vmOption("-Dlogback.configurationFile=" + logback())));
        Stream.of(System.getProperty("patchbay.itests.jvm.options", "").split(" "))
                .filter(option -> !option.isEmpty())
                .forEach(option -> options.add(vmOption(option)));
        return options;
    }

    private static boolean isFragment(Path jar) throws IOException {
        try (var file = new JarFile(jar.toFile())) {
            return file.getManifest().getMainAttributes().getValue("Fragment-Host") != null;
        }
    }

    private String logback() throws IOException {
        return Files.writeString(
                        base.resolve("logback.xml"),
                        """
                        <configuration>
                          <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
                            <encoder><pattern>%d %level [%thread] %logger - %msg%n</pattern></encoder>
                          </appender>
                          <logger name="io.patchbay.access" level="OFF"/>
                          <root level="INFO"><appender-ref ref="OUT"/></root>
                        </configuration>
                        """)
                .toString();
    }

    private List<Path> jars(String folder) throws IOException {
        try (Stream<Path> files = Files.list(distribution.resolve(folder))) {
            return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
        }
    }

    private static String jarOf(String type) {
        try {
            return Class.forName(type)
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toString();
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }
}
