package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.ClientConnection;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Calls every management procedure that a router with a small heap reports, with huge, deep, wide
 * and pipelined arguments.
 */
@Tag("load")
class ManagementFloodIT {
    private static final String OTHER_REALM = "com.other";

    /** JSON values that are queued, but exceed the limits for arguments. */
    private static final List<String> TOO_LARGE =
            List.of(
                    "\"\\n" + "x".repeat(500_000) + "\"",
                    "{\"a\":[".repeat(60) + "]}".repeat(60),
                    "[" + join(20_000, i -> "\"n" + i + "\"") + "]",
                    "{" + join(12_000, i -> "\"k" + i + "\":{}") + "}");

    /** JSON values that pass the size limits and so reach the procedures. */
    private static final List<String> ADMITTED =
            List.of(
                    "\"\\n" + "x".repeat(250_000) + "\"",
                    "{\"a\":[".repeat(14) + "]}".repeat(14),
                    "[" + join(4_900, i -> "\"n" + i + "\"") + "]",
                    "{" + join(4_900, i -> "\"k" + i + "\":{}") + "}");

    /** A value that is fifty times as large when it is decoded. */
    private static final String EXPANDING = "[" + join(100_000, i -> "{}") + "]";

    /** A value that is much slower to decode than to route. */
    private static final String SLOW = "[" + join(125_000, i -> "1.5e300") + "]";

    private static final String OVERSIZED = "\"" + "x".repeat(8_000_000) + "\"";

    /** The fields of a valid {@code data} argument, by procedure. Others get a {@code meta}. */
    private static final Map<String, Map<String, String>> VALID_DATA =
            Map.of(
                    "bondy.user.add",
                            Map.of(
                                    "username",
                                    "\"user#\"",
                                    "groups",
                                    "[]",
                                    "aliases",
                                    "[]",
                                    "meta",
                                    "{}"),
                    "bondy.group.add", Map.of("name", "\"group#\"", "groups", "[]", "meta", "{}"),
                    "bondy.source.add",
                            Map.of(
                                    "usernames",
                                    "[\"guest\",\"limited\"]",
                                    "authmethod",
                                    "\"ticket\"",
                                    "cidr",
                                    "\"10.0.0.0/8\"",
                                    "meta",
                                    "{}"),
                    "bondy.grant.create",
                            Map.of(
                                    "roles",
                                    "[\"guest\"]",
                                    "permissions",
                                    "[\"wamp.call\"]",
                                    "resources",
                                    "[{\"uri\":\"a\"}]"));

    @TempDir private Path folder;
    private int names;

    private record Procedure(String uri, String scope, List<Object> parameters) {
        static Procedure of(Object entry) {
            Map<String, Object> fields = Caller.dict(entry);
            return new Procedure(
                    (String) fields.get("uri"),
                    (String) fields.get("scope"),
                    Caller.list(fields.get("required")));
        }

        boolean admits(String user) {
            return scope.equals("session") || (scope.equals("realm") && user.equals("boss"));
        }
    }

    private static String join(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    @Test
    void survivesHostileCallsOfEveryProcedure() throws Exception {
        try (var router = ManagedRouter.start(folder, "PATCHBAY_OPTS", "-Xmx256m")) {
            RouterProcess process = router.process();
            List<Procedure> procedures = prepare(router);
            assertThat(procedures).extracting(Procedure::uri).containsAll(VALID_DATA.keySet());

            for (String user : List.of("anonymous", "boss")) {
                try (var attacker = new Attacker(process, user)) {
                    for (Procedure procedure : procedures) {
                        callWithHostileArguments(attacker, procedure);
                    }
                    revokeDuringFlood(router, attacker, procedures);
                }
            }

            assertThat(process.log().lines())
                    .noneMatch(line -> line.contains(" ERROR ") || line.startsWith("xxx"));
            assertThat(process.log().length()).isLessThan(500_000);
            assertThat(Files.readAllLines(process.base().resolve("log/audit.log")))
                    .hasSizeLessThan(500)
                    .allMatch(line -> line.length() < 8192);

            process.kill();
            process.start();
            try (Caller admin = router.admin()) {
                RouterProcess.eventually()
                        .until(
                                () ->
                                        admin.call("bondy.user.list", ManagedRouter.REALM).error()
                                                == null);
                assertThat(admin.result("bondy.user.is_enabled", OTHER_REALM, "target-of-boss"))
                        .isEqualTo(false);
            }
        }
    }

    private static List<Procedure> prepare(ManagedRouter router) throws IOException {
        try (Caller admin = router.admin()) {
            admin.result("bondy.group.add", ManagedRouter.REALM, Map.of("name", "staff"));
            admin.result(
                    "bondy.realm.create",
                    Map.of(
                            "uri", OTHER_REALM,
                            "authmethods", List.of("trust"),
                            "users",
                                    List.of(
                                            Map.of("username", "owner"),
                                            Map.of("username", "target-of-anonymous"),
                                            Map.of("username", "target-of-boss")),
                            "sources",
                                    List.of(
                                            Map.of(
                                                    "usernames",
                                                    "all",
                                                    "authmethod",
                                                    "trust",
                                                    "cidr",
                                                    "127.0.0.0/8")),
                            "grants",
                                    List.of(
                                            Map.of(
                                                    "roles",
                                                    List.of("owner"),
                                                    "permissions",
                                                    List.of("wamp.call"),
                                                    "uri",
                                                    "bondy.",
                                                    "match",
                                                    "prefix"))));
            return Caller.list(admin.result("bondy.procedure.list")).stream()
                    .map(Procedure::of)
                    .toList();
        }
    }

    private void callWithHostileArguments(Attacker attacker, Procedure procedure)
            throws IOException {
        if (!procedure.admits(attacker.user)) {
            assertThat(attacker.call(procedure.uri, "[" + EXPANDING + "]"))
                    .as(procedure.uri)
                    .contains("not_authorized");
            return;
        }
        assertThat(attacker.call(procedure.uri, "[" + EXPANDING + "]"))
                .as(procedure.uri)
                .contains("payload_size_exceeded");
        for (String value : TOO_LARGE) {
            assertThat(attacker.call(procedure.uri, payloads(procedure, value).getFirst()))
                    .as(procedure.uri)
                    .contains("the arguments are too large");
        }
        for (String value : ADMITTED) {
            for (String payload : payloads(procedure, value)) {
                assertThat(attacker.call(procedure.uri, payload))
                        .as(procedure.uri)
                        .doesNotContain("internal_error");
            }
        }
    }

    /** Puts the value into each argument and each known field in turn, or else into keywords. */
    private List<String> payloads(Procedure procedure, String value) {
        List<String> valid =
                procedure.parameters.stream().map(ManagementFloodIT::validArgument).toList();
        if (valid.isEmpty()) {
            return List.of("[],{\"search\":" + value + "}");
        }
        var payloads = new ArrayList<String>();
        for (int i = 0; i < valid.size(); i++) {
            var replacements = new ArrayList<>(List.of(value));
            if (procedure.parameters.get(i).equals("data")) {
                Map<String, String> data =
                        VALID_DATA.getOrDefault(procedure.uri, Map.of("meta", "{}"));
                data.keySet().stream()
                        .sorted()
                        .forEach(field -> replacements.add(dataWith(data, field, value)));
            }
            for (String replacement : replacements) {
                var arguments = new ArrayList<>(valid);
                arguments.set(i, replacement);
                payloads.add("[" + String.join(",", arguments) + "]");
            }
        }
        return payloads;
    }

    private static String validArgument(Object parameter) {
        return switch ((String) parameter) {
            case "data" -> "{}";
            case "name", "groups" -> "\"staff\"";
            case "cidr" -> "\"10.0.0.0/8\"";
            case "permission" -> "\"wamp.call\"";
            default -> "\"guest\"";
        };
    }

    private String dataWith(Map<String, String> data, String replaced, String value) {
        String suffix = String.valueOf(names++);
        return data.entrySet().stream()
                .map(
                        field ->
                                "\"%s\":%s"
                                        .formatted(
                                                field.getKey(),
                                                field.getKey().equals(replaced)
                                                        ? value
                                                        : field.getValue().replace("#", suffix)))
                .collect(Collectors.joining(",", "{", "}"));
    }

    /** Pipelines calls while the administrators of the same and of another realm are at work. */
    private static void revokeDuringFlood(
            ManagedRouter router, Attacker attacker, List<Procedure> procedures) throws Exception {
        var isUnderWay = new CountDownLatch(1);
        String target = "target-of-" + attacker.user;
        try (ExecutorService threads = Executors.newCachedThreadPool();
                Caller owner = router.caller(OTHER_REALM, "owner");
                Caller colleague = router.caller(ManagedRouter.REALM, "limited");
                Caller victim = router.caller(OTHER_REALM, target)) {
            threads.execute(attacker::discardResponses);
            Future<?> revocation =
                    threads.submit(
                            () -> {
                                isUnderWay.await();
                                colleague.result("bondy.group.get", "staff");
                                owner.result("bondy.user.disable", target);
                                assertThat(victim.awaitClosed()).isTrue();
                                return null;
                            });
            try {
                for (Procedure procedure : procedures) {
                    for (int i = 0; i < 5; i++) {
                        attacker.send(procedure.uri, "[" + TOO_LARGE.getLast() + "]");
                    }
                }
                for (int i = 0; i < 300; i++) {
                    attacker.send("bondy.ping", "[" + (i % 30 == 0 ? OVERSIZED : SLOW) + "]");
                    if (i == 50) {
                        isUnderWay.countDown();
                    }
                }
                revocation.get();
            } finally {
                isUnderWay.countDown();
                attacker.close();
            }
        }
    }

    /** A session of the tenant that sends arguments as JSON text, which is encoded only once. */
    private static final class Attacker implements AutoCloseable {
        private final String user;
        private final ClientConnection connection;
        private long lastRequest;

        Attacker(RouterProcess process, String user) throws IOException {
            this.user = user;
            this.connection =
                    RawSocketClientConnection.connect(
                            process.port("rawsocket-default"), Format.JSON);
            Caller.join(connection, ManagedRouter.REALM, user);
        }

        void send(String procedure, String payload) throws IOException {
            connection.send(
                    ("[48," + ++lastRequest + ",{},\"" + procedure + "\"," + payload + "]")
                            .getBytes(UTF_8));
        }

        /** Returns the start of the response. */
        String call(String procedure, String payload) throws IOException {
            send(procedure, payload);
            byte[] response = connection.receive();
            assertThat(response).as("the response of %s", procedure).isNotNull();
            return new String(response, 0, Math.min(response.length, 200), UTF_8);
        }

        void discardResponses() {
            try {
                while (connection.receive() != null) {
                    // Reading keeps the router from closing the session as a slow consumer.
                }
            } catch (IOException closed) {
                // The flood has ended.
            }
        }

        @Override
        public void close() throws IOException {
            connection.close();
        }
    }
}
