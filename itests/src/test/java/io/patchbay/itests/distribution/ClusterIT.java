package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.AdminClient.ADMIN;
import static io.patchbay.itests.distribution.AdminClient.PASSWORD;
import static io.patchbay.itests.distribution.AdminClient.expect;
import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Tests routing, presence and replication in a three-node cluster formed from one seed. */
@Tag("smoke")
class ClusterIT {
    private static final String PROCEDURE = "com.example.where";
    private static final String TOPIC = "com.example.news";
    private static final String REALM = "com.everywhere";
    private static final String MISSED_REALM = "com.created.meanwhile";
    private static final String USER = "traveller";

    @TempDir private Path folder;
    private final List<RouterProcess> nodes = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        RouterProcess first = node("n1", "").start();
        String seed = "127.0.0.1:" + first.port("cluster");
        CompletableFuture<RouterProcess> second = startAsync(node("n2", seed));
        nodes.addAll(List.of(first, node("n3", seed).start(), second.join()));
    }

    @AfterEach
    void stop() {
        nodes.forEach(RouterProcess::close);
    }

    private RouterProcess node(String name, String seeds) throws IOException {
        return RouterProcess.in(folder.resolve(name))
                .withEnv("PATCHBAY_NODE_NAME", name)
                .withEnv("PATCHBAY_CLUSTER_SEEDS", seeds)
                .withEnv("PATCHBAY_ADMIN_PASSWORD", PASSWORD);
    }

    private static CompletableFuture<RouterProcess> startAsync(RouterProcess node) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return node.start();
                    } catch (IOException e) {
                        throw new AssertionError(e);
                    }
                });
    }

    private static Client client(RouterProcess node) throws IOException {
        return Client.overRawSocket(node.port("rawsocket-default"), Format.JSON);
    }

    /** Starts a callee that returns the given string until it is closed. */
    private static Client callee(RouterProcess node, String result) throws IOException {
        Client callee = client(node);
        callee.register(PROCEDURE);
        Background.start(() -> serve(callee, result));
        return callee;
    }

    private static void serve(Client callee, String result) {
        try {
            List<Object> message = callee.receive();
            while (message != null) {
                if ((long) message.get(0) == Wamp.INVOCATION) {
                    callee.send(Wamp.YIELD, message.get(1), Map.of(), List.of(result));
                }
                message = callee.receive();
            }
        } catch (IOException closed) {
            // Expected when the test closes the client.
        }
    }

    private static Object call(Client caller) throws IOException {
        caller.request(Wamp.CALL, Map.of(), PROCEDURE);
        List<Object> response = caller.receive();
        return (long) response.get(0) == Wamp.RESULT ? ((List<?>) response.get(3)).get(0) : "";
    }

    @Test
    void routesAndReplicatesAcrossNodesAndRecoversAfterCrash() throws Exception {
        RouterProcess first = nodes.get(0);
        RouterProcess second = nodes.get(1);
        RouterProcess third = nodes.get(2);
        try (Client caller = client(second);
                Client publisher = client(third);
                Client member = client(second)) {
            try (Client callee = callee(first, "first");
                    Client remoteMember = client(first);
                    Client subscriber = client(first)) {
                eventually().until(() -> call(caller).equals("first"));
                long subscription = subscriber.subscribe(TOPIC);
                var received = CompletableFuture.supplyAsync(() -> event(subscriber));
                eventually()
                        .until(
                                () -> {
                                    publisher.request(Wamp.PUBLISH, Map.of(), TOPIC);
                                    return received.isDone();
                                });
                assertThat(received.join()).isEqualTo(subscription);

                AdminClient admin = AdminClient.of(first);
                addRealm(admin, REALM);
                eventually().until(() -> canJoin(second, REALM) && canJoin(third, REALM));
                assertUserChangesEndSessions(admin, second);
                assertThat(callee.session()).isPositive();

                enter(member, "second");
                enter(remoteMember, "first");
                eventually().until(() -> names(member).equals(Set.of("first", "second")));
                first.kill();
            }
            eventually().until(() -> names(member).equals(Set.of("second")));
            eventually().until(() -> call(caller).equals(""));

            addRealm(AdminClient.of(second), MISSED_REALM);
            first.start();

            try (Client callee = callee(first, "again")) {
                eventually().until(() -> call(caller).equals("again"));
                assertThat(callee.session()).isPositive();
            }
            eventually().until(() -> canJoin(first, MISSED_REALM));
        }
    }

    private static void enter(Client member, String name) throws IOException {
        member.request(
                Wamp.CALL, Map.of(), "wamp.presence.enter", List.of(TOPIC, Map.of("name", name)));
        member.expect(Wamp.RESULT);
    }

    /** Returns the names of the members that are present in the topic. */
    private static Set<Object> names(Client reader) throws IOException {
        reader.request(Wamp.CALL, Map.of(), "wamp.presence.read", List.of(TOPIC));
        var page = (Map<?, ?>) ((List<?>) reader.expect(Wamp.RESULT).get(3)).getFirst();
        var names = new HashSet<Object>();
        for (Object member : (List<?>) page.get("members")) {
            names.add(((Map<?, ?>) ((Map<?, ?>) member).get("data")).get("name"));
        }
        return names;
    }

    private static Object event(Client subscriber) {
        try {
            return subscriber.expect(Wamp.EVENT).get(1);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void assertUserChangesEndSessions(AdminClient admin, RouterProcess remote)
            throws Exception {
        String path = "/realms/" + REALM + "/users/" + USER;
        try (Caller user = join(remote, REALM)) {
            admin.sendOk("PUT", path, Map.of("authorized_keys", List.of("ab".repeat(32))));
            eventually().until(user::awaitClosed);
        }
        try (Caller user = join(remote, REALM)) {
            admin.sendOk("DELETE", path);
            eventually().until(user::awaitClosed);
        }
    }

    private static void addRealm(AdminClient admin, String realm) throws Exception {
        expect(
                201,
                admin.send(
                        "POST",
                        "/realms",
                        ADMIN,
                        Map.of(
                                "uri", realm,
                                "authmethods", List.of("trust"),
                                "users", List.of(Map.of("username", USER)),
                                "sources",
                                        List.of(
                                                Map.of(
                                                        "usernames", "all",
                                                        "authmethod", "trust",
                                                        "cidr", "127.0.0.0/8")))));
    }

    private static Caller join(RouterProcess node, String realm) throws IOException {
        return Caller.join(node.port("rawsocket-default"), realm, USER);
    }

    private static boolean canJoin(RouterProcess node, String realm) throws IOException {
        try (Caller user = join(node, realm)) {
            return user != null;
        } catch (AssertionError rejected) {
            return false;
        }
    }
}
