package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.ManagedRouter.assertRejected;
import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.distribution.OutboundUsers.User;
import io.patchbay.testsupport.TestCertificate;
import io.patchbay.testsupport.TestPeer;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Runs every user of the outbound layer against the same peers. */
class OutboundIT {
    @TempDir private static Path folder;
    private static ManagedRouter router;
    private static OutboundUsers users;
    private static TestCertificate authority;
    private static TestCertificate server;

    @BeforeAll
    static void start() throws Exception {
        authority = TestCertificate.create(folder.resolve("pki"), "authority");
        server = authority.issue(folder.resolve("pki"), "server");
        router = ManagedRouter.start(Files.createDirectory(folder.resolve("router")));
        users = new OutboundUsers(router);
    }

    @AfterAll
    static void stop() throws Exception {
        if (users != null) {
            users.close();
        }
        if (router != null) {
            router.close();
        }
    }

    private static Map<String, Object> trusting() {
        return new HashMap<>(Map.of("tls_ca_file", authority.certificate().toString()));
    }

    private static void assertReports(
            User user, TestPeer peer, Map<String, Object> settings, String cause) throws Exception {
        try (peer;
                OutboundUsers.Running running = users.start(user, peer, settings)) {
            eventually().untilAsserted(() -> assertThat(running.use("a")).contains(cause));
        }
    }

    private static void useUntil(OutboundUsers.Running running, Callable<Boolean> condition) {
        eventually()
                .untilAsserted(
                        () -> {
                            String errors = running.use("a");
                            assertThat(condition.call()).as(errors).isTrue();
                        });
    }

    @ParameterizedTest
    @EnumSource
    void namesUnknownCa(User user) throws Exception {
        assertReports(user, TestPeer.https(server, null), Map.of(), "unknown CA (CN=authority)");
    }

    @ParameterizedTest
    @EnumSource
    void namesMissingClientCertificate(User user) throws Exception {
        TestPeer peer = TestPeer.https(server, authority);
        assertReports(user, peer, trusting(), "asked for a client certificate");
    }

    @ParameterizedTest
    @EnumSource
    void namesWrongProtocol(User user) throws Exception {
        String hint = user == User.KAFKA ? "listener with TLS" : "check that the port uses TLS";
        assertReports(user, TestPeer.http(), trusting(), hint);
    }

    @ParameterizedTest
    @EnumSource
    void givesUpOnStalledPeer(User user) throws Exception {
        Map<String, Object> settings = trusting();
        settings.put("connect_timeout", "200ms");
        if (user == User.KAFKA) {
            settings.put("timeout", "200ms");
        }
        assertReports(user, TestPeer.stalled(), settings, "timed out");
    }

    @ParameterizedTest
    @EnumSource
    void usesRenewedCertificateAndSecretWithPrivateCa(User user) throws Exception {
        Path directory = Files.createDirectory(folder.resolve(user.name()));
        TestCertificate used = authority.issue(directory, "first");
        TestCertificate renewed = authority.issue(directory, "second");
        Path secret = router.process().etc("secrets").resolve(user.name());
        Files.createDirectories(secret.getParent());
        Files.writeString(secret, "old");
        Map<String, Object> settings = trusting();
        settings.put("tls_certificate_file", used.certificate().toString());
        settings.put("tls_key_file", used.key().toString());
        if (user.sendsHeaders()) {
            settings.put("headers", Map.of("x-key", "Key $[secret:" + user + "]"));
        }
        try (TestPeer peer = TestPeer.https(server, authority);
                OutboundUsers.Running running = users.start(user, peer, settings)) {
            peer.respond(request -> TestPeer.response(503, ""));
            useUntil(running, () -> peer.clients().contains("CN=first"));
            assertThat(router.process().get("/metrics").body())
                    .containsPattern("outbound_certificate_expiry_seconds.*" + running.label());

            Files.copy(renewed.key(), used.key(), REPLACE_EXISTING);
            Files.copy(renewed.certificate(), used.certificate(), REPLACE_EXISTING);
            useUntil(running, () -> peer.clients().contains("CN=second"));

            if (user.sendsHeaders()) {
                Files.writeString(secret, "new");
                useUntil(running, () -> keys(peer).contains("Key new"));
                assertThat(keys(peer)).containsOnly("Key old", "Key new");
            }
        }
    }

    private static List<String> keys(TestPeer peer) {
        return peer.requests().stream().map(request -> request.headers().get("x-key")).toList();
    }

    /** The other users put no value of a client into a URL. */
    @ParameterizedTest
    @EnumSource(names = {"WEBHOOK", "FORWARD", "RPC_GATEWAY", "SCHEMA_REGISTRY"})
    void keepsHostileValuesInTheirPathSegment(User user) throws Exception {
        try (TestPeer peer = TestPeer.https(server, null);
                OutboundUsers.Running running = users.start(user, peer, trusting())) {
            // For a schema registry, this ends the retries of a record.
            String rejection = "{\"error_code\": 40401, \"message\": \"no such subject\"}";
            peer.respond(request -> TestPeer.response(422, rejection));
            useUntil(running, () -> !peer.requests().isEmpty());
            String expected = peer.requests().getFirst().target().replace("/a", "/[^/?# ]+");

            for (String value :
                    List.of(
                            "..",
                            "../../x",
                            "%2e%2e%2fx",
                            "..\\x",
                            "x?y=1#",
                            "x\r\ny: 1",
                            "last")) {
                running.use(value);
            }
            eventually().until(() -> peer.requests().toString().contains("last"));

            assertThat(peer.requests())
                    .extracting(TestPeer.Request::target)
                    .allMatch(target -> target.matches(expected))
                    .noneMatch(target -> target.matches("(?i).*(/\\.\\.(/|$)|%2f|%5c).*"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"WEBHOOK", "KAFKA", "MQTT"})
    void testOfLinkNamesTheCause(User user) throws Exception {
        try (TestPeer peer = TestPeer.https(server, null);
                Caller admin = router.admin()) {
            Map<String, Object> link = OutboundUsers.link(user, "trial", peer, Map.of());

            assertThat(admin.call("bondy.bridge.link.test", link).toString())
                    .contains("the test of link trial failed", "unknown CA")
                    .doesNotContain("failed in test");
        }
    }

    /** Each of these documents can name files and secrets of the node. */
    @Test
    void administratorOfRealmCannotSupplySettings() throws Exception {
        String denied = ManagedRouter.NOT_AUTHORIZED;
        try (Caller tenant = router.operator()) {
            for (String name :
                    List.of(
                            "bridge.link.add",
                            "bridge.link.test",
                            "bridge.add",
                            "bridge.check",
                            "http_gateway.api.load",
                            "http_gateway.api.validate",
                            "router.bridge.add")) {
                assertRejected(tenant, denied, "", "bondy." + name, Map.of());
            }
            for (String name : List.of("realm.update", "rpc_gateway.service.load")) {
                assertRejected(tenant, denied, "", "bondy." + name, ManagedRouter.REALM, Map.of());
            }
        }
    }
}
