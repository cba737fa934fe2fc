package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** Tests {@code patchbay config} and {@code patchbay doctor} without a running router. */
class ConfigCommandsIT {
    @TempDir private Path folder;
    private RouterProcess instance;
    private Cli cli;

    @BeforeEach
    void copyShippedConfiguration() throws Exception {
        instance = RouterProcess.in(folder);
        cli = Cli.of(instance.base());
    }

    @Test
    void acceptsShippedConfigurationWithoutWritingFiles() {
        assertThat(cli.run("config check").lines()).singleElement().asString().endsWith("is valid");
        assertThat(instance.base().toFile().list()).containsExactlyInAnyOrder("etc", "deploy");
    }

    @Test
    void reportsErrorInEveryFile() throws Exception {
        Map<String, String> files =
                Map.ofEntries(
                        Map.entry("io.patchbay.auth.jwt-a.cfg", "isuer = a"),
                        Map.entry("io.patchbay.cluster.cfg", "nodes.min = -1"),
                        Map.entry("io.patchbay.core.cfg", "request.ids = random"),
                        Map.entry("io.patchbay.deployer.cfg", "timeout = 0"),
                        Map.entry("io.patchbay.gateway.outbound.cfg", "typo = 1"),
                        Map.entry("io.patchbay.http-public.cfg", "port = 70000"),
                        Map.entry("io.patchbay.identity.endpoints-a.cfg", "base.path = relative"),
                        Map.entry("io.patchbay.net.cfg", "threads = $[env:UNSET]"),
                        Map.entry("io.patchbay.relay.cfg", "relay.hub.typo = 1"),
                        Map.entry("io.patchbay.store.cfg", "value.limit = big"),
                        Map.entry("io.patchbay.stroe.cfg", ""),
                        Map.entry("io.patchbay.transport.longpoll.cfg", "path = relative"),
                        Map.entry(
                                "io.patchbay.transport.rawsocket-default.cfg",
                                "port = 1\nport = 2"),
                        Map.entry("io.patchbay.transport.sse.cfg", "heartbeat.interval = often"),
                        Map.entry("io.patchbay.transport.websocket.cfg", "path = relative"),
                        Map.entry("logging.properties", "level = LOUD"),
                        Map.entry("patchbay.properties", "port.offset = -1"),
                        Map.entry("apis.json", "{\"id\": \"a\"}"),
                        Map.entry("bridges.json", "{\"link\": []}"),
                        Map.entry("realms.json", "[{\"uri\": \"a\", \"user\": []}]"));
        for (var file : files.entrySet()) {
            Files.writeString(instance.etc(file.getKey()), file.getValue());
        }

        String report = cli.expect(1, "config check").out();

        assertThat(files.keySet())
                .allSatisfy(name -> assertThat(report).containsPattern("(?m)^error .*" + name));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    /ulr; `connector`: `http`, `url`: `http://a`, `ulr`: 1;
                    /tls_ca_file; `connector`: `http`, `url`: `https://a`, `tls_ca_file`: `etc/features.properties`;
                    /from; `connector`: `http`, `url`: `http://a`; `from`: {}, `action`: {`realm`: `a`}
                    /action/value; `connector`: `http`, `url`: `http://a`; `match`: {`realm`: `a`, `topic`: `a`}, `action`: {`value`: `{{event |> hed}}`}
                    /properties/linger.ms; `connector`: `kafka`, `endpoints`: [`a:1`], `properties`: {`linger.ms`: `soon`};
                    /action/topic; `connector`: `kafka`, `endpoints`: [`a:1`]; `match`: {`realm`: `a`, `topic`: `a`}, `action`: {`topic`: `a/b`}
                    /action/options/qos; `connector`: `mqtt`, `endpoint`: `a:1`; `match`: {`realm`: `a`, `topic`: `a`}, `action`: {`options`: {`qos`: 3}}
                    /from/encoding/schema_file; `connector`: `mqtt`, `endpoint`: `a:1`; `from`: {`topics`: [`a`], `encoding`: {`type`: `avro`, `schema_file`: `etc/features.properties`}}, `action`: {`realm`: `a`}
                    """)
    void rejectsWhatConnectorsAndConvertersReject(String pointer, String link, String mapping)
            throws Exception {
        writeBridges(
                "{`links`: [{`name`: `erp`, %s}], `mappings`: [%s]}"
                        .formatted(
                                link, mapping == null ? "" : "{`link`: `erp`, " + mapping + "}"));

        assertThat(cli.expect(1, "config check").out())
                .containsPattern("(?m)^error .*bridges.json: .*" + pointer);
    }

    @Test
    void acceptsValidBridgesWithUnavailableSecretWithoutWritingFiles() throws Exception {
        Files.copy(TestCertificate.create(folder, "ca").certificate(), instance.etc("ca.pem"));
        Files.writeString(instance.etc("order.avsc"), "\"string\"");
        Files.writeString(
                instance.etc("order.proto"),
                """
                syntax = "proto3";
                import "google/protobuf/timestamp.proto";
                message Order { google.protobuf.Timestamp time = 1; }
                """);
        writeBridges(
                """
                {`links`: [{`name`: `http`, `url`: `$[secret:absent]`, `tls_ca_file`: `etc/ca.pem`},
                           {`name`: `mqtt`, `endpoint`: `a:1`},
                           {`name`: `kafka`, `endpoints`: [`a:1`], `properties`: {`linger.ms`: 1,
                            `partitioner.class`: `org.apache.kafka.clients.producer.RoundRobinPartitioner`}}],
                 `mappings`: [{`link`: `kafka`, `match`: {`realm`: `a`, `topic`: `a`},
                               `action`: {`options`: {`encoding`: {`type`: `avro`, `schema_file`: `etc/order.avsc`}}}},
                              {`link`: `mqtt`, `action`: {`realm`: `a`},
                               `from`: {`topics`: [`a`], `encoding`: {`type`: `protobuf`, `schema_file`: `etc/order.proto`, `message`: `Order`}}}]}
                """);

        assertThat(cli.run("config check").lines()).singleElement().asString().endsWith("is valid");
        assertThat(instance.base().resolve("data")).doesNotExist();
    }

    @Test
    void onlyWarnsAboutMissingConnector() throws Exception {
        writeBridges("{`links`: [{`name`: `erp`, `connector`: `acme`}]}");

        assertThat(cli.run("config check")).startsWith("warning").contains("acme");
    }

    private void writeBridges(String json) throws IOException {
        Files.writeString(
                instance.etc("features.properties"),
                "kafka = true\nmqtt = true\navro = true\nprotobuf = true");
        Files.writeString(instance.etc("bridges.json"), json.replace('`', '"'));
    }

    @Test
    void onlyWarnsAboutReferenceToStoredRecord() throws Exception {
        Files.writeString(
                instance.etc("realms.json"),
                """
            [{"uri": "com.leapsight.bondy", "users": [{"username": "ops", "groups": ["bondy.administrators"]}]}]
            """);

        assertThat(cli.run("config check")).startsWith("warning").contains("bondy.administrators");
    }

    @Test
    void showsOriginOfEachValueAndRedactsSecrets() throws Exception {
        Files.writeString(instance.etc("io.patchbay.relay.cfg"), "relay.hub.password = hidden");
        Files.writeString(instance.etc("io.patchbay.http-public.cfg"), "allowed.hosts = shop");

        assertThat(cli.withEnv("PATCHBAY_ADMIN_PORT", "9000").run("config show").lines())
                .contains(
                        "io.patchbay.http-admin.cfg\tport\t$PATCHBAY_ADMIN_PORT\t9000",
                        "io.patchbay.http-admin.cfg\tconnections.max\tfile\t1000",
                        "io.patchbay.http-admin.cfg\ttls.protocols\tdefault\tTLSv1.3,TLSv1.2",
                        "io.patchbay.relay.cfg\trelay.hub.password\tfile\t***",
                        "io.patchbay.http-public.cfg\tallowed.hosts\tfile\tshop",
                        "features.properties\tmqtt\tdefault\tfalse");
    }

    @Test
    void doctorReportsProblemsWithFixes() throws Exception {
        TestCertificate server = TestCertificate.create(folder, "server");
        TestCertificate other = TestCertificate.create(folder, "other");
        Files.setPosixFilePermissions(other.key(), PosixFilePermissions.fromString("rw-r--r--"));
        Files.writeString(
                Files.createDirectories(instance.base().resolve("data/store")).resolve("unrelated"),
                "");
        try (var occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Files.writeString(
                    instance.etc("io.patchbay.http-public.cfg"),
                    "port = %d\ntls.certificate.file = %s\ntls.key.file = %s\n"
                            .formatted(occupied.getLocalPort(), server.certificate(), other.key()));
            Instant tenDaysAgo = Instant.now().minus(Duration.ofDays(10));
            Files.writeString(
                    instance.etc("io.patchbay.http-renewed.cfg"),
                    "port = 0\n"
                            + TestCertificate.validFrom(folder, "renewed", tenDaysAgo).settings());
            Cli small = cli.withEnv("JAVA_OPTS", "-Xmx64m");
            for (String listener : new String[] {"ADMIN", "RAWSOCKET", "CLUSTER"}) {
                small = small.withEnv("PATCHBAY_" + listener + "_PORT", "0");
            }

            assertThat(small.expect(1, "doctor").out())
                    .containsPattern(
                            "error +ports .*:"
                                    + occupied.getLocalPort()
                                    + ".*\n +Fix: stop the other process")
                    .containsPattern("warning +permissions .*other.*\n +Fix: chmod")
                    .containsPattern("warning +heap .* 64 MiB.*\n +Fix: set JAVA_OPTS")
                    .containsPattern("error +certificates .*does not match")
                    .containsPattern("ok +certificates .*renewed.crt expires")
                    .containsPattern("error +store ");
        }
    }
}
