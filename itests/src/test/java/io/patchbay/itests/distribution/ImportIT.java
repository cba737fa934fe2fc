package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.WebSocketClientConnection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs a router on the output of {@code patchbay import crossbar}. */
class ImportIT {
    private static final String NOT_AUTHORIZED = "wamp.error.not_authorized";
    private static final String CONFIG =
            """
            version: 2
            workers:
            - type: router
              realms:
              - name: shop
                roles:
                - name: anonymous
                  permissions:
                  - {uri: "*", allow: {call: true, publish: true}}
                  - {uri: shop.admin., match: prefix, allow: {publish: true}}
                  - {uri: shop.admin.feedback, match: exact, allow: {call: true}}
                - name: clerk
                  permissions:
                  - {uri: shop.admin., match: prefix, allow: {call: true}}
              components:
              - {type: class, classname: shop.Backend, realm: shop, role: trusted}
              transports:
              - type: rawsocket
                endpoint: {type: tcp, interface: 127.0.0.1, port: 0}
              - type: web
                endpoint: {type: tcp, interface: 127.0.0.1, port: 0}
                paths:
                  /: {type: static, directory: www}
                  ws: {type: websocket, auth: {anonymous: {type: static, role: clerk}}}
                  internal: {type: websocket, auth: {anonymous: {type: static, role: trusted}}}
                  lp: {type: longpoll}
            """;
    private static final String API =
            """
            [{"id": "shop", "name": "shop", "host": "_", "realm_uri": "shop", "versions": {"1": {"base_path": "/api",
              "paths": {"/status": {"get": {"action": {"type": "static", "body": "open"},
                "response": {"on_result": {"body": "open"}, "on_error": {"body": "error"}}}}}}}}]
            """;

    @TempDir private Path folder;

    @Test
    void routerEnforcesImportedPermissionsAndServesFilesBesideApis() throws Exception {
        Path config = Files.writeString(folder.resolve("config.yaml"), CONFIG);
        Files.writeString(
                Files.createDirectory(folder.resolve("www")).resolve("index.html"), "home");
        Path base = folder.resolve("imported");

        try (RouterProcess router =
                RouterProcess.in(folder).withEnv("PATCHBAY_BASE", base.toString())) {
            ProcessBuilder command = router.script("import");
            command.command()
                    .addAll(List.of("crossbar", config.toString(), "--output", base.toString()));
            Process tool = command.start();
            assertThat(text(tool.getInputStream())).contains("shop.Backend", "component-1.env");
            assertThat(tool.waitFor()).isZero();
            Files.writeString(base.resolve("etc/apis.json"), API);
            router.start();

            try (Caller client =
                    Caller.join(router.port("rawsocket-default"), "shop", "anonymous")) {
                assertThat(client.call("shop.news").error())
                        .isEqualTo("wamp.error.no_such_procedure");
                assertThat(client.call("shop.admin.feedback").error())
                        .isEqualTo("wamp.error.no_such_procedure");
                assertThat(client.call("shop.admin.orders").error()).isEqualTo(NOT_AUTHORIZED);
                assertThat(client.call("shop.admin.feedback.x").error()).isEqualTo(NOT_AUTHORIZED);
                assertThat(client.call("bondy.user.list", "shop").error())
                        .isEqualTo(NOT_AUTHORIZED);
            }
            try (Caller clerk =
                    Caller.join(
                            WebSocketClientConnection.connect(
                                    router.port("http-public"), Format.JSON),
                            "shop",
                            "anonymous")) {
                assertThat(clerk.call("shop.admin.orders").error())
                        .isEqualTo("wamp.error.no_such_procedure");
                assertThat(clerk.call("shop.news").error()).isEqualTo(NOT_AUTHORIZED);
            }
            URI site = URI.create("http://127.0.0.1:" + router.port("http-public") + "/");
            assertThat(text(site.toURL().openStream())).isEqualTo("home");
            assertThat(text(site.resolve("api/status").toURL().openStream())).contains("open");
        }
    }

    private static String text(InputStream stream) throws Exception {
        try (stream) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
