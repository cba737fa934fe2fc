package io.patchbay.support.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.memory.MemoryPolicy.Kind;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.stream.LongStream;
import java.util.stream.Stream;

class MemoryPolicyTest {
    /** The live heap of an idle router, as measured for the sizing guide. */
    private static final long IDLE_ROUTER_BYTES = 15_000_000;

    @ParameterizedTest
    @ValueSource(longs = {64, 128, 256, 1024, 4096, 8192, 65536})
    void fitsAllResidentSharesAndOneTransientShareIntoTheHeap(long heapMib) {
        long heap = heapMib << 20;

        assertThat(allShares(heap)).isLessThan(heap / 10 * 9);
    }

    /** The sizing guide starts at 256 MiB. */
    @ParameterizedTest
    @ValueSource(longs = {256, 1024, 4096, 8192, 65536})
    void leavesRoomForTheRouterAndTheGarbageCollector(long heapMib) {
        long heap = heapMib << 20;
        long freeForCollector = heap / 20;

        assertThat(allShares(heap) + IDLE_ROUTER_BYTES + freeForCollector).isLessThan(heap);
    }

    private static long allShares(long heap) {
        long secondCopyOfWrites = MemoryPolicy.STORE_WRITE_QUEUE.of(heap);
        long resident = sizes(Kind.RESIDENT, heap).sum() + secondCopyOfWrites;
        return resident + sizes(Kind.TRANSIENT, heap).max().orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(longs = {64, 128, 256, 1024, 4096, 8192, 65536})
    void fitsNestedSharesIntoTheirBudgets(long heapMib) {
        long node = MemoryPolicy.NODE.of(heapMib << 20);

        assertThat(sizes(Kind.CHARGED, node).max().orElseThrow()).isLessThan(node);
        assertThat(sum(node, MemoryPolicy.REALM_INPUT, MemoryPolicy.STORED_EVENTS))
                .as("a realm with full input and storage can still deliver")
                .isLessThan(MemoryPolicy.REALM.of(node));
        assertThat(MemoryPolicy.SESSION_BURST.of(node))
                .isBetween(MemoryPolicy.SESSION_BACKLOG.of(node), MemoryPolicy.REALM.of(node));
        assertThat(
                        sum(
                                node,
                                MemoryPolicy.BRIDGE_UNWRITTEN,
                                MemoryPolicy.BRIDGE_OUTBOUND,
                                MemoryPolicy.KAFKA_PRODUCER_BUFFER,
                                MemoryPolicy.KAFKA_FETCH,
                                MemoryPolicy.BRIDGE_INBOUND,
                                MemoryPolicy.BRIDGE_INBOUND))
                .as("one mapping in each direction")
                .isLessThan(MemoryPolicy.BRIDGES.of(node));
    }

    /** The capacities of the sizing guide, with its charge for a session and its subscription. */
    @ParameterizedTest
    @CsvSource({"256, 18000", "8192, 1000000"})
    void admitsTheSessionsOfTheSizingGuide(long heapMib, long sessions) {
        var node = new NodeMemory(MemoryPolicy.NODE.of(heapMib << 20));

        assertThat(node.realm(Uri.of("realm1")).available(MemoryBudget.Use.STATE))
                .isGreaterThan(sessions * 3880);
    }

    @ParameterizedTest
    @ValueSource(longs = {256, 1024, 8192, 65536})
    void leavesRoomForMessagesWhenRoutesArriveAtAFullNode(long heapMib) {
        var node = new NodeMemory(MemoryPolicy.NODE.of(heapMib << 20));
        RealmMemory realm = node.realm(Uri.of("realm1"));

        realm.openUnsheddable("sessions").reserve(realm.available(MemoryBudget.Use.STATE));
        node.remoteRoutes().openUnsheddable("routes").reserve(node.remoteRoutes().limit());

        assertThat(realm.available(MemoryBudget.Use.TRAFFIC)).isGreaterThan(4 << 20);
    }

    @Test
    void leavesNativeMemoryWhatTheHostHasBeyondTheHeap() {
        long heap = 256 << 20;

        assertThat(MemoryPolicy.nativeBytes(560 << 20, heap)).isBetween(100L << 20, 128L << 20);
        assertThat(MemoryPolicy.nativeBytes(8L << 30, heap)).isGreaterThan(7L << 30);
        assertThat(MemoryPolicy.nativeBytes(heap, heap)).isEqualTo(heap / 8);
    }

    @Test
    void closesNoRealmThatTheQuotaAdmitted() {
        long withReserveForRevocations = MemoryPolicy.STORED_RECORDS.bytes() / 4 * 5;

        assertThat(MemoryPolicy.STORED_RECORDS_CEILING.bytes())
                .isGreaterThan(withReserveForRevocations);
    }

    @Test
    void agreesWithThePublicDecodeLimit() {
        assertThat(DecodeBudget.DEFAULT_LIMIT_BYTES).isEqualTo(MemoryPolicy.DOCUMENT.bytes());
    }

    @Test
    void derivesTheNodeBudgetFromTheSmallerKindOfMemory() {
        assertThat(MemoryPolicy.nodeBytes(1000)).isEqualTo(400);
        assertThat(MemoryPolicy.nodeBytes(Long.MAX_VALUE)).isEqualTo(MemoryPolicy.NODE.bytes());
        assertThat(MemoryPolicy.nodeBytes(-1)).isEqualTo(MemoryPolicy.NODE.bytes());
    }

    private static LongStream sizes(Kind kind, long total) {
        return Stream.of(MemoryPolicy.values())
                .filter(share -> share.kind == kind)
                .mapToLong(share -> share.of(total));
    }

    private static long sum(long total, MemoryPolicy... shares) {
        return Stream.of(shares).mapToLong(share -> share.of(total)).sum();
    }
}
