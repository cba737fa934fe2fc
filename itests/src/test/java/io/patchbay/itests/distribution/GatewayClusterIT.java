package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Tests the replication of API specifications, contracts and ticket revocations between two nodes.
 */
class GatewayClusterIT {
    private static final String API = "bondy.http_gateway.api.";

    @TempDir private Path folder;

    private final HttpClient http = HttpClient.newHttpClient();

    private ManagedRouter node(String name, String seeds) throws IOException {
        return ManagedRouter.start(
                folder.resolve(name), "PATCHBAY_NODE_NAME", name, "PATCHBAY_CLUSTER_SEEDS", seeds);
    }

    private int status(ManagedRouter node) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + node.process().port("http-public") + "/shared");
        return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void replicatesApiChangesAndTicketRevocation() throws Exception {
        try (ManagedRouter n1 = node("n1", "");
                ManagedRouter n2 = node("n2", "127.0.0.1:" + n1.process().port("cluster"));
                Caller admin1 = n1.admin();
                Caller admin2 = n2.admin()) {
            eventually().until(() -> admin1.call(API + "list").error() == null);
            eventually().until(() -> admin2.call(API + "list").error() == null);

            eventually()
                    .until(
                            () ->
                                    admin2.result("bondy.cluster.members")
                                            .equals(List.of("n1", "n2")));

            admin1.result(API + "load", spec());
            eventually().until(() -> status(n2) == 200);

            admin2.result(API + "delete", "com.example.shared");
            eventually().until(() -> status(n1) == 404);

            assertRevocationEndsRemoteSession(n1, admin1, n2);
            assertContractAppliesOnOtherNode(admin1, n2);
        }
    }

    private static void assertContractAppliesOnOtherNode(Caller admin, ManagedRouter other)
            throws IOException {
        var entry = Map.of("kind", "procedure", "uri", "add", "args_schema", Map.of("minItems", 2));
        admin.result(
                "bondy.interface.load",
                Map.of(
                        "id",
                        "math",
                        "realm",
                        ManagedRouter.REALM,
                        "validation",
                        "enforce",
                        "entries",
                        List.of(entry)));
        try (Caller caller = other.operator()) {
            eventually().until(() -> caller.call("add", 1).error().endsWith("invalid_argument"));

            admin.result("bondy.interface.delete", "math");

            eventually().until(() -> caller.call("add", 1).error().endsWith("no_such_procedure"));
        }
    }

    private static void assertRevocationEndsRemoteSession(
            ManagedRouter issuer, Caller admin, ManagedRouter remote) throws IOException {
        String realm = "com.tickets";
        List<String> methods = List.of("trust", "ticket");
        var sources =
                methods.stream()
                        .map(
                                method ->
                                        Map.of(
                                                "usernames",
                                                "all",
                                                "authmethod",
                                                method,
                                                "cidr",
                                                "127.0.0.0/8"))
                        .toList();
        var grant =
                Map.of(
                        "roles",
                        "all",
                        "permissions",
                        List.of("wamp.call", "bondy.issue"),
                        "uri",
                        "");
        admin.result(
                "bondy.realm.create",
                Map.of(
                        "uri",
                        realm,
                        "authmethods",
                        methods,
                        "users",
                        List.of(Map.of("username", "joe")),
                        "sources",
                        sources,
                        "grants",
                        List.of(grant)));
        try (Caller joe = issuer.caller(realm, "joe");
                Caller remoteAdmin = remote.admin();
                Client session =
                        Client.wrap(
                                RawSocketClientConnection.connect(
                                        remote.process().port("rawsocket-default"), Format.JSON),
                                Format.JSON)) {
            Object ticket = ((Map<?, ?>) joe.result("bondy.ticket.issue")).get("ticket");
            eventually()
                    .until(
                            () ->
                                    remoteAdmin.call("bondy.ticket.verify", realm, ticket).error()
                                            == null);
            session.send(
                    Wamp.HELLO,
                    realm,
                    Map.of(
                            "roles",
                            Map.of("caller", Map.of()),
                            "authmethods",
                            List.of("ticket"),
                            "authid",
                            "joe"));
            session.expect(Wamp.CHALLENGE);
            session.send(Wamp.AUTHENTICATE, ticket, Map.of());
            session.expect(Wamp.WELCOME);

            joe.result("bondy.ticket.revoke", ticket);

            assertThat(session.expect(Wamp.GOODBYE).get(2)).isEqualTo("wamp.close.killed");
        }
    }

    private static Map<String, Object> spec() {
        Map<String, Object> get =
                Map.of(
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of("on_result", Map.of("body", "here")));
        return Map.of(
                "id",
                "com.example.shared",
                "realm_uri",
                "com.acme",
                "versions",
                Map.of(
                        "1",
                        Map.of("base_path", "/", "paths", Map.of("/shared", Map.of("get", get)))));
    }
}
