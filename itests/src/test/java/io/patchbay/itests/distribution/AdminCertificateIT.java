package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.AdminClient.ADMIN;
import static io.patchbay.itests.distribution.AdminClient.PASSWORD;
import static io.patchbay.itests.distribution.AdminClient.expect;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests client certificate authentication on the admin API. */
class AdminCertificateIT {
    private static final String REALMS =
            """
            [{"uri": "com.leapsight.bondy", "authmethods": ["password", "tls"],
              "groups": [{"name": "observers"}],
              "users": [{"username": "olga", "groups": ["observers"]}, {"username": "paul"}],
              "sources": [
                {"usernames": ["olga", "paul"], "authmethod": "tls", "cidr": "127.0.0.0/8"}],
              "grants": [{"roles": ["observers"], "permissions": ["wamp.call"],
                "uri": "bondy.realm.list"}]}]
            """;

    @TempDir private static Path folder;

    private static RouterProcess router;
    private static TestCertificate server;
    private static final Map<String, TestCertificate> IDENTITIES = new HashMap<>();

    @BeforeAll
    static void start() throws Exception {
        server = TestCertificate.create(folder, "router");
        for (String name : List.of("olga", "paul", "nobody", "stranger")) {
            IDENTITIES.put(name, TestCertificate.create(folder, name));
        }
        Path authorities = folder.resolve("authorities.crt");
        for (String name : List.of("olga", "paul", "nobody")) {
            Files.writeString(
                    authorities,
                    Files.readString(IDENTITIES.get(name).certificate()),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
        router = RouterProcess.in(folder).withEnv("PATCHBAY_ADMIN_PASSWORD", PASSWORD);
        Files.writeString(router.etc("realms.json"), REALMS);
        // The paths are relative to the base directory, which is not the working directory.
        Files.writeString(
                router.etc("io.patchbay.http-admin.cfg"),
                """
                tls.certificate.file = %s
                tls.key.file = %s
                tls.client.ca.file = %s
                tls.client.auth = want
                """
                        .formatted(
                                router.base().relativize(server.certificate()),
                                router.base().relativize(server.key()),
                                router.base().relativize(authorities)),
                StandardOpenOption.APPEND);
        router.start();
    }

    @AfterAll
    static void stop() {
        if (router != null) {
            router.close();
        }
    }

    /** Returns a client that presents the certificate for the given name. */
    private static AdminClient clientFor(String name) throws Exception {
        HttpClient client =
                HttpClient.newBuilder().sslContext(IDENTITIES.get(name).trusting(server)).build();
        return new AdminClient(client, "https://127.0.0.1:" + router.port("http-admin"));
    }

    @Test
    void authenticatesWithClientCertificate() throws Exception {
        assertThat(expect(200, clientFor("olga").send("GET", "/realms", "", null)).toString())
                .contains("com.leapsight.bondy");
    }

    @Test
    void commandLineTrustsLocalListenerAndLogsInWithCertificate() {
        Cli cli = Cli.of(router.base());
        TestCertificate olga = IDENTITIES.get("olga");
        String remote = "realm list --admin-url https://127.0.0.1:" + router.port("http-admin");

        assertThat(cli.run("realm list")).contains("master\t");
        assertThat(cli.expect(3, remote).err()).contains("--tls-ca");
        cli.run(
                "%s --tls-ca '%s' --tls-cert '%s' --tls-key '%s'"
                        .formatted(remote, server.certificate(), olga.certificate(), olga.key()));
    }

    @Test
    void rejectsUnauthorizedAndUnknownUsers() throws Exception {
        expect(403, clientFor("olga").send("GET", "/realms/com.leapsight.bondy", "", null));
        expect(403, clientFor("paul").send("GET", "/realms", "", null));
        expect(401, clientFor("nobody").send("GET", "/realms", "", null));
    }

    @Test
    void ignoresUntrustedCertificateAndPrefersPassword() throws Exception {
        expect(401, clientFor("stranger").send("GET", "/realms", "", null));

        expect(200, clientFor("paul").send("GET", "/realms", ADMIN, null));
        expect(401, clientFor("olga").send("GET", "/realms", "admin:wrong horse", null));
    }
}
