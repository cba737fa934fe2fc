package io.patchbay.store.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.util.BitSet;
import java.util.List;
import java.util.Random;

class ReplicationCodecTest {
    private static final ActorId ACTOR = new ActorId("n1", 77);
    private static final CausalContext CONTEXT =
            CausalContext.EMPTY
                    .with(ACTOR, LongRangeSet.of(1, 900))
                    .with(new VersionDot(new ActorId("n2", 5), 3));
    private static final RecordTransfer RECORD =
            new RecordTransfer(
                    new RecordKey("users", "\0\ud800/ü\u20ac\ud83d\ude00"),
                    new RecordVersions(
                            List.of(
                                    new RecordVersion(
                                            new VersionDot(ACTOR, 7),
                                            1L << 60,
                                            false,
                                            new byte[300]),
                                    new RecordVersion(new VersionDot(ACTOR, 8), 0, true, null)),
                            CONTEXT));
    static final List<ReplicationMessage> MESSAGES =
            List.of(
                    new ReplicationMessage.Status(
                            ACTOR,
                            true,
                            12,
                            CONTEXT,
                            CONTEXT,
                            RECORD.entry().versions(),
                            -5,
                            true,
                            LongRangeSet.of(3, 4),
                            true),
                    new ReplicationMessage.Push(CONTEXT, List.of(RECORD, RECORD)),
                    new ReplicationMessage.Pull(3, CONTEXT, true, null),
                    new ReplicationMessage.Pull(3, CausalContext.EMPTY, false, allBuckets()),
                    new ReplicationMessage.NextPage(3, 1),
                    new ReplicationMessage.Page(
                            3,
                            1,
                            CONTEXT,
                            List.of(RECORD),
                            CONTEXT,
                            CausalContext.EMPTY,
                            true,
                            false),
                    new ReplicationMessage.Page(
                            3, 2, CONTEXT, List.of(), CONTEXT, CONTEXT, false, true),
                    new ReplicationMessage.Probe(ACTOR, -7, -5, true),
                    new ReplicationMessage.Announcement(ACTOR, CONTEXT, -7, null),
                    new ReplicationMessage.Announcement(ACTOR, CONTEXT, -7, List.of(RECORD)),
                    new ReplicationMessage.BucketDigests(
                            CONTEXT, new ReplicaDigest().bucketHashes()),
                    new ReplicationMessage.Expelled(ACTOR));

    @Test
    void roundTripsAllMessageTypes() {
        for (ReplicationMessage message : MESSAGES) {
            byte[] packed = ReplicationCodec.encode(message);
            byte[] padded = new byte[packed.length + 5];
            System.arraycopy(packed, 0, padded, 3, packed.length);

            ReplicationMessage decoded = decode(padded, 3, packed.length);

            assertThat(ReplicationCodec.encode(decoded)).isEqualTo(packed);
            assertThat(decoded.getClass()).isEqualTo(message.getClass());
        }
    }

    @Test
    void rejectsTruncatedMessage() {
        for (ReplicationMessage message : MESSAGES) {
            byte[] packed = ReplicationCodec.encode(message);
            assertThatThrownBy(() -> decode(packed, 0, packed.length - 1))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    /** Actors are used as store keys. */
    @Test
    void rejectsInvalidActor() {
        for (ActorId actor : List.of(new ActorId("n".repeat(256), 1), new ActorId("n1", -1))) {
            byte[] packed = ReplicationCodec.encode(new ReplicationMessage.Expelled(actor));

            assertThatThrownBy(() -> decode(packed, 0, packed.length))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    /** Arbitrary input must be decoded or rejected without excessive allocation. */
    @Test
    void handlesCorruptInputSafely() {
        var random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            byte[] packed =
                    ReplicationCodec.encode(MESSAGES.get(random.nextInt(MESSAGES.size()))).clone();
            for (int flips = 0; flips < 3; flips++) {
                packed[random.nextInt(packed.length)] = (byte) random.nextInt();
            }
            try {
                assertThat(ReplicationCodec.decode(packed, 0, packed.length, data -> {}))
                        .isNotNull();
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessageNotContaining("\n");
            }
        }
    }

    private static ReplicationMessage decode(byte[] data, int offset, int length) {
        return ReplicationCodec.decode(data, offset, length, skipped -> {}).orElseThrow();
    }

    private static BitSet allBuckets() {
        var all = new BitSet();
        all.set(0, ReplicaDigest.BUCKETS);
        return all;
    }
}
