package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.session.RouterSession;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;

import java.util.ArrayList;
import java.util.List;

/** A fully meshed in-process cluster. */
final class InMemoryCluster implements AutoCloseable {
    private final List<RouterKit> kits = new ArrayList<>();

    InMemoryCluster(int count) {
        List<ManualLoop> loops = ManualLoop.group(count * 3);
        for (int i = 0; i < count; i++) {
            kits.add(new RouterKit(loops.subList(3 * i, 3 * i + 3), "n" + (i + 1)));
        }
        connectAll();
    }

    /** Opens channels between all pairs of nodes. */
    void connectAll() {
        for (int i = 0; i < kits.size(); i++) {
            for (int j = i + 1; j < kits.size(); j++) {
                kits.get(i).link(kits.get(j));
            }
        }
    }

    void disconnectAll() {
        kits.forEach(RouterKit::unlink);
    }

    /** Disconnects all channels to and from a node. */
    void isolate(int index) {
        int channelsPerPeer = kits.getFirst().channels().size() / (kits.size() - 1);
        for (int i = 0; i < index; i++) {
            int first = (index - i - 1) * channelsPerPeer;
            kits.get(i)
                    .channels()
                    .subList(first, first + channelsPerPeer)
                    .forEach(InMemoryChannel::disconnect);
        }
        kits.get(index).channels().forEach(InMemoryChannel::disconnect);
        settle();
    }

    /** Returns the list to which all open channels add the frames that they send from now on. */
    List<byte[]> recordFrames() {
        var frames = new ArrayList<byte[]>();
        for (RouterKit kit : kits) {
            for (InMemoryChannel channel : kit.channels()) {
                for (InMemoryChannel end : List.of(channel, channel.other())) {
                    end.observeSent(frames::add);
                }
            }
        }
        return frames;
    }

    RouterKit get(int index) {
        return kits.get(index);
    }

    /** Joins a client on the given node. */
    TestClient client(int index) {
        return kits.get(index).join();
    }

    /** Makes a node refuse the traffic of the realm until the returned account is closed. */
    MemoryAccount fillRealm(int index) {
        MemoryBudget realm = kits.get(index).realm().policy().memory();
        MemoryAccount filler = realm.openUnsheddable("the test");
        filler.reserve(realm.available(MemoryBudget.Use.TRAFFIC));
        return filler;
    }

    /** Fills the hand-off memory of a node's realm until the returned loop runs its tasks. */
    ManualLoop fillHandOffs(int index) {
        RouterKit node = kits.get(index);
        RouterSession sender = node.realm().session(node.join().session());
        var stalledLoop = new ManualLoop();
        var stalled = new LoopState(stalledLoop);
        stalled.limitBacklog(0);
        while (!sender.handOffMemory().isFull()) {
            long bytes = node.memory().handOffs().limit() / 100;
            assertThat(stalled.tryEnqueue(sender, () -> bytes, 1, () -> {})).isTrue();
        }
        return stalledLoop;
    }

    void settle() {
        kits.get(0).settle();
    }

    @Override
    public void close() {
        disconnectAll();
        kits.forEach(RouterKit::close);
    }
}
