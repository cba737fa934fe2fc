package io.patchbay.cluster;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.patchbay.spi.cluster.Gossip;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

class GossipTest {
    @TempDir Path directory;

    @Test
    void deliversToTopicListenersAndLimitsSpreadingMessages() {
        try (var a = new ClusterNodeFixture(directory, "a");
                var b = new ClusterNodeFixture(directory, "b", "seeds", a.address())) {
            Set<Integer> sizes = ConcurrentHashMap.newKeySet();
            Gossip sender = a.cluster().gossip();
            Gossip receiver = b.cluster().gossip();
            receiver.subscribe(
                    "t",
                    payload -> {
                        throw new IllegalStateException("must not affect other listeners");
                    });
            receiver.subscribe("t", payload -> sizes.add(payload.length));

            spreadUntilReceived(sender, Gossip.MAX_PAYLOAD_BYTES, sizes);

            assertThat(IntStream.range(0, 10_000)).anyMatch(i -> !sender.spread("u", new byte[1]));
            spreadUntilReceived(sender, 2, sizes);
            assertThat(sizes).doesNotContain(1);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> sender.spread("t", new byte[Gossip.MAX_PAYLOAD_BYTES + 1]));
        }
    }

    /** Repeats the message, because gossip that precedes the membership update is lost. */
    private static void spreadUntilReceived(Gossip sender, int size, Set<Integer> received) {
        await().until(() -> sender.spread("t", new byte[size]) && received.contains(size));
    }
}
