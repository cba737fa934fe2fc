package io.patchbay.store.replication.replica;

import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.store.replication.replica.ReplicationMessage.Announcement;
import io.patchbay.store.replication.replica.ReplicationMessage.BucketDigests;
import io.patchbay.store.replication.replica.ReplicationMessage.Expelled;
import io.patchbay.store.replication.replica.ReplicationMessage.NextPage;
import io.patchbay.store.replication.replica.ReplicationMessage.Page;
import io.patchbay.store.replication.replica.ReplicationMessage.Probe;
import io.patchbay.store.replication.replica.ReplicationMessage.Pull;
import io.patchbay.store.replication.replica.ReplicationMessage.Push;
import io.patchbay.store.replication.replica.ReplicationMessage.Status;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.Consumer;

/** The binary codec of replication messages. The first byte is the message type. */
public final class ReplicationCodec {
    private static final int STATUS = 1;
    private static final int PUSH = 2;
    private static final int PULL = 3;
    private static final int NEXT_PAGE = 4;
    private static final int PAGE = 5;
    private static final int BUCKET_DIGESTS = 6;
    private static final int EXPELLED = 7;
    private static final int PROBE = 8;
    private static final int ANNOUNCEMENT = 9;

    private ReplicationCodec() {}

    public static byte[] encode(ReplicationMessage message) {
        var out = new ReplicaDataEncoder();
        switch (message) {
            case Status status -> {
                out.writeVarLong(STATUS).writeActor(status.actor());
                out.writeBoolean(status.isBootstrapped()).writeVarLong(status.records());
                out.writeContext(status.context()).writeContext(status.purgeHorizon());
                out.writeVersions(
                        new RecordVersions(status.receiverVersions(), CausalContext.EMPTY));
                out.writeVarLong(status.digest());
                out.writeBoolean(status.replyRequested()).writeRanges(status.unconfirmed());
                out.writeBoolean(status.isStored());
            }
            case Push push ->
                    out.writeVarLong(PUSH).writeContext(push.context()).writeRecords(push.items());
            case Pull pull -> {
                out.writeVarLong(PULL).writeVarLong(pull.id()).writeContext(pull.context());
                out.writeBoolean(pull.isInitial()).writeBoolean(pull.buckets() != null);
                if (pull.buckets() != null) {
                    out.writeBytes(pull.buckets().toByteArray());
                }
            }
            case NextPage next ->
                    out.writeVarLong(NEXT_PAGE).writeVarLong(next.id()).writeVarLong(next.page());
            case Page page -> {
                out.writeVarLong(PAGE).writeVarLong(page.id()).writeVarLong(page.number());
                out.writeContext(page.context()).writeRecords(page.items());
                out.writeContext(page.coveredContext()).writeContext(page.purgeHorizon());
                out.writeBoolean(page.isFull()).writeBoolean(page.isLast());
            }
            case BucketDigests digests -> {
                out.writeVarLong(BUCKET_DIGESTS).writeContext(digests.context());
                Arrays.stream(digests.hashes()).forEach(out::writeVarLong);
            }
            case Probe probe -> {
                out.writeVarLong(PROBE).writeActor(probe.actor());
                out.writeVarLong(probe.contextFingerprint()).writeVarLong(probe.digest());
                out.writeBoolean(probe.replyRequested());
            }
            case Announcement announcement -> {
                out.writeVarLong(ANNOUNCEMENT).writeActor(announcement.actor());
                out.writeContext(announcement.dots()).writeVarLong(announcement.baseFingerprint());
                out.writeBoolean(announcement.items() != null);
                if (announcement.items() != null) {
                    out.writeRecords(announcement.items());
                }
            }
            case Expelled expelled -> out.writeVarLong(EXPELLED).writeActor(expelled.actor());
        }
        return out.toByteArray();
    }

    /**
     * Decodes a message, or returns empty for an unknown type. A newer release may append fields.
     *
     * @throws IllegalArgumentException if the data is not a valid message
     */
    public static Optional<ReplicationMessage> decode(
            byte[] data, int offset, int length, Consumer<UnknownData> onSkipped) {
        var in = new ReplicaDataDecoder(data, offset, length);
        ReplicationMessage message = decode(in);
        if (message == null) {
            onSkipped.accept(UnknownData.MESSAGE);
        } else if (!in.isAtEnd()) {
            onSkipped.accept(UnknownData.FIELD);
        }
        return Optional.ofNullable(message);
    }

    private static @Nullable ReplicationMessage decode(ReplicaDataDecoder in) {
        int type = (int) in.readVarLong();
        return switch (type) {
            case STATUS ->
                    new Status(
                            in.readActor(),
                            in.readBoolean(),
                            in.readVarLong(),
                            in.readContext(),
                            in.readContext(),
                            in.readVersions().versions(),
                            in.readVarLong(),
                            in.readBoolean(),
                            in.readRanges(),
                            in.readBoolean());
            case PUSH -> new Push(in.readContext(), in.readRecords());
            case PULL ->
                    new Pull(
                            in.readVarLong(),
                            in.readContext(),
                            in.readBoolean(),
                            in.readBoolean() ? BitSet.valueOf(in.readBytes()) : null);
            case NEXT_PAGE -> new NextPage(in.readVarLong(), (int) in.readVarLong());
            case PAGE ->
                    new Page(
                            in.readVarLong(),
                            (int) in.readVarLong(),
                            in.readContext(),
                            in.readRecords(),
                            in.readContext(),
                            in.readContext(),
                            in.readBoolean(),
                            in.readBoolean());
            case BUCKET_DIGESTS -> new BucketDigests(in.readContext(), readBucketHashes(in));
            case PROBE ->
                    new Probe(in.readActor(), in.readVarLong(), in.readVarLong(), in.readBoolean());
            case ANNOUNCEMENT ->
                    new Announcement(
                            in.readActor(),
                            in.readContext(),
                            in.readVarLong(),
                            in.readBoolean() ? in.readRecords() : null);
            case EXPELLED -> new Expelled(in.readActor());
            default -> null;
        };
    }

    private static long[] readBucketHashes(ReplicaDataDecoder in) {
        var digests = new long[ReplicaDigest.BUCKETS];
        Arrays.setAll(digests, bucket -> in.readVarLong());
        return digests;
    }
}
