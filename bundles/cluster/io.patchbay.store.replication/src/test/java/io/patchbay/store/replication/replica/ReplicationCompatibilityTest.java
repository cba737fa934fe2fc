package io.patchbay.store.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.testsupport.ClusterCodecContract;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Covers the messages on channels, and the announcements that gossip carries. */
class ReplicationCompatibilityTest extends ClusterCodecContract {
    ReplicationCompatibilityTest() {
        super("replica");
    }

    @Override
    protected Map<String, byte[]> samples() {
        var samples = new HashMap<String, byte[]>();
        for (ReplicationMessage message : ReplicationCodecTest.MESSAGES) {
            String name = message.getClass().getSimpleName();
            samples.put(
                    samples.containsKey(name) ? name + "-2" : name,
                    ReplicationCodec.encode(message));
        }
        return samples;
    }

    @Override
    protected Optional<byte[]> reencode(byte[] message, Consumer<UnknownData> onSkipped) {
        return ReplicationCodec.decode(message, 0, message.length, onSkipped)
                .map(ReplicationCodec::encode);
    }

    @Test
    void hasSampleOfEachMessageType() {
        assertThat(ReplicationMessage.class.getPermittedSubclasses())
                .allMatch(type -> samples().containsKey(type.getSimpleName()));
    }
}
