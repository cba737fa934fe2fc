package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.ManagedRouter.NOT_AUTHORIZED;
import static io.patchbay.itests.distribution.ManagedRouter.assertRejected;
import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Exercises;
import io.patchbay.itests.client.PluginJar;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Tests validation, version selection, rollback, features and their management procedures. */
class DeploymentIT {
    private static final String PLUGIN = ScriptedPlugin.class.getName();
    private static final String CONFIG = "io.patchbay.deployer.cfg";
    private static final String INVALID_VALUE = "bondy.error.invalid_value";
    private static final String ACCESS = "io.patchbay.api.access";
    private static final String IMPORTS =
            "org.osgi.framework,io.patchbay.api.metrics,"
                    + "io.patchbay.api.session,io.patchbay.api.permission,io.patchbay.wamp";

    @TempDir private static Path folder;

    private static ManagedRouter managed;
    private static RouterProcess router;
    private static int bundles;

    private final String name = "acme.plugin" + ++bundles;
    private Caller admin;

    @BeforeAll
    static void start() throws IOException {
        managed = ManagedRouter.start(folder.resolve("n1"), "PATCHBAY_NODE_NAME", "n1");
        router = managed.process();
        Files.writeString(router.etc(CONFIG), "timeout = 5s\n");
    }

    @AfterAll
    static void stop() {
        if (managed != null) {
            managed.close();
        }
    }

    @BeforeEach
    void join() throws IOException {
        admin = managed.admin();
        router.markLog();
    }

    @AfterEach
    void leave() {
        admin.close();
    }

    @Test
    @Exercises({"bondy.bundle.list", "bondy.bundle.get"})
    void reportsEachChangeInLogAuditEventsAndMetrics() throws Exception {
        try (Caller events = managed.admin()) {
            for (String outcome : List.of("installed", "updated", "rolled_back", "removed")) {
                events.subscribe("bondy.bundle." + outcome);
            }
            write(name, jar("1", "work"));
            assertThat(nextEvent(events)).containsEntry("version", "1.0.0");
            write(name + "-2", jar("2", "work"));
            assertThat(nextEvent(events)).containsEntry("previous_version", "1.0.0");

            assertThat(states()).containsExactly("2.0.0 active", "1.0.0 superseded");
            assertThat(Caller.list(admin.result("bondy.bundle.list")))
                    .anySatisfy(
                            bundle ->
                                    assertThat(Caller.dict(bundle))
                                            .containsEntry("name", "io.patchbay.bridge.webhook")
                                            .containsEntry(
                                                    "provides", List.of("BridgeConnector:http")));
            assertThat(router.get("/metrics").body().lines())
                    .anyMatch(
                            line ->
                                    line.matches(
                                            "patchbay_bundle_info.*"
                                                    + name
                                                    + "\".*active.*2.0.0.*"));

            router.undeploy(name + "-2");
            assertThat(nextEvent(events)).containsEntry("version", "1.0.0");
            assertThat(runningVersions()).containsExactly("1.0.0");
            router.undeploy(name);
            nextEvent(events);
        }
        assertThat(runningVersions()).isEmpty();
        assertThat(router.log().lines().filter(line -> line.contains("bundle " + name + " ")))
                .hasSize(4);
        assertThat(Files.readAllLines(router.base().resolve("log/audit.log")))
                .filteredOn(line -> line.contains('"' + name + '"'))
                .hasSize(4);
    }

    private Map<String, Object> nextEvent(Caller events) throws IOException {
        Map<String, Object> details = Caller.dict(events.event().args().getFirst());
        return details.get("name").equals(name) ? details : nextEvent(events);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Import-Package | acme.missing | it needs package acme.missing, which no bundle provides",
                "Import-Package | io.patchbay.api.bridge;version=9 | this router's API does not provide",
                "Require-Capability | osgi.ee;filter:=\"(&(osgi.ee=JavaSE)(version=99))\" | Java runtime",
                "Export-Package | io.patchbay.api.bridge | restart the router",
                "Import-Package | a,a | it is not a valid bundle",
                "Bundle-Version | two | Bundle-Version is invalid",
                "Bundle-Activator | acme.Missing | ClassNotFoundException",
                "Behavior | throw-in-start | scripted failure",
                "Behavior | hang-in-start | did not complete within 5 s"
            })
    void keepsWorkingVersionWhenUpdateIsBroken(String header, String value, String reason)
            throws Exception {
        install(jar("1", "work"));

        write(name, PluginJar.withHeader(jar("2", "work"), header, value));

        router.awaitLog("ERROR", name, reason);
        awaitRunning("1.0.0");
        assertThat(admin.result("bondy.bundle.list").toString()).contains(reason);
        eventually().until(() -> hasFailedBundle(reason));
        write(name, jar("2", "work"));
        awaitRunning("2.0.0");
        eventually().until(() -> !hasFailedBundle(reason));
    }

    @Test
    void showsTrialAndClearsItsWarningOnceHigherVersionWorks() throws Exception {
        install(component("1", "work", ""));

        write(
                name + "-2",
                component("2", "work", "<reference name='r' interface='acme.Missing'/>"));
        eventually().until(this::states, List.of("2.0.0 trial", "1.0.0 standby")::equals);
        eventually().until(() -> hasFailedBundle("acme.Missing"));

        write(name + "-3", component("3", "work", ""));
        eventually().until(() -> !hasFailedBundle("acme.Missing"));
        assertThat(states()).contains("3.0.0 active", "2.0.0 rejected");
    }

    private boolean hasFailedBundle(String reason) throws Exception {
        return router.problems("bundle_failed").entrySet().stream()
                .anyMatch(
                        each -> each.getKey().startsWith(name) && each.getValue().contains(reason));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "throw-in-start | '' | scripted failure",
                "hang-in-start | '' | did not complete",
                "work | <reference name='r' interface='acme.Missing'/> | waiting for acme.Missing"
            })
    void rollsBackWhenDelayedComponentDoesNotActivate(
            String behavior, String reference, String reason) throws Exception {
        install(component("1", "work", ""));

        write(name, component("2", behavior, reference));

        router.awaitLog("Rolled back bundle " + name, reason);
        assertThat(states()).startsWith("1.0.0 active", "2.0.0 rejected");
    }

    @ParameterizedTest
    @CsvSource({
        "component.xml, <scr:component, <<, descriptors is invalid",
        "component.xml, distribution.ScriptedPlugin, distribution.Missing, cannot be loaded",
        "META-INF/MANIFEST.MF, component.xml, absent.xml, absent.xml is missing",
        "ScriptedPlugin.class, (?s)^(.{7})., $1~, needs Java 82"
    })
    void keepsWorkingVersionWhenComponentCannotBeLoaded(
            String entry, String regex, String replacement, String reason) throws Exception {
        install(component("1", "work", ""));
        var edited = new ByteArrayOutputStream();
        try (var in = new ZipInputStream(new ByteArrayInputStream(component("2", "work", "")));
                var out = new ZipOutputStream(edited)) {
            for (ZipEntry next = in.getNextEntry(); next != null; next = in.getNextEntry()) {
                String content = new String(in.readAllBytes(), ISO_8859_1);
                boolean isEdited = next.getName().endsWith(entry);
                out.putNextEntry(new ZipEntry(next.getName()));
                out.write(
                        (isEdited ? content.replaceFirst(regex, replacement) : content)
                                .getBytes(ISO_8859_1));
            }
        }

        write(name, edited.toByteArray());

        router.awaitLog("ERROR", name, reason);
        assertThat(states()).startsWith("1.0.0 active");
    }

    @Test
    void completesUpdateOnceInvalidConfigurationIsCorrected() throws Exception {
        String gateway = "io.patchbay.gateway.rest";
        Files.writeString(router.etc(gateway + ".cfg"), "bogus = 1\n");
        router.awaitLog("ERROR", "bogus");
        write(gateway, PluginJar.withVersion(router.shipped(gateway), "0.2.0"));
        router.awaitLog("Rejected bundle " + gateway, "bogus");
        assertThat(admin.call("bondy.http_gateway.api.list").error()).isNull();

        Files.writeString(router.etc(gateway + ".cfg"), "");

        router.awaitLog("Updated bundle " + gateway);
        eventually().until(() -> admin.call("bondy.http_gateway.api.list").error() == null);
    }

    @Test
    void keepsPluginThatDoesNotReportItsInvalidConfiguration() throws Exception {
        Path file = router.etc(name + ".cfg");
        install(withSettings("1"));
        Files.writeString(file, "bogus = 1\n");
        eventually().until(() -> router.problems("config_rejected").containsKey(name + ".cfg"));

        write(name, withSettings("2"));

        router.awaitLog("Rejected bundle " + name, "bogus");
        assertThat(runningVersions()).containsExactly("1.0.0");
        Files.writeString(file, "size = $[env:ACME_SIZE;default=2]\n");
        awaitRunning("2.0.0");
    }

    /** Returns a bundle that declares a settings record. */
    private byte[] withSettings(String version) throws IOException {
        return build(
                Map.of(
                        "Bundle-Version",
                        version,
                        "Behavior",
                        "work",
                        "Bundle-Activator",
                        PLUGIN,
                        "Service-Component",
                        "component.xml",
                        "Import-Package",
                        IMPORTS + ",io.patchbay.api.config",
                        "Provide-Capability",
                        "patchbay.settings;patchbay.settings=%s;record=\"%s$Settings\""
                                .formatted(name, PLUGIN)),
                "");
    }

    @Test
    void stopsSlowUpdateBeforeRestoringPreviousVersion() throws Exception {
        install(jar("1", "work"));

        write(name, jar("2", "slow-in-start"));

        router.awaitLog("Rolled back bundle " + name, "did not complete");
        assertThat(router.log())
                .containsSubsequence("scripted slow stop", "Rolled back bundle " + name);
        assertThat(states()).containsExactly("1.0.0 active", "2.0.0 rejected");
    }

    @Test
    void replacesBundleThatHangsWhileStopping() throws Exception {
        install(jar("1", "hang-in-stop"));

        write(name, jar("2", "work"));

        awaitRunning("2.0.0");
        router.awaitLog("Updated bundle " + name);
        assertThat(states()).containsExactly("2.0.0 active", "1.0.0 blocked");
        awaitProblem("restart_required");
    }

    @Test
    void neverRunsSingletonTwice() throws Exception {
        install(
                PluginJar.withHeader(
                        jar("1", "hang-in-stop"),
                        "Bundle-SymbolicName",
                        name + ";singleton:=true"));

        write(name, jar("2", "work"));

        router.awaitLog("Abandoned bundle " + name);
        eventually()
                .until(
                        () ->
                                admin.result("bondy.bundle.get", name)
                                        .toString()
                                        .contains("has not stopped"));
        assertThat(runningVersions()).doesNotContain("2.0.0");
    }

    @Test
    void deniesRequestsWhileAuthorizerIsReplaced() throws Exception {
        install(authorizer(jar("1", "authorize")));
        try (Caller client = managed.operator()) {
            write(name, component("2", "hang-in-start", ""));

            eventually()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .until(
                            () -> {
                                assertThat(client.call("forbidden").error())
                                        .isIn(NOT_AUTHORIZED, "wamp.error.authorization_failed");
                                return router.log().contains("Rolled back bundle " + name);
                            });

            assertThat(client.call("allowed").error()).isEqualTo("wamp.error.no_such_procedure");
        } finally {
            router.undeploy(name);
            router.awaitLog("Removed bundle " + name);
            awaitReady();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "required, no usable jar is deployed",
        "unresolved, it needs package acme.missing",
        "truncated, incomplete or corrupt",
        "failing, scripted failure",
        "unsatisfied, waiting for java.sql.Driver",
        "unregistered, provides no Authorizer"
    })
    void refusesRequestsUntilBrokenAuthorizerIsRepaired(String fault, String reason)
            throws Exception {
        byte[] working = authorizer(jar("1", "authorize"));
        String driver = "<reference name='driver' interface='java.sql.Driver'/>";
        try (Caller client = managed.operator()) {
            switch (fault) {
                case "required" ->
                        Files.writeString(
                                router.etc(CONFIG), "timeout = 5s\nauthorizers.required = " + name);
                case "unresolved" ->
                        write(
                                name,
                                PluginJar.withHeader(
                                        working, "Import-Package", ACCESS + ",acme.missing"));
                case "truncated" -> write(name, Arrays.copyOf(working, working.length / 2));
                case "failing" -> write(name, authorizer(jar("1", "throw-in-start")));
                case "unsatisfied" -> write(name, authorizer(component("1", "work", driver)));
                default -> write(name, authorizer(jar("1", "work")));
            }

            eventually().until(() -> router.get("/ready").body().contains(reason));
            router.awaitLog("Refusing all requests, because the authorizer of bundle " + name);
            assertThat(client.call("allowed").error()).isEqualTo("wamp.error.authorization_failed");
            awaitProblem("authorizer_missing");
            assertThat(Caller.list(admin.result("bondy.bundle.list"))).isNotEmpty();

            write(name, working);
            awaitReady();
            assertThat(client.call("forbidden").error()).isEqualTo(NOT_AUTHORIZED);
        } finally {
            Files.writeString(router.etc(CONFIG), "timeout = 5s\n");
            router.undeploy(name);
            router.awaitLog("Removed bundle " + name);
            awaitReady();
        }
    }

    private static byte[] authorizer(byte[] jar) throws IOException {
        return PluginJar.withHeader(jar, "Import-Package", IMPORTS + "," + ACCESS);
    }

    private void awaitProblem(String kind) {
        eventually().untilAsserted(() -> assertThat(router.problems(kind)).containsKey(name));
    }

    private static void awaitReady() {
        eventually().until(() -> router.get("/ready").statusCode() == 204);
    }

    @Test
    void resolvesAndRewiresDependentsOfLibrary() throws Exception {
        String library = name + ".library";
        write(
                name,
                PluginJar.withHeader(
                        jar("1", "work"),
                        "Import-Package",
                        IMPORTS + "," + library + ";version=\"[1,2)\""));
        router.awaitLog("Rejected bundle " + name);

        write(library, library(library, "1.0"));
        awaitRunning("1.0.0");
        write(library, library(library, "1.1"));
        router.awaitLog("Restarted bundle " + name);
        write(library, library(library, "2.0"));
        router.awaitLog("Rejected bundle " + library, "which bundle " + name + " needs");
        assertThat(runningVersions()).containsExactly("1.0.0");

        router.undeploy(library);
        awaitRunning();
    }

    @Test
    void refusesPlatformBundles() throws Exception {
        write(name, PluginJar.withVersion(router.shipped("io.patchbay.api"), "0.2.0"));

        router.awaitLog("Rejected bundle io.patchbay.api 0.2.0", "restart the router");
    }

    @Test
    void keepsWorkingVersionsAcrossRestart(@TempDir Path other) throws Exception {
        byte[] good = jar("2", "work");
        Map<String, byte[]> updates =
                Map.of(
                        "truncated", Arrays.copyOf(good, good.length / 2),
                        "unresolved",
                                PluginJar.withHeader(
                                        named(good, "unresolved"), "Import-Package", "a"),
                        "throwing", named(jar("2", "throw-in-start"), "throwing"));
        try (RouterProcess restarted = RouterProcess.in(other)) {
            for (String bundle : updates.keySet()) {
                Files.write(restarted.deployed(bundle), named(jar("1", "work"), bundle));
            }
            String imports = IMPORTS + ",acme.library;version=\"[1,2)\"";
            Files.write(restarted.deployed("library"), library("acme.library", "1.0"));
            Files.write(
                    restarted.deployed("dependent"),
                    PluginJar.withHeader(
                            named(jar("1", "work"), "dependent"), "Import-Package", imports));
            restarted.start();
            restarted.awaitLog("Installed bundle dependent");
            Files.write(restarted.deployed("library"), library("acme.library", "2.0"));
            restarted.awaitLog("Rejected bundle acme.library");
            for (var update : updates.entrySet()) {
                restarted.awaitLog("Installed bundle " + update.getKey());
                Files.write(restarted.deployed(update.getKey()), update.getValue());
                restarted.awaitLog("ERROR", update.getKey());
            }
            restarted.kill();
            Files.write(restarted.deployed("hanging"), jar("1", "hang-in-start"));
            Files.writeString(restarted.etc(CONFIG), "timeout = 1h\n");

            restarted.start();

            assertThat(restarted.log())
                    .contains("scripted hang", "Bundle " + name + " is still starting");
            eventually().until(() -> restarted.get("/metrics").body().contains("dependent:1.0.0"));
            for (String bundle : updates.keySet()) {
                eventually()
                        .until(() -> restarted.get("/metrics").body().contains(bundle + ":1.0.0"));
            }
            restarted.terminate();
            assertThat(restarted.exitCode()).isZero();
        }
    }

    @Test
    @Exercises({
        "bondy.bundle.install",
        "bondy.bundle.rollback",
        "bondy.bundle.remove",
        "bondy.bundle.checkpoint.create",
        "bondy.bundle.checkpoint.restore"
    })
    void deploysThroughApiOnlyIfEnabledAndPermitted() throws Exception {
        assertThat(admin.call("bondy.bundle.install", (Object) jar("1", "work")).args().toString())
                .contains("is disabled");
        Files.writeString(router.etc(CONFIG), "timeout = 5s\napi.enabled = true\n");
        eventually()
                .until(
                        () ->
                                admin.call("bondy.bundle.remove", name)
                                        .args()
                                        .toString()
                                        .contains("is not granted"));
        assertRejected(
                admin, NOT_AUTHORIZED, "", "bondy.bundle.install", (Object) jar("1", "work"));
        assertRejected(admin, NOT_AUTHORIZED, "", "bondy.bundle.rollback", name);
        assertRejected(admin, NOT_AUTHORIZED, "", "bondy.bundle.checkpoint.create");
        admin.result(
                "bondy.grant.create",
                Map.of(
                        "roles",
                        List.of("admin"),
                        "permissions",
                        List.of("patchbay.deploy"),
                        "uri",
                        "bondy.bundle.",
                        "match",
                        "prefix"));

        admin.result("bondy.bundle.install", (Object) jar("1", "work"));
        assertRejected(admin, INVALID_VALUE, "", "bondy.bundle.rollback", name);
        admin.result("bondy.bundle.install", (Object) jar("2", "work"));
        assertRejected(admin, INVALID_VALUE, "jar", "bondy.bundle.install", (Object) new byte[9]);
        assertRejected(
                admin,
                INVALID_VALUE,
                "",
                "bondy.bundle.install",
                (Object) jar("3", "throw-in-start"));
        assertThat(runningVersions()).containsExactly("2.0.0");

        admin.result("bondy.bundle.rollback", name);
        assertThat(states()).containsExactlyInAnyOrder("2.0.0 active", "1.0.0 superseded");

        router.undeploy(name + "-1.0.0");
        eventually().until(() -> !states().contains("1.0.0 superseded"));
        admin.result("bondy.bundle.rollback", name);
        admin.result("bondy.bundle.rollback", name); // must not roll forward
        Object unused = Caller.dict(admin.result("bondy.bundle.checkpoint.create")).get("id");
        admin.result("bondy.bundle.checkpoint.restore", unused);
        assertThat(runningVersions()).containsExactly("1.0.0");

        admin.result("bondy.bundle.remove", name);
        assertThat(runningVersions()).isEmpty();
        assertRejected(admin, INVALID_VALUE, "", "bondy.bundle.remove", "io.patchbay.core");
    }

    @Test
    @Exercises({
        "bondy.feature.list",
        "bondy.feature.install",
        "bondy.feature.uninstall",
        "bondy.cluster.bundle.list",
        "bondy.feature.checkpoint.create",
        "bondy.feature.checkpoint.restore"
    })
    void changesFeaturesAndShowsNodesThatDiffer(@TempDir Path other) throws Exception {
        try (ManagedRouter peer = ManagedRouter.start(other, "PATCHBAY_NODE_NAME", "n2");
                Caller peerAdmin = peer.admin()) {
            peerAdmin.result("bondy.feature.uninstall", "webhook");
            peerAdmin.result("bondy.feature.uninstall", "bridge");
            assertThat(peerAdmin.result("bondy.feature.install", "webhook"))
                    .isEqualTo(Map.of("installed", List.of("bridge", "webhook")));
            peerAdmin.result("bondy.feature.install", "ubjson");
            assertRejected(peerAdmin, INVALID_VALUE, "", "bondy.feature.uninstall", "bridge");
            assertRejected(peerAdmin, INVALID_VALUE, "", "bondy.feature.uninstall", "core");
            assertRejected(
                    peerAdmin, INVALID_VALUE, "force", "bondy.feature.uninstall", "admin-api");
            peerAdmin.result("bondy.feature.uninstall", "gateway");
            peer.process().kill();
            peer.process().start();
            try (ManagedRouter third =
                            ManagedRouter.start(
                                    other.resolve("n3"),
                                    "PATCHBAY_NODE_NAME",
                                    "n3",
                                    "PATCHBAY_CLUSTER_SEEDS",
                                    "127.0.0.1:" + peer.process().port("cluster"));
                    Caller restarted = peer.admin()) {
                assertThat(Caller.list(restarted.result("bondy.feature.list")))
                        .map(Caller::dict)
                        .filteredOn(
                                feature -> !feature.get("installed").equals(feature.get("default")))
                        .extracting(feature -> feature.get("name"))
                        .containsExactly("gateway", "ubjson");
                eventually()
                        .untilAsserted(
                                () ->
                                        assertThat(differences(restarted))
                                                .containsExactly(
                                                        "io.patchbay.gateway.rest",
                                                        "io.patchbay.serializer.ubjson"));

                Cli cli = Cli.of(peer.process().base());
                assertThat(cli.expect(1, "bundle diff").out()).contains("ubjson");
                third.process().withFeature("gateway", false).withFeature("ubjson", true);

                eventually().until(() -> differences(restarted).isEmpty());
                rollOutBundle(cli, peer.process(), third.process());
                Object checkpoint = restarted.result("bondy.feature.checkpoint.create");
                assertThat(
                                restarted.result(
                                        "bondy.feature.checkpoint.restore",
                                        Caller.dict(checkpoint).get("id")))
                        .isEqualTo(Map.of());
                undoFeatureThatFailsOnSecondNode(cli, peer.process(), third.process());
            }
        }
    }

    private void rollOutBundle(Cli cli, RouterProcess first, RouterProcess second)
            throws Exception {
        Path upload = folder.resolve("upload.jar");
        // Built once, because the timestamps in a jar are part of its checksum.
        byte[] initial = jar("1", "work");
        for (RouterProcess node : List.of(first, second)) {
            Files.writeString(node.etc(CONFIG), "api.enabled = true\n");
            Files.write(node.deployed(name), initial);
            node.awaitLog("Installed bundle " + name);
            node.awaitLog(CONFIG);
        }
        Files.write(upload, jar("2", "work"));
        assertThat(cli.run("bundle install --cluster " + upload)).contains("n2, n3");

        Files.write(upload, jar("3", "throw-on-n3"));
        assertThat(cli.expect(1, "bundle install --cluster " + upload).err())
                .containsSubsequence("n2: done", "n2: restored", "on node n3", "scripted failure");
        assertRuns("2.0.0", first, second);

        cli.run("bundle rollback " + name);
        assertThat(cli.run("bundle rollback --cluster " + name)).contains("Completed on n3.");
        assertRuns("1.0.0", first, second);
    }

    private void assertRuns(String version, RouterProcess... nodes) throws Exception {
        for (RouterProcess node : nodes) {
            assertThat(node.get("/metrics").body())
                    .contains(name + ":" + version)
                    .doesNotContainPattern("patchbay_bundle_info.*reason=");
            assertThat(node.deployed(name + "-3.0.0")).doesNotExist();
        }
    }

    private static void undoFeatureThatFailsOnSecondNode(
            Cli cli, RouterProcess first, RouterProcess second) throws IOException {
        String before = Files.readString(first.etc("features.properties"));
        Files.writeString(second.etc("features.properties"), "bogus = true\n");

        assertThat(cli.expect(1, "feature install --cluster gateway").err())
                .containsSubsequence("n2: done", "n2: restored", "on node n3", "bogus");
        assertThat(first.etc("features.properties")).hasContent(before);
    }

    @Test
    void followsSymbolicLinksOfConfigMapVolume() throws IOException {
        Path deploy = router.base().resolve("deploy");
        for (String version : List.of("1.0.0", "2.0.0")) {
            Path directory = Files.createDirectory(deploy.resolve(".." + version));
            Files.write(directory.resolve("plugin.jar"), jar(version, "work"));
            Files.move(
                    Files.createSymbolicLink(deploy.resolve("..next"), directory),
                    deploy.resolve("..data"),
                    StandardCopyOption.ATOMIC_MOVE);
            if (!Files.exists(router.deployed(name))) {
                Files.createSymbolicLink(router.deployed(name), Path.of("..data/plugin.jar"));
            }
            awaitRunning(version);
        }
    }

    private static List<Object> differences(Caller caller) throws IOException {
        Object differences =
                Caller.dict(caller.result("bondy.cluster.bundle.list")).get("differences");
        return Caller.list(differences).stream()
                .map(bundle -> Caller.dict(bundle).get("name"))
                .toList();
    }

    private void install(byte[] jar) throws IOException {
        write(name, jar);
        router.awaitLog("Installed bundle " + name);
    }

    private static void write(String file, byte[] jar) throws IOException {
        Path temporary = Files.write(router.base().resolve("incoming"), jar);
        Files.move(temporary, router.deployed(file), StandardCopyOption.ATOMIC_MOVE);
    }

    private List<String> states() throws IOException {
        return Caller.list(admin.result("bondy.bundle.get", name)).stream()
                .map(Caller::dict)
                .map(bundle -> bundle.get("version") + " " + bundle.get("state"))
                .toList();
    }

    /** Returns the versions whose code is in service, regardless of what the deployer reports. */
    private List<String> runningVersions() throws Exception {
        String prefix = "scripted{id=\"" + name + ":";
        return router.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length(), line.lastIndexOf('"')))
                .toList();
    }

    private void awaitRunning(String... versions) {
        eventually().untilAsserted(() -> assertThat(runningVersions()).containsExactly(versions));
    }

    private byte[] jar(String version, String behavior) throws IOException {
        return build(
                Map.of("Bundle-Version", version, "Behavior", behavior, "Bundle-Activator", PLUGIN),
                "");
    }

    private byte[] component(String version, String behavior, String reference) throws IOException {
        return build(
                Map.of(
                        "Bundle-Version",
                        version,
                        "Behavior",
                        behavior,
                        "Service-Component",
                        "component.xml"),
                reference);
    }

    private byte[] library(String library, String version) throws IOException {
        return named(
                build(
                        Map.of(
                                "Bundle-Version",
                                version,
                                "Export-Package",
                                library + ";version=" + version),
                        ""),
                library);
    }

    private static byte[] named(byte[] jar, String symbolicName) throws IOException {
        return PluginJar.withHeader(jar, "Bundle-SymbolicName", symbolicName);
    }

    private byte[] build(Map<String, String> headers, String reference) throws IOException {
        var manifest = new Manifest();
        Map.of(
                        "Manifest-Version",
                        "1.0",
                        "Bundle-ManifestVersion",
                        "2",
                        "Bundle-SymbolicName",
                        name,
                        "Import-Package",
                        IMPORTS,
                        "DynamicImport-Package",
                        ACCESS)
                .forEach(manifest.getMainAttributes()::putValue);
        headers.forEach(manifest.getMainAttributes()::putValue);
        String descriptor =
                """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="%s">
                  <implementation class="%s"/>
                  <service><provide interface="io.patchbay.api.metrics.MetricSource"/></service>
                  %s
                </scr:component>
                """;
        var bytes = new ByteArrayOutputStream();
        try (var jar = new JarOutputStream(bytes, manifest)) {
            for (String type : List.of(PLUGIN, PLUGIN + "$Settings")) {
                String classFile = type.replace('.', '/') + ".class";
                jar.putNextEntry(new JarEntry(classFile));
                try (var content = ScriptedPlugin.class.getResourceAsStream("/" + classFile)) {
                    content.transferTo(jar);
                }
            }
            jar.putNextEntry(new JarEntry("component.xml"));
            jar.write(descriptor.formatted(name, PLUGIN, reference).getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }
}
