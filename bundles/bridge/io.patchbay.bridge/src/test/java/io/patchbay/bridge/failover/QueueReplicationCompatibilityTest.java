package io.patchbay.bridge.failover;

import io.patchbay.bridge.failover.QueueReplicationMessage.Backlog;
import io.patchbay.bridge.failover.QueueReplicationMessage.BacklogQuery;
import io.patchbay.bridge.failover.QueueReplicationMessage.Fetch;
import io.patchbay.bridge.failover.QueueReplicationMessage.Mappings;
import io.patchbay.bridge.failover.QueueReplicationMessage.Move;
import io.patchbay.bridge.failover.QueueReplicationMessage.Moved;
import io.patchbay.bridge.failover.QueueReplicationMessage.Progress;
import io.patchbay.bridge.failover.QueueReplicationMessage.Records;
import io.patchbay.bridge.failover.QueueReplicationMessage.Release;
import io.patchbay.bridge.failover.QueueReplicationMessage.Repair;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.queue.QueuedEventCodec;
import io.patchbay.journal.JournalRecord;
import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.support.disk.Range;
import io.patchbay.testsupport.ClusterCodecContract;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

class QueueReplicationCompatibilityTest extends ClusterCodecContract {
    private static final QueueId QUEUE = new QueueId("n1", "orders", 7);

    QueueReplicationCompatibilityTest() {
        super("bridges");
    }

    @Override
    protected Map<String, byte[]> samples() {
        var event =
                new QueuedEvent("id", "com.example.order", 4, 5, Dict.EMPTY, Payload.of("a", 6L));
        var sink = new QueuedEventCodec(name -> Optional.empty()).write(event);
        var record = new JournalRecord(3, Arrays.copyOf(sink.array(), sink.length()));
        var missing = List.of(new Range(8, 9));
        return Map.of(
                "mappings",
                new Mappings(Set.of("orders")).encode(),
                "records",
                new Records(QUEUE, 1, 2, List.of(record), missing, 10).encode(),
                "progress",
                new Progress(QUEUE, 1, 2, missing, 1, 10).encode(),
                "release",
                new Release(QUEUE, true, missing).encode(),
                "fetch",
                new Fetch(QUEUE, 1, 2).encode(),
                "repair",
                new Repair(QUEUE, 2, List.of(record)).encode(),
                "move",
                new Move(QUEUE, 2, List.of(record)).encode(),
                "moved",
                new Moved(QUEUE, 2, "full").encode(),
                "backlog-query",
                new BacklogQuery(true, Set.of("n1")).encode(),
                "backlog",
                new Backlog(1, Set.of("n1"), true).encode());
    }

    @Override
    protected Optional<byte[]> reencode(byte[] message, Consumer<UnknownData> onSkipped) {
        return QueueReplicationMessage.decode(message, 0, message.length, onSkipped)
                .map(QueueReplicationMessage::encode);
    }
}
