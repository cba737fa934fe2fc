package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.WebSocketClientConnection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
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
                  publish: {type: publisher, realm: shop}
                  call: {type: caller, realm: shop, role: clerk}
                  remote: {type: caller, realm: shop, role: trusted, options: {require_ip: [192.0.2.1]}}
                  meta: {type: caller, realm: shop, role: trusted}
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
            try (HttpClient http = HttpClient.newHttpClient()) {
                URI below = URI.create("ws://" + site.getAuthority() + "/ws/any/path");
                http.newWebSocketBuilder()
                        .subprotocols("wamp.2.json")
                        .buildAsync(below, new WebSocket.Listener() {})
                        .join()
                        .abort();
            }
            checkHttpServices(site);
        }
    }

    private static void checkHttpServices(URI site) throws Exception {
        String event =
                "{'topic': 'shop.news', 'args': [1], 'options': {'exclude_authid': ['joe'], 'exclude': null}}";
        String orders = "{'procedure': 'shop.admin.orders', 'kwargs': {'a': 1}}";
        assertThat(post(site, "publish", event)).matches("200 \\{'id':\\d+}");
        assertThat(post(site, "publish/below", "{'topic': 'shop.news'}")).startsWith("200 {'id':");
        assertThat(post(site, "publish", "{}")).startsWith("400");
        assertThat(post(site, "call", orders))
                .startsWith("200")
                .contains("'error':'wamp.error.no_such_procedure'");
        assertThat(post(site, "call", "{'procedure': 'shop.news'}")).contains(NOT_AUTHORIZED);
        assertThat(post(site, "meta", "{'procedure': 'wamp.session.count'}"))
                .matches("200 \\{'args':\\[\\d+]}");
        assertThat(post(site, "remote", orders)).matches("40[13] .*");
    }

    /** Returns the status and body of the response. Single quotes stand for double quotes. */
    private static String post(URI site, String path, String json) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(site.resolve(path))
                        .header("content-type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                        .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            var response = client.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body().replace('"', '\'');
        }
    }

    private static String text(InputStream stream) throws Exception {
        try (stream) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
