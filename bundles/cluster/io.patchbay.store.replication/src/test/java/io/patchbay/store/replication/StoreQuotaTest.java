package io.patchbay.store.replication;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.StoredMap;
import io.patchbay.store.replication.replica.Replica;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.testsupport.MemoryStore;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class StoreQuotaTest {
    private static final long CAPACITY = 1_000_000;
    private static final String MAP = "things";
    private static final String FULL = "full";

    private final MemoryStore local = new MemoryStore();
    private final StoreQuota quota = open(CAPACITY);

    private StoreQuota open(long capacity) {
        var opened = new StoreQuota(local, capacity);
        opened.usage().declare(() -> MAP);
        return opened;
    }

    private static Change put(String realm, Object name, int bytes) {
        return Change.put(MAP, realm + "\0" + name, new byte[bytes]);
    }

    private static Change remove(String realm, Object name) {
        return Change.remove(MAP, realm + "\0" + name);
    }

    private static Change metadata(Change change, int bytes) {
        return Change.put(Replica.metadataMap(change.map()), change.key(), new byte[bytes]);
    }

    /** Commits changes with their metadata, and returns whether they were admitted. */
    private boolean write(Change... changes) {
        List<Change> stored =
                Stream.of(changes)
                        .flatMap(change -> Stream.of(change, metadata(change, 40)))
                        .toList();
        return !quota.admit(List.of(changes), true, () -> local.commit(stored))
                .toCompletableFuture()
                .isCompletedExceptionally();
    }

    private static long countAdmitted(IntPredicate write) {
        return IntStream.range(0, 10_000).takeWhile(write).count();
    }

    private long fill(String realm) {
        return countAdmitted(i -> write(put(realm, i, 9_600)));
    }

    @Test
    void givesEachRealmHalfOfWhatOthersLeave() {
        assertThat(fill(FULL)).isEqualTo(50);
        assertThat(fill("second")).isEqualTo(25);
        assertThat(fill(StoreUsage.MASTER)).isEqualTo(100);
    }

    @AfterEach
    void close() {
        quota.close();
    }

    @Test
    void reportsProblemFromBeforeTheLimitUntilRecordsAreDeleted() {
        IntStream.range(0, 45).forEach(i -> write(put("growing", i, 9_600)));
        assertThat(NodeHealth.problems()).extracting(Problem::subject).contains("growing");

        IntStream.range(0, 10).forEach(i -> write(remove("growing", i)));
        assertThat(NodeHealth.problems()).extracting(Problem::subject).doesNotContain("growing");
    }

    /**
     * A map whose records are charged to the realm after an {@code @} in their key, or else to the
     * realm {@code tenant} and their first byte.
     */
    private record SharedMap(String name) implements StoredMap {
        @Override
        public Optional<String> chargedRealm(String key, byte @Nullable [] value) {
            return key.contains("@")
                    ? Optional.of(key.substring(key.indexOf('@') + 1))
                    : Optional.ofNullable(value).map(bytes -> "tenant" + bytes[0]);
        }
    }

    private static Change putShared(int tenant, Object name, int bytes) {
        byte[] value = new byte[bytes];
        value[0] = (byte) tenant;
        return Change.put(MAP, "shared\0" + name, value);
    }

    @Test
    void keepsRoomInSharedRealmWhenOneTenantIsFull() {
        quota.declare(new SharedMap(MAP));

        assertThat(countAdmitted(i -> write(putShared(1, i, 9_600)))).isBetween(45L, 50L);

        assertThat(quota.usage().bytesOf("shared")).isZero();
        assertThat(write(putShared(2, "other", 9_600))).isTrue();
        assertThat(write(remove("shared", 0))).isTrue();
        assertThat(quota.usage().bytesOf("shared")).as("the tombstone").isBetween(1L, 1000L);
        try (var restarted = new StoreQuota(local, CAPACITY)) {
            restarted.declare(new SharedMap(MAP));
            for (String realm : List.of("shared", "tenant1", "tenant2", StoreUsage.MASTER)) {
                assertThat(restarted.usage().bytesOf(realm))
                        .isEqualTo(quota.usage().bytesOf(realm));
            }
        }
    }

    @Test
    void limitsTombstonesOfTenantInSharedRealmButRemovesItsRecords() {
        quota.declare(new SharedMap(MAP));
        write(putShared(1, "old", 10));

        countAdmitted(i -> write(putShared(1, i, 10)) && write(remove("shared", i)));

        assertThat(quota.usage().total()).isBetween(CAPACITY * 4 / 10, CAPACITY * 6 / 10);
        assertThat(write(remove("shared", "old"))).isTrue();
    }

    @Test
    void chargesTombstonesToTheRealmThatTheirKeyNames() {
        quota.declare(new SharedMap(MAP));

        countAdmitted(i -> write(put("shared", i + "@a", 10)) && write(remove("shared", i + "@a")));

        assertThat(quota.usage().bytesOf("shared")).isZero();
        assertThat(quota.usage().bytesOf("a")).isBetween(CAPACITY * 4 / 10, CAPACITY * 6 / 10);
        assertThat(write(put("shared", "new@b", 9_600))).isTrue();
        try (var restarted = new StoreQuota(local, CAPACITY)) {
            restarted.declare(new SharedMap(MAP));
            assertThat(restarted.usage().bytesOf("a")).isEqualTo(quota.usage().bytesOf("a"));
        }
    }

    @Test
    void chargesUndeclaredMapToMasterRealm() {
        write(Change.put("other", FULL, new byte[1000]));

        assertThat(quota.usage().bytesOf(StoreUsage.MASTER))
                .isGreaterThan(1000)
                .isEqualTo(quota.usage().total());
    }

    @Test
    void limitsTombstonesOfAbsentRecordsButRemovesExistingOnes() {
        write(put(FULL, "old", 0));

        assertThat(countAdmitted(i -> write(remove(FULL, i)))).isBetween(1000L, 2000L);
        assertThat(write(remove(FULL, "old"))).isTrue();
    }

    @Test
    void limitsChurnUntilTombstonesArePurged() {
        assertThat(countAdmitted(i -> write(put(FULL, i, 10)) && write(remove(FULL, i))))
                .isBetween(1000L, 2000L);

        String map = Replica.metadataMap(MAP);
        local.map(map).forEach("", (key, value) -> local.commit(List.of(Change.remove(map, key))));

        assertThat(quota.usage().total()).isZero();
    }

    @Test
    void limitsReserveToSmallChangesAndReplacements() {
        fill(FULL);
        fill("second");

        assertThat(write(put(FULL, "new", 1))).isFalse();
        assertThat(write(put(FULL, 0, 30_000))).isFalse();
        assertThat(write(put(FULL, "new", 9_600), remove(FULL, 49))).isTrue();
        assertThat(countAdmitted(i -> write(put(FULL, i, 19_600)))).isEqualTo(12);
    }

    @Test
    void creditsRepeatedRemovalOnce() {
        fill(FULL);
        Change removal = remove(FULL, 0);

        assertThat(write(removal, removal, removal, put(FULL, "new", 28_000))).isFalse();
    }

    @Test
    void holdsRoomUntilCommitCompletes() {
        var commit = new CompletableFuture<Void>();
        quota.admit(List.of(put(FULL, 0, 300_000)), true, () -> commit);
        assertThat(write(put(FULL, 1, 300_000))).isFalse();

        commit.completeExceptionally(new IllegalStateException());

        assertThat(write(put(FULL, 1, 300_000))).isTrue();
    }

    @Test
    void countsConcurrentVersionsAndTombstonesAgainAfterRestart() {
        write(put(FULL, 0, 100), put(FULL, 1, 100), remove(FULL, 2));
        write(remove(FULL, 1));
        local.commit(List.of(metadata(remove(FULL, 0), 600_000)));

        assertThat(open(CAPACITY).usage().bytesOf(FULL))
                .isGreaterThan(600_000)
                .isEqualTo(quota.usage().total());
    }

    @Test
    void usesSmallestCapacityButAcceptsRecordsOfOtherNodes() throws Exception {
        try (var cluster = new InProcessCluster()) {
            InProcessCluster.Member a = cluster.start("a", local);
            InProcessCluster.Member b = cluster.start("b");
            cluster.connectAll();
            var likePeer = new StoreQuota(local, MemoryPolicy.STORED_RECORDS.bytes());
            await().until(
                            () ->
                                    likePeer.capacityUpdate("b").isEmpty()
                                            && a.store().peerNames().contains("b"));
            local.commit(List.of(open(1).capacityUpdate("b").orElseThrow()));

            assertThatThrownBy(() -> a.put(MAP, "key", "a"))
                    .hasMessageContaining("memory limit reached");
            b.put(MAP, "key", "b");
            a.awaitValue(MAP, "key", "b");
        }
    }
}
