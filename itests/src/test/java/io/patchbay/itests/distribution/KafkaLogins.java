package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.brokers.TokenServer;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.PluginJar;
import io.patchbay.itests.kafkalogin.LibraryLogin;
import io.patchbay.testsupport.TestCertificate;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * Consumes from Kafka over one link per authentication mechanism, while the bundles on which the
 * logins depend are replaced.
 */
final class KafkaLogins {
    private static final String KAFKA = "io.patchbay.bridge.kafka";
    private static final String LIBRARY = "com.example.login";
    private static final String TOPIC = "logins";

    private final KafkaBroker kafka;
    private final RouterProcess router;
    private final Map<String, Map<String, Object>> links = new HashMap<>();
    private long produced;

    KafkaLogins(KafkaBroker kafka, TestCertificate identity, RouterProcess router) {
        this.kafka = kafka;
        this.router = router;
        for (String sasl : List.of("plain", "scram-sha-256", "scram-sha-512")) {
            links.put(
                    sasl, sasl(kafka.saslEndpoint(), sasl, KafkaBroker.USER, KafkaBroker.PASSWORD));
        }
        Map<String, String> oauth =
                Map.of(
                        "token_url",
                        kafka.tokenServer().tokenUrl(),
                        "client_id",
                        TokenServer.CLIENT,
                        "client_secret",
                        TokenServer.SECRET);
        links.put("oauth", Map.of("endpoints", kafka.oauthEndpoint(), "oauth", oauth));
        links.put("library", sasl(kafka.saslEndpoint(), "plain", "unused", "unused"));
        links.get("library")
                .put(
                        "properties",
                        Map.of("sasl.client.callback.handler.class", LibraryLogin.class.getName()));
        links.put(
                "certificate",
                Map.of(
                        "endpoints", kafka.tlsEndpoint(),
                        "tls_ca_file", identity.certificate().toString(),
                        "tls_certificate_file", identity.certificate().toString(),
                        "tls_key_file", identity.key().toString()));
    }

    private static Map<String, Object> sasl(
            String endpoint, String sasl, String user, String password) {
        return new HashMap<>(
                Map.of(
                        "endpoints",
                        endpoint,
                        "sasl",
                        sasl,
                        "username",
                        user,
                        "password",
                        password));
    }

    void run() throws Exception {
        kafka.createTopic(TOPIC, 1);
        router.deploy(KAFKA);
        deploy("com.example.fragment", jar("com.example.fragment", "Fragment-Host: " + KAFKA));
        router.start();
        AdminClient admin = AdminClient.of(router);
        AdminClient.expect(
                400, admin.send("POST", "/bridge_links", AdminClient.ADMIN, link("library")));
        byte[] library = jar(LIBRARY, "Export-Package: " + LibraryLogin.class.getPackageName());
        deploy(LIBRARY, library);
        router.awaitLog("Installed", LIBRARY);
        for (String name : links.keySet()) {
            admin.sendOk("POST", "/bridge_links", link(name));
            admin.sendOk("POST", "/bridges", mapping(name));
        }
        assertAllConsume(admin);

        byte[] connector = PluginJar.withVersion(router.shipped(KAFKA), "0.2.0");
        replace(KAFKA, connector);
        assertAllConsume(admin);

        // A failed update activates the previous classes again.
        byte[] next = PluginJar.withHeader(connector, "Bundle-Version", "0.3.0");
        replace(KAFKA, PluginJar.withHeader(next, "Bundle-Activator", "com.example.Absent"));
        assertAllConsume(admin);

        replace(LIBRARY, PluginJar.withHeader(library, "Bundle-Version", "2.0.0"));
        assertAllConsume(admin);

        assertDeletionKeepsGroups(admin);
    }

    private Map<String, Object> link(String name) {
        var link = new HashMap<>(links.get(name));
        link.putAll(Map.of("name", name, "connector", "kafka"));
        return link;
    }

    private static Map<String, Object> mapping(String link) {
        return Map.of(
                "name",
                "login-" + link,
                "link",
                link,
                "from",
                Map.of("topics", TOPIC),
                "action",
                Map.of("realm", "realm1", "topic", "com.example.login"));
    }

    private void replace(String bundle, byte[] jar) throws IOException {
        router.markLog();
        deploy(bundle, jar);
        links.keySet().forEach(name -> router.awaitLog("Link " + name + " is closed"));
    }

    private void deploy(String bundle, byte[] jar) throws IOException {
        Path incoming = Files.write(router.base().resolve("incoming"), jar);
        Files.move(incoming, router.deployed(bundle), ATOMIC_MOVE);
    }

    private void assertAllConsume(AdminClient admin) {
        kafka.produce(TOPIC, Long.toString(++produced));
        for (String name : links.keySet()) {
            String path = "/bridges/login-" + name + "/status";
            eventually()
                    .untilAsserted(
                            () ->
                                    assertThat(Caller.dict(admin.sendOk("GET", path)))
                                            .satisfies(
                                                    it ->
                                                            assertThat(
                                                                            ((Number)
                                                                                            it.get(
                                                                                                    "delivered"))
                                                                                    .longValue())
                                                                    .as("%s", it)
                                                                    .isEqualTo(produced)));
        }
    }

    private void assertDeletionKeepsGroups(AdminClient admin) throws Exception {
        try (Admin broker = Admin.create(Map.of("bootstrap.servers", kafka.plainEndpoint()))) {
            assertThat(groups(broker)).hasSameSizeAs(links.keySet());
            for (String name : links.keySet()) {
                admin.sendOk("DELETE", "/bridges/login-" + name);
                admin.sendOk("DELETE", "/bridge_links/" + name);
            }
            for (String name : links.keySet()) {
                router.awaitLog("no longer using consumer group patchbay-login-" + name);
            }
            assertThat(groups(broker)).hasSameSizeAs(links.keySet());
        }
    }

    private static List<String> groups(Admin broker) throws Exception {
        return broker.listGroups().all().get().stream()
                .map(GroupListing::groupId)
                .filter(group -> group.startsWith("patchbay-login-"))
                .toList();
    }

    /** Returns a bundle with the library's class. Like a plain jar, it imports nothing. */
    private static byte[] jar(String name, String header) throws IOException {
        String manifest =
                "Manifest-Version: 1.0\nBundle-ManifestVersion: 2\nBundle-SymbolicName: %s\n%s\n"
                        .formatted(name, header);
        String file = LibraryLogin.class.getName().replace('.', '/') + ".class";
        var bytes = new ByteArrayOutputStream();
        try (var jar =
                        new JarOutputStream(
                                bytes,
                                new Manifest(new ByteArrayInputStream(manifest.getBytes(UTF_8))));
                InputStream code = LibraryLogin.class.getResourceAsStream("/" + file)) {
            jar.putNextEntry(new JarEntry(file));
            code.transferTo(jar);
        }
        return bytes.toByteArray();
    }
}
