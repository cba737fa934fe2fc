package io.patchbay.bench.micro;

import io.patchbay.bench.wire.MessageTemplate;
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
import java.util.concurrent.TimeUnit;

/**
 * Measures a call round trip through the core (CALL, INVOCATION, YIELD, RESULT), including
 * serialization, for different numbers of registrations.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(value = 1, jvmArgsAppend = "-Dslf4j.internal.verbosity=ERROR")
public class RoutingBenchmark {
    @Param public SerializerKind caller = SerializerKind.JSON;

    @Param public SerializerKind callee = SerializerKind.JSON;

    @Param({"TEXT_16", "TEXT_1024"})
    public SamplePayload arguments = SamplePayload.TEXT_16;

    @Param({"1", "100000"})
    public int registrations = 1;

    private MemoryClient callerClient;
    private MemoryClient calleeClient;
    private MessageTemplate[] calls;
    private MessageTemplate yield;
    private int next;

    @Setup
    public void prepare() throws IOException {
        MemoryRouter router = new MemoryRouter();
        callerClient = router.join(caller);
        calleeClient = router.join(callee);
        calls = new MessageTemplate[registrations];
        for (int i = 0; i < registrations; i++) {
            String procedure = "com.example.device" + i + ".read";
            calleeClient.request(Message.REGISTER, Message.REGISTERED, Map.of(), procedure);
            calls[i] =
                    MessageTemplate.of(
                            caller.format(), Message.CALL, Map.of(), procedure, arguments.list());
        }
        yield = MessageTemplate.of(callee.format(), Message.YIELD, Map.of(), arguments.list());
    }

    @Benchmark
    public long call() {
        next = next + 1 < registrations ? next + 1 : 0;
        callerClient.request(calls[next]);
        calleeClient.send(yield, calleeClient.expect(Message.INVOCATION));
        return callerClient.expect(Message.RESULT);
    }
}
