package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.tools.attach.VirtualMachine;

import io.patchbay.itests.client.Caller;
import io.patchbay.json.Json;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * Fills each map that a bundle has declared to the store, and compares the growth of the live heap
 * with the bytes that were charged. One member of the cluster is down, so tombstones remain.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("load")
class StoredRecordMemoryIT {
    private static final Pattern CHARGED =
            Pattern.compile("patchbay_replication_charged_bytes\\{map=\"(.*)\"} (.*)");
    private static final String UNDECLARED = "other";

    /** Buffers, caches and classes that the router allocates regardless of the records. */
    private static final long NOISE_BYTES = 128 << 10;

    /** One character beyond Latin-1 doubles the size of a string. */
    private static final String WIDE = "€" + "x".repeat(180);

    private static final Map<String, Object> META =
            Map.of("maps", Collections.nCopies(300, Map.of("k", Map.of())));

    private static final String REALM =
            """
        {"uri": "%s", "authmethods": ["trust", "password", "oauth2"],
         "password_opts": {"protocol": "cra", "params": {"kdf": "pbkdf2", "iterations": 4096}},
         "history": [{"uri": "orders", "events_max": 10, "is_durable": true}],
         "quotas": {"user_durable_subscriptions_max": 10000},
         "groups": [{"name": "api_clients"}],
         "users": [{"username": "boss"},
           {"username": "app", "password": "app-secret", "groups": ["api_clients"]}],
         "sources": [{"usernames": "all", "authmethod": "trust", "cidr": "127.0.0.0/8"},
           {"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"},
           {"usernames": "all", "authmethod": "oauth2", "cidr": "127.0.0.0/8"}],
         "grants": [{"roles": ["boss"], "uri": "", "match": "prefix",
           "permissions": ["wamp.call", "wamp.subscribe", "bondy.issue", "bondy.revoke"]}]}
        """;

    private static final String API =
            """
        {"id": "shop", "realm_uri": "shop", "defaults": {"security": {"type": "oauth2"}},
         "versions": {"1": {"base_path": "/shop",
           "paths": {"/me": {"get": {"action": {"type": "static"}}}}}}}
        """;

    private static ManagedRouter router;
    private static HttpClient http;
    private static JMXConnector jmx;
    private static Caller admin;
    private static Caller tenant;

    private interface Writer {
        void write(int index) throws Exception;
    }

    /** A kind of record that is written {@code count} times. */
    private record Shape(String map, String name, int count, Writer writer) {
        @Override
        public String toString() {
            return map + ": " + name;
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        router =
                ManagedRouter.start(
                        folder.resolve("n1"),
                        "PATCHBAY_NODE_NAME",
                        "n1",
                        "PATCHBAY_OPTS",
                        "-Xmx256m");
        String seed = "127.0.0.1:" + router.process().port("cluster");
        admin = router.admin();
        try (var peer =
                        ManagedRouter.start(
                                folder.resolve("n2"),
                                "PATCHBAY_NODE_NAME",
                                "n2",
                                "PATCHBAY_CLUSTER_SEEDS",
                                seed);
                Caller peerAdmin = peer.admin()) {
            ok(peerAdmin, "realm.create", json(REALM.formatted("shop")));
            eventually().until(() -> admin.call("bondy.realm.get", "shop").error() == null);
        }
        // A restart drops the route changes that are kept for the peer, which are not records.
        admin.close();
        router.process().kill();
        router.process().exitCode();
        router.process().start();
        admin = router.admin();
        tenant = router.caller("shop", "boss");
        eventually().untilAsserted(() -> ok(tenant, "ping"));
        eventually().untilAsserted(() -> ok(admin, "ping"));
        http = HttpClient.newHttpClient();
        VirtualMachine vm = VirtualMachine.attach(Long.toString(router.process().handle().pid()));
        jmx = JMXConnectorFactory.connect(new JMXServiceURL(vm.startLocalManagementAgent()));
        vm.detach();
        ok(admin, "http_gateway.api.load", json(API));
        eventually().untilAsserted(StoredRecordMemoryIT::requestToken);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : Arrays.asList(jmx, http, tenant, admin, router)) {
            if (each != null) {
                each.close();
            }
        }
    }

    static Stream<Shape> shapes() {
        return Stream.of(
                new Shape(
                        "security.users",
                        "nested meta",
                        50,
                        i -> ok(tenant, "user.add", Map.of("username", "meta" + i, "meta", META))),
                new Shape(
                        "security.users",
                        "deletion markers",
                        120,
                        i -> {
                            ok(tenant, "user.add", Map.of("username", WIDE + i));
                            ok(tenant, "user.delete", WIDE + i);
                        }),
                new Shape(
                        "security.users",
                        "removed memberships",
                        30,
                        i -> {
                            ok(tenant, "user.add", Map.of("username", "removed" + i));
                            ok(tenant, "user.remove_groups", "removed" + i, names("g", 250));
                        }),
                new Shape(
                        "security.aliases",
                        "long names",
                        60,
                        i ->
                                ok(
                                        tenant,
                                        "user.add",
                                        Map.of(
                                                "username",
                                                "aliased" + i,
                                                "aliases",
                                                names(i + WIDE, 5)))),
                new Shape(
                        "security.tickets",
                        "long scopes",
                        90,
                        i -> assertThat(issueTicket(tenant, WIDE + i).error()).isNull()),
                new Shape("security.tokens", "client credentials", 100, i -> requestToken()),
                new Shape(
                        "security.revocations",
                        "unknown users",
                        120,
                        i -> tenant.call("bondy.ticket.revoke_all", i + WIDE)),
                new Shape(
                        "history.subscriptions",
                        "long names",
                        300,
                        i -> assertThat(subscribe(tenant, "s".repeat(120) + i).error()).isNull()),
                new Shape(
                        "security.groups",
                        "nested meta",
                        20,
                        i -> ok(tenant, "group.add", Map.of("name", "meta" + i, "meta", META))),
                new Shape(
                        "security.sources",
                        "nested meta",
                        20,
                        i -> ok(tenant, "source.add", source("10.0.0." + i + "/32"))),
                new Shape(
                        "security.grants",
                        "long tombstones",
                        10,
                        i -> ok(tenant, "grant.revoke", grant(i + WIDE + WIDE, "exact", 100))),
                new Shape(
                        "security.grants",
                        "short tombstones",
                        30,
                        i -> ok(tenant, "grant.revoke", grant("t" + i, "exact", 100))),
                new Shape(
                        "security.grants",
                        "wildcards",
                        30,
                        i ->
                                ok(
                                        tenant,
                                        "grant.create",
                                        Map.of(
                                                "roles",
                                                "all",
                                                "uri",
                                                i + "..a".repeat(130),
                                                "match",
                                                "wildcard",
                                                "permissions",
                                                List.of("wamp.call")))),
                new Shape(
                        "security.grants",
                        "many permissions",
                        5,
                        i -> ok(tenant, "grant.create", grant(i + WIDE, "prefix", 100))),
                new Shape("security.documents", "schemas", 10, StoredRecordMemoryIT::loadInterface),
                new Shape(
                        "security.realms",
                        "deletion markers",
                        100,
                        i -> {
                            String uri = "d".repeat(240) + i;
                            ok(admin, "realm.create", Map.of("uri", uri));
                            ok(admin, "realm.delete", uri);
                        }),
                new Shape(
                        "security.realms",
                        "history rules",
                        5,
                        StoredRecordMemoryIT::createRealmWithHistory),
                new Shape(
                        "security.realms",
                        "empty",
                        40,
                        i -> ok(admin, "realm.create", Map.of("uri", "empty" + i))));
    }

    @Test
    void hasShapeForEachDeclaredMap() throws Exception {
        Set<String> covered = shapes().map(Shape::map).collect(Collectors.toSet());
        covered.add(UNDECLARED);

        assertThat(charged().keySet()).containsExactlyInAnyOrderElementsOf(covered);
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void chargesAtLeastHalfOfHeapGrowth(Shape shape) throws Exception {
        shape.writer.write(0); // loads the classes
        Map<String, Long> before = charged();
        long heapBefore = liveHeap();

        for (int i = 1; i <= shape.count; i++) {
            shape.writer.write(i);
        }

        Map<String, Long> added = charged();
        added.replaceAll((map, bytes) -> bytes - before.get(map));
        added.remove(UNDECLARED);
        long charge = added.values().stream().mapToLong(Long::longValue).sum();
        // Timers and queued tasks may refer to garbage for a while.
        eventually()
                .untilAsserted(
                        () ->
                                assertThat(liveHeap() - heapBefore)
                                        .as("heap growth for %s", shape)
                                        .isLessThan(2 * charge + NOISE_BYTES));
        assertThat(added.get(shape.map)).as("charge for %s", shape).isGreaterThan(NOISE_BYTES);
    }

    @Test
    @Order(Integer.MAX_VALUE) // leaves little room for the other tests
    void revokesExistingAccessAfterQuotaAndReserveAreExhausted() throws Exception {
        ok(admin, "realm.create", json(REALM.formatted("full")));
        try (Caller full = router.caller("full", "boss")) {
            ok(full, "grant.create", grant("granted", "exact", 1));
            ok(
                    full,
                    "user.add",
                    Map.of("username", "key", "authorized_keys", List.of("ab".repeat(32))));
            assertThat(issueTicket(full, "phone").error()).isNull();
            exhaust(full);

            assertRefused(full.call("bondy.user.add", Map.of("username", "new")));
            assertRefused(issueTicket(full, "laptop"));
            assertRefused(subscribe(full, "billing"));
            ok(admin, "realm.create", json(REALM.formatted("small")));
            try (Caller small = router.caller("small", "boss")) {
                assertThat(subscribe(small, "billing").error()).isNull();
            }
            ok(admin, "user.add", ManagedRouter.MASTER, Map.of("username", "operator"));

            ok(full, "user.remove_group", "app", "api_clients");
            ok(full, "user.disable", "app");
            ok(full, "user.update", "key", Map.of("authorized_keys", List.of()));
            ok(full, "ticket.revoke_all", "boss");
            // Only the first of these grants exists, and the others need room for tombstones.
            assertThat(full.call("bondy.grant.revoke", grant("granted", "exact", 100)).toString())
                    .contains("quota_exceeded", "applied only in part");
            assertThat(full.call("bondy.user.grants", "app").toString()).doesNotContain("granted");
            ok(full, "user.delete", "app");
            ok(admin, "realm.update", "full", Map.of("allow_connections", false));
        }
    }

    /** Fills the quota with tombstones, and the reserve with grants that deny. */
    private static void exhaust(Caller caller) throws IOException {
        repeatUntilRefused(caller, "revoke", i -> grant(i + WIDE + WIDE, "exact", 100));
        repeatUntilRefused(caller, "create", i -> denial(i + "..a".repeat(26)));
        repeatUntilRefused(caller, "create", i -> denial(i + "..a"));
        // Lowers the room that is left below the size of any history entry.
        int length = 0;
        while (caller.call(
                                "bondy.user.update",
                                "boss",
                                Map.of("meta", Map.of("m", "x".repeat(length))))
                        .error()
                == null) {
            length += 32;
        }
    }

    private static void repeatUntilRefused(Caller caller, String action, IntFunction<Object> grant)
            throws IOException {
        Caller.Response response;
        int count = 0;
        do {
            response = caller.call("bondy.grant." + action, grant.apply(count++));
        } while (response.error() == null && count < 2000);
        assertRefused(response);
    }

    private static Map<String, Object> denial(String uri) {
        var grant = new HashMap<>(grant(uri, "wildcard", 1));
        grant.put("effect", "deny");
        return grant;
    }

    private static void assertRefused(Caller.Response response) {
        assertThat(response.error()).as("%s", response).isEqualTo("wamp.error.unavailable");
        assertThat(response.toString())
                .contains("memory limit reached: the stored records of realm full");
    }

    private static Map<String, Object> grant(String uri, String match, int permissions) {
        return Map.of(
                "roles",
                "app",
                "uri",
                uri,
                "match",
                match,
                "permissions",
                names("app.p", permissions));
    }

    private static Map<String, Object> source(String cidr) {
        return Map.of("usernames", "all", "authmethod", "trust", "cidr", cidr, "meta", META);
    }

    private static Caller.Response issueTicket(Caller caller, String device) throws IOException {
        return caller.call(
                "bondy.ticket.issue", List.of(), Map.of("client_id", WIDE, "device_id", device));
    }

    private static Caller.Response subscribe(Caller caller, String name) throws IOException {
        return caller.call(
                "wamp.history.read", List.of("orders"), Map.of("name", name, "start", "latest"));
    }

    private static void requestToken() throws Exception {
        var request =
                HttpRequest.newBuilder(router.process().httpUrl().resolve("/shop/oauth/token"))
                        .header(
                                "authorization",
                                "Basic "
                                        + Base64.getEncoder()
                                                .encodeToString("app:app-secret".getBytes(UTF_8)))
                        .header("content-type", "application/x-www-form-urlencoded")
                        .POST(BodyPublishers.ofString("grant_type=client_credentials"));
        AdminClient.expect(200, http.send(request.build(), BodyHandlers.ofString()));
    }

    private static void loadInterface(int index) throws IOException {
        var properties = new HashMap<String, Object>();
        names(index + "p", 100)
                .forEach(name -> properties.put(name, Map.of("items", Map.of("type", "string"))));
        Map<String, Object> entry =
                Map.of(
                        "realm",
                        "shop",
                        "kind",
                        "topic",
                        "uri",
                        "t" + index,
                        "kwargs_schema",
                        Map.of("properties", properties));
        ok(admin, "interface.load", Map.of("id", "i" + index, "entries", List.of(entry)));
    }

    private static void createRealmWithHistory(int index) throws IOException {
        List<?> rules =
                names("t", 30).stream().map(uri -> Map.of("uri", uri, "events_max", 10)).toList();
        ok(admin, "realm.create", Map.of("uri", "history" + index, "history", rules));
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private static Object json(String text) throws Exception {
        return Json.read(text.getBytes(UTF_8));
    }

    private static void ok(Caller caller, String procedure, Object... args) throws IOException {
        Caller.Response response = caller.call("bondy." + procedure, args);
        assertThat(response.error()).as("%s: %s", procedure, response).isNull();
    }

    private static Map<String, Long> charged() throws Exception {
        return CHARGED.matcher(router.process().get("/metrics").body())
                .results()
                .collect(
                        Collectors.toMap(
                                match -> match.group(1),
                                match -> (long) Double.parseDouble(match.group(2))));
    }

    private static long liveHeap() throws Exception {
        var command = new ObjectName("com.sun.management:type=DiagnosticCommand");
        Object[] arguments = {new String[0]};
        String[] signature = {String[].class.getName()};
        String histogram =
                jmx.getMBeanServerConnection()
                        .invoke(command, "gcClassHistogram", arguments, signature)
                        .toString()
                        .strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }
}
