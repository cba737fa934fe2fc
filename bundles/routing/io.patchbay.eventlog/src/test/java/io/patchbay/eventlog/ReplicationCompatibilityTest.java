package io.patchbay.eventlog;

import io.patchbay.eventlog.ReplicationMessage.Copy;
import io.patchbay.eventlog.ReplicationMessage.Fetch;
import io.patchbay.eventlog.ReplicationMessage.Hole;
import io.patchbay.eventlog.ReplicationMessage.Receipt;
import io.patchbay.eventlog.ReplicationMessage.Records;
import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.support.disk.Range;
import io.patchbay.testsupport.ClusterCodecContract;
import io.patchbay.wamp.format.ByteSink;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

class ReplicationCompatibilityTest extends ClusterCodecContract {
    private static final long LOG = Keys.ofLog(SimulatedCluster.LOG);
    private static final StreamId STREAM = new StreamId(Keys.of("n1"), 2, 1, 3, 4);

    ReplicationCompatibilityTest() {
        super("eventlog");
    }

    @Override
    protected Map<String, byte[]> samples() {
        var sink = new ByteSink();
        LogEntry.encode(
                sink, STREAM, 5, 6, new LoggedEvent(7, 8, SimulatedCluster.TOPIC, new byte[] {9}));
        var chunk =
                new Chunk(
                        STREAM,
                        3,
                        3,
                        true,
                        List.of(Arrays.copyOf(sink.array(), sink.length())),
                        new byte[] {1});
        return Map.of(
                "fetch",
                new Fetch(
                                LOG,
                                1,
                                true,
                                List.of(2L),
                                List.of(new Copy(STREAM, 3, false)),
                                List.of(new Hole(STREAM, new Range(1, 2))),
                                List.of(),
                                5)
                        .encode(),
                "receipt",
                new Receipt(LOG, 1).encode(),
                "records",
                new Records(LOG, 1, 2, List.of(chunk)).encode());
    }

    @Override
    protected Optional<byte[]> reencode(byte[] message, Consumer<UnknownData> onSkipped) {
        return ReplicationMessage.decode(ByteBuffer.wrap(message), onSkipped)
                .map(ReplicationMessage::encode);
    }
}
