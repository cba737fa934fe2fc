package io.patchbay.bench.micro;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.Message;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;

/** Verifies that the benchmarks perform the operations they claim to measure. */
class BenchmarksTest {
    @ParameterizedTest
    @CsvSource({"JSON, JSON", "MSGPACK, MSGPACK", "CBOR, CBOR", "JSON, MSGPACK", "CBOR, JSON"})
    void routingBenchmarkCompletesEveryCall(SerializerKind caller, SerializerKind callee)
            throws IOException {
        RoutingBenchmark benchmark = new RoutingBenchmark();
        benchmark.caller = caller;
        benchmark.callee = callee;
        benchmark.registrations = 3;
        benchmark.prepare();

        for (int request = 1; request < 10; request++) {
            assertThat(benchmark.call()).isEqualTo(request);
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyPublicationReachesTheLastSubscriber(SerializerKind wire) throws IOException {
        FanOutBenchmark benchmark = new FanOutBenchmark();
        benchmark.publisher = wire;
        benchmark.subscribers = 5;
        benchmark.prepare();

        long before = benchmark.publish();

        assertThat(benchmark.publish()).isEqualTo(before + 1);
    }

    @ParameterizedTest
    @EnumSource
    void codecAndLibraryReadTheSameMessage(SerializerKind wire) throws IOException {
        CodecBenchmark benchmark = new CodecBenchmark();
        benchmark.wire = wire;
        benchmark.arguments = SamplePayload.RECORDS_20;
        benchmark.prepare();

        assertThat(benchmark.decodeCall().type()).isEqualTo(Message.CALL);
        assertThat(benchmark.decodeEvent().type()).isEqualTo(Message.EVENT);
        assertThat(benchmark.decodeCallByLibrary().toString())
                .startsWith("[48")
                .contains("thermometer");
        assertThat(benchmark.encodeEventByLibrary().length)
                .isGreaterThan(benchmark.encodeInvocation());
        assertThat(benchmark.encodeResult()).isPositive();
    }
}
