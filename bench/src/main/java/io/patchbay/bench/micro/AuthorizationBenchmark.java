package io.patchbay.bench.micro;

import io.patchbay.api.session.Identity;
import io.patchbay.bench.wire.MessageTemplate;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

import java.io.IOException;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;

/**
 * Measures a call round trip through the core, with and without authorization. The authorized user
 * has 1,000 grants through a chain of 50 nested groups.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(value = 3, jvmArgsAppend = "-Dslf4j.internal.verbosity=ERROR")
public class AuthorizationBenchmark {
    private static final int GRANTS = 1000;
    private static final int GROUPS = 50;

    @Param({"false", "true"})
    public boolean secured;

    /**
     * The number of procedures called round-robin. With few procedures, authorization decisions
     * come from the cache.
     */
    @Param({"1", "1000"})
    public int procedures = 1;

    private MemoryClient callerClient;
    private MemoryClient calleeClient;
    private MessageTemplate[] calls;
    private MessageTemplate yield;
    private int next;

    @Setup
    public void prepare() throws IOException {
        var joe = new Identity("joe", "", "ticket", "", Dict.EMPTY);
        var router = secured ? new MemoryRouter(realms(), joe) : new MemoryRouter();
        callerClient = router.join(SerializerKind.MSGPACK);
        calleeClient = router.join(SerializerKind.MSGPACK);
        calls = new MessageTemplate[procedures];
        for (int i = 0; i < procedures; i++) {
            String procedure = "com.example.device" + i + ".read";
            calleeClient.request(Message.REGISTER, Message.REGISTERED, Map.of(), procedure);
            calls[i] =
                    MessageTemplate.of(
                            SerializerKind.MSGPACK.format(),
                            Message.CALL,
                            Map.of(),
                            procedure,
                            SamplePayload.TEXT_16.list());
        }
        yield =
                MessageTemplate.of(
                        SerializerKind.MSGPACK.format(),
                        Message.YIELD,
                        Map.of(),
                        SamplePayload.TEXT_16.list());
    }

    private String realms() {
        var groups = new StringJoiner(",");
        for (int i = 0; i < GROUPS; i++) {
            String parents = i == 0 ? "" : "\"group" + (i - 1) + "\"";
            groups.add("{\"name\": \"group%d\", \"groups\": [%s]}".formatted(i, parents));
        }
        return """
        [{"uri": "realm1", "authmethods": ["ticket"],
          "sources": [{"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"}],
          "users": [{"username": "joe", "groups": ["group%d"]}],
          "groups": [%s], "grants": [%s]}]
        """
                .formatted(GROUPS - 1, groups, grants());
    }

    /**
     * Returns equal numbers of exact, prefix and wildcard grants. Some deny procedures that are
     * never called.
     */
    private static String grants() {
        var grants = new StringJoiner(",");
        for (int i = 0; i < GRANTS; i++) {
            String effect = i % 10 == 9 ? "deny" : "allow";
            String device = "com.example." + (i % 10 == 9 ? "closed" : "device") + i;
            String resource =
                    switch (i % 3) {
                        case 0 -> "\"%s.read\", \"match\": \"exact\"".formatted(device);
                        case 1 -> "\"%s.\", \"match\": \"prefix\"".formatted(device);
                        default -> "\"com..device%d.read\", \"match\": \"wildcard\"".formatted(i);
                    };
            grants.add(
                    ("{\"roles\": \"group%d\", \"permissions\": [\"wamp.call\"],"
                                    + " \"effect\": \"%s\", \"uri\": %s}")
                            .formatted(i % GROUPS, i % 3 == 2 ? "allow" : effect, resource));
        }
        grants.add(
                "{\"roles\": \"all\", \"permissions\": [\"wamp.register\", \"wamp.call\"],"
                        + " \"uri\": \"com.example.\", \"match\": \"prefix\"}");
        return grants.toString();
    }

    @Benchmark
    public long call() {
        next = next + 1 < procedures ? next + 1 : 0;
        callerClient.request(calls[next]);
        calleeClient.send(yield, calleeClient.expect(Message.INVOCATION));
        return callerClient.expect(Message.RESULT);
    }
}
