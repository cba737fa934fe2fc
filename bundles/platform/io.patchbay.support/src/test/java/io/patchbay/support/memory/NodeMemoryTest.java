package io.patchbay.support.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

class NodeMemoryTest {
    private static final int LIMIT = 96 << 20;
    private static final int MIB = 1 << 20;

    private final NodeMemory node = new NodeMemory(LIMIT);
    private final List<String> shed = new ArrayList<>();
    private final List<MemoryAccount> accounts = new ArrayList<>();

    private MemoryAccount open(MemoryBudget budget, String name) {
        accounts.add(budget.open(name, () -> shed.add(name)));
        return accounts.getLast();
    }

    private MemoryAccount open(String realm) {
        return open(node.realm(Uri.of(realm)), realm);
    }

    private void fill(String realm, Use use) {
        while (open(realm).tryReserve(64 << 10, use)) {
            // Each account is small, so only the realm's threshold refuses it.
        }
    }

    @Test
    void aFullSessionLeavesRoomInItsRealm() {
        MemoryAccount greedy = open("one");
        while (greedy.tryReserve(MIB, Use.TRAFFIC)) {
            assertThat(greedy.bytes()).isLessThan(LIMIT);
        }
        assertThat(greedy.isNearThreshold(Use.TRAFFIC)).isTrue();
        assertThat(open("one").tryReserve(8 * MIB, Use.TRAFFIC)).isTrue();
        assertThat(node.root().count(PressureAction.REFUSE)).isOne();
    }

    @Test
    void stateLeavesRoomForTraffic() {
        fill("one", Use.STATE);
        // State gets 2/3 of the node and traffic 3/4. One account may take 3/4 of the difference.
        assertThat(open("one").tryReserve(LIMIT / 16, Use.TRAFFIC)).isTrue();
        assertThat(shed).isEmpty();
    }

    @Test
    void aSmallRealmDisplacesTheLargestWhenTheNodeIsFull() {
        fill("one", Use.TRAFFIC);
        fill("two", Use.TRAFFIC);
        assertThat(shed).isEmpty();
        assertThat(open("three").tryReserve(8 * MIB, Use.TRAFFIC)).isTrue();
        assertThat(shed).containsOnly("one");
    }

    @Test
    void strangersDoNotDisplaceAFullRealm() {
        fill("one", Use.TRAFFIC);
        MemoryBudget strangers = node.newUnauthenticatedBudget(LIMIT / 2);
        for (int i = 0; i < 40; i++) {
            open(strangers, "stranger").reserve(MIB);
        }
        assertThat(shed).containsOnly("stranger");
    }

    @Test
    void theMasterRealmIsNotShedForOthers() {
        open(node.realm(RealmDirectory.MASTER), "admin").reserve(LIMIT / 2);
        for (int i = 0; i < 90; i++) {
            open("realm" + i % 3).reserve(MIB);
        }
        assertThat(shed).isNotEmpty().doesNotContain("admin");
    }

    @Test
    void storageOfAllRealmsStaysWithinAThirdAndIsReleased() {
        List<StorageAccount> stores =
                IntStream.range(0, 20)
                        .mapToObj(i -> node.realm(Uri.of("r" + i)).openStorage("test"))
                        .toList();
        for (StorageAccount store : stores) {
            while (store.tryReserve(4096)) {
                assertThat(node.root().used()).isLessThanOrEqualTo(LIMIT / 3);
            }
        }
        stores.forEach(StorageAccount::close);
        stores.getFirst().release(4096);
        assertThat(node.root().used()).isZero();
    }

    @Test
    void concurrentChargesBalance() {
        IntStream.range(0, 20_000)
                .parallel()
                .forEach(
                        i -> {
                            MemoryAccount account =
                                    node.realm(Uri.of("r" + i % 3)).input().open("test", () -> {});
                            account.reserve(i % 50 * (long) MIB);
                            account.shrinkTo(i);
                            account.close();
                        });
        assertThat(node.root().used()).isZero();
    }
}
