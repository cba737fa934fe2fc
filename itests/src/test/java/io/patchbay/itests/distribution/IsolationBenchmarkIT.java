package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;

/**
 * Measures how much a busy tenant delays the calls and revocations of another realm, with a heap of
 * 256 MiB. Not part of the build; see {@code bench/README.md}.
 */
@Tag("extended")
@Tag("benchmark")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class IsolationBenchmarkIT {
    private static final int CALLS = 1000;
    private static final long CALL_INTERVAL_NANOS = 2_000_000;
    private static final int REVOKED_SUBSCRIPTIONS = 100;

    /** Enough for each event loop to get one. */
    private static final int TENANT_SESSIONS = 2 * Runtime.getRuntime().availableProcessors();

    private static final int ENTRIES = 10_000;
    private static final int PIPELINED = 200;
    private static final String STEM = "a.".repeat(50);

    private static final String REALM =
            """
            {"uri": "%s", "authmethods": ["trust"],
             "users": [{"username": "boss"}, {"username": "eve"}],
             "sources": [{"usernames": "all", "authmethod": "trust", "cidr": "127.0.0.0/8"}],
             "grants": [{"roles": ["boss"], "uri": "", "match": "prefix",
               "permissions": ["wamp.call", "wamp.register", "wamp.publish", "wamp.subscribe"]}]}
            """;

    private final RouterProcess router = new RouterProcess("-Xmx256m", "-XX:TieredStopAtLevel=4");
    private volatile boolean isMeasuring = true;

    /** What each session of the tenant repeats without a pause. */
    enum Neighbour {
        /** Subscribes to patterns with {@code get_retained} that match no retained event. */
        RETAINED_REPLAYS {
            @Override
            void prepare(Client client) throws IOException {
                Map<String, ?> options = Map.of("acknowledge", true, "retain", true);
                send(client, ENTRIES, Wamp.PUBLISH, i -> List.of(options, STEM + i, List.of(0)));
            }

            @Override
            void repeat(Client client, int round) throws IOException {
                Map<String, ?> options = Map.of("match", "wildcard", "get_retained", true);
                String pattern = STEM.substring(1) + "none" + round % 50 + "_";
                send(client, PIPELINED, Wamp.SUBSCRIBE, i -> List.of(options, pattern + i));
            }
        },

        /** Lists the realm's subscriptions through the management API. */
        LISTINGS {
            @Override
            void prepare(Client client) throws IOException {
                send(client, ENTRIES, Wamp.SUBSCRIBE, i -> List.of(Map.of(), STEM + i));
            }

            @Override
            void repeat(Client client, int round) throws IOException {
                send(client, 8, Wamp.CALL, i -> List.of(Map.of(), "bondy.subscription.list"));
            }
        },

        /** Changes a grant, after which the subscriptions of the realm are authorized again. */
        GRANT_CHANGES {
            @Override
            void prepare(Client client) throws IOException {
                LISTINGS.prepare(client);
            }

            @Override
            void repeat(Client client, int round) throws IOException {
                String procedure = round % 2 == 0 ? "bondy.grant.create" : "bondy.grant.revoke";
                List<?> arguments = List.of(grant("boss", "other" + client.session() + "."));
                send(client, 1, Wamp.CALL, i -> List.of(Map.of(), procedure, arguments));
            }
        };

        abstract void prepare(Client client) throws IOException;

        abstract void repeat(Client client, int round) throws IOException;
    }

    @BeforeEach
    void startRouter() throws IOException {
        String realms = "[%s, %s]".formatted(REALM.formatted("quiet"), REALM.formatted("busy"));
        router.withConfig("realms.json", realms).start();
    }

    @AfterEach
    void stopRouter() {
        router.close();
    }

    @ParameterizedTest
    @EnumSource
    void measuresQuietRealm(Neighbour neighbour) throws Exception {
        try (Caller admin = Caller.join(router.port("rawsocket-default"), "quiet", "boss");
                Client owner = join("busy", "boss");
                ExecutorService threads = Executors.newCachedThreadPool()) {
            neighbour.prepare(owner);
            RouterProcess.eventually().until(() -> admin.call("bondy.ping").error() == null);
            measure(admin); // warms up
            String alone = measure(admin);
            var tenants = new ArrayList<Future<Integer>>();
            try {
                for (int i = 0; i < TENANT_SESSIONS; i++) {
                    tenants.add(threads.submit(() -> run(neighbour)));
                }
                System.out.printf("%s: %s; alone: %s%n", neighbour, measure(admin), alone);
            } finally {
                isMeasuring = false;
            }
            for (Future<Integer> tenant : tenants) {
                assertThat(tenant.get()).as("rounds of the tenant").isPositive();
            }
        }
    }

    private int run(Neighbour neighbour) throws IOException {
        try (Client client = join("busy", "boss")) {
            int rounds = 0;
            while (isMeasuring) {
                neighbour.repeat(client, rounds++);
            }
            return rounds;
        }
    }

    private String measure(Caller admin) throws IOException {
        long[] calls = measureCalls();
        return "p99 of calls %.1f ms, maximum %.0f ms, revocation %.0f ms"
                .formatted(
                        calls[CALLS * 99 / 100] / 1e6,
                        calls[CALLS - 1] / 1e6,
                        measureRevocation(admin) / 1e6);
    }

    /** Makes one call at a time, so a stall shows in the maximum rather than in the percentile. */
    private long[] measureCalls() throws IOException {
        var nanos = new long[CALLS];
        try (Client client = join("quiet", "boss")) {
            client.register("echo");
            for (int i = 0; i < CALLS; i++) {
                LockSupport.parkNanos(CALL_INTERVAL_NANOS);
                long start = System.nanoTime();
                client.request(Wamp.CALL, Map.of(), "echo");
                client.send(Wamp.YIELD, client.expect(Wamp.INVOCATION).get(1), Map.of());
                client.expect(Wamp.RESULT);
                nanos[i] = System.nanoTime() - start;
            }
        }
        Arrays.sort(nanos);
        return nanos;
    }

    private long measureRevocation(Caller admin) throws IOException {
        admin.result("bondy.grant.create", grant("eve", "secret."));
        try (Client eve = join("quiet", "eve")) {
            Map<String, ?> options = Map.of("match", "prefix");
            send(
                    eve,
                    REVOKED_SUBSCRIPTIONS,
                    Wamp.SUBSCRIBE,
                    i -> List.of(options, "secret." + i + "."));
            long start = System.nanoTime();
            admin.result("bondy.grant.revoke", grant("eve", "secret."));
            for (int i = 0; i < REVOKED_SUBSCRIPTIONS; i++) {
                eve.expect(Wamp.UNSUBSCRIBED);
            }
            return System.nanoTime() - start;
        }
    }

    private static Map<String, ?> grant(String user, String prefix) {
        return Map.of(
                "roles",
                user,
                "uri",
                prefix,
                "match",
                "prefix",
                "permissions",
                List.of("wamp.subscribe"));
    }

    private Client join(String realm, String user) throws IOException {
        Client client =
                Client.wrap(
                        RawSocketClientConnection.connect(
                                router.port("rawsocket-default"), Format.MSGPACK),
                        Format.MSGPACK);
        Map<String, ?> subscriber = Map.of("features", Map.of("subscription_revocation", true));
        Map<String, ?> roles =
                Map.of(
                        "caller",
                        Map.of(),
                        "callee",
                        Map.of(),
                        "publisher",
                        Map.of(),
                        "subscriber",
                        subscriber);
        client.send(
                Wamp.HELLO,
                realm,
                Map.of("roles", roles, "authmethods", List.of("trust"), "authid", user));
        client.expect(Wamp.WELCOME);
        return client;
    }

    /** Sends requests in pipelined groups, and reads their responses, which may be refusals. */
    private static void send(Client client, int count, long type, IntFunction<List<?>> fields)
            throws IOException {
        for (int first = 0; first < count; first += PIPELINED) {
            int end = Math.min(count, first + PIPELINED);
            for (int i = first; i < end; i++) {
                client.request(type, fields.apply(i).toArray());
            }
            for (int i = first; i < end; i++) {
                assertThat(client.receive()).isNotNull();
            }
        }
    }
}
