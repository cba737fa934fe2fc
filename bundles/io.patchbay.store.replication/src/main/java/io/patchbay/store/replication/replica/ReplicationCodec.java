package io.patchbay.store.replication.replica;

import java.util.BitSet;

/** The binary codec of replication messages. The first byte is the message type. */
public final class ReplicationCodec {
    private static final int STATUS = 1;
    private static final int PUSH = 2;
    private static final int PULL = 3;
    private static final int NEXT_PAGE = 4;
    private static final int PAGE = 5;
    private static final int BUCKET_DIGESTS = 6;
    private static final int EXPELLED = 7;

    private ReplicationCodec() {}

    public static byte[] encode(ReplicationMessage message) {
        var packer = new ReplicaDataEncoder();
        switch (message) {
            case ReplicationMessage.Status status -> encode(packer.writeVarLong(STATUS), status);
            case ReplicationMessage.Push push ->
                    packer.writeVarLong(PUSH)
                            .writeContext(push.context())
                            .writeRecords(push.items());
            case ReplicationMessage.Pull pull -> encode(packer.writeVarLong(PULL), pull);
            case ReplicationMessage.NextPage nextPage ->
                    packer.writeVarLong(NEXT_PAGE)
                            .writeVarLong(nextPage.id())
                            .writeVarLong(nextPage.page());
            case ReplicationMessage.Page page -> encode(packer.writeVarLong(PAGE), page);
            case ReplicationMessage.BucketDigests digests ->
                    encode(packer.writeVarLong(BUCKET_DIGESTS), digests);
            case ReplicationMessage.Expelled expelled ->
                    packer.writeVarLong(EXPELLED).writeActor(expelled.actor());
        }
        return packer.toByteArray();
    }

    private static void encode(ReplicaDataEncoder packer, ReplicationMessage.Status status) {
        packer.writeActor(status.actor())
                .writeBoolean(status.isBootstrapped())
                .writeVarLong(status.records())
                .writeContext(status.context())
                .writeVarLong(status.digest())
                .writeBoolean(status.replyRequested());
    }

    private static void encode(ReplicaDataEncoder packer, ReplicationMessage.Pull pull) {
        packer.writeVarLong(pull.id())
                .writeContext(pull.context())
                .writeBoolean(pull.buckets() != null);
        if (pull.buckets() != null) {
            packer.writeBytes(pull.buckets().toByteArray());
        }
    }

    private static void encode(ReplicaDataEncoder packer, ReplicationMessage.Page page) {
        packer.writeVarLong(page.id())
                .writeVarLong(page.number())
                .writeContext(page.context())
                .writeRecords(page.items())
                .writeContext(page.coveredContext())
                .writeBoolean(page.isLast());
    }

    private static void encode(
            ReplicaDataEncoder packer, ReplicationMessage.BucketDigests digests) {
        packer.writeContext(digests.context());
        for (long hash : digests.hashes()) {
            packer.writeVarLong(hash);
        }
    }

    /**
     * @throws IllegalArgumentException if the data is not a valid message
     */
    public static ReplicationMessage decode(byte[] data, int offset, int length) {
        var unpacker = new ReplicaDataDecoder(data, offset, length);
        ReplicationMessage message = decode(unpacker);
        if (!unpacker.isAtEnd()) {
            throw new ReplicaDataDecoder.MalformedDataException("trailing bytes after the message");
        }
        return message;
    }

    private static ReplicationMessage decode(ReplicaDataDecoder in) {
        int type = (int) in.readVarLong();
        return switch (type) {
            case STATUS ->
                    new ReplicationMessage.Status(
                            in.readActor(),
                            in.readBoolean(),
                            in.readVarLong(),
                            in.readContext(),
                            in.readVarLong(),
                            in.readBoolean());
            case PUSH -> new ReplicationMessage.Push(in.readContext(), in.readRecords());
            case PULL ->
                    new ReplicationMessage.Pull(
                            in.readVarLong(),
                            in.readContext(),
                            in.readBoolean() ? BitSet.valueOf(in.readBytes()) : null);
            case NEXT_PAGE ->
                    new ReplicationMessage.NextPage(in.readVarLong(), (int) in.readVarLong());
            case PAGE ->
                    new ReplicationMessage.Page(
                            in.readVarLong(),
                            (int) in.readVarLong(),
                            in.readContext(),
                            in.readRecords(),
                            in.readContext(),
                            in.readBoolean());
            case BUCKET_DIGESTS ->
                    new ReplicationMessage.BucketDigests(in.readContext(), readBucketHashes(in));
            case EXPELLED -> new ReplicationMessage.Expelled(in.readActor());
            default ->
                    throw new ReplicaDataDecoder.MalformedDataException(
                            "unknown message type " + type);
        };
    }

    private static long[] readBucketHashes(ReplicaDataDecoder in) {
        var digests = new long[ReplicaDigest.BUCKETS];
        for (int i = 0; i < digests.length; i++) {
            digests[i] = in.readVarLong();
        }
        return digests;
    }
}
