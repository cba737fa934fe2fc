package io.patchbay.store.replication.replica;

import java.io.ByteArrayOutputStream;
import java.util.List;

/**
 * Binary encoder for messages and persisted metadata. Integers are unsigned LEB128; strings and
 * byte arrays are length-prefixed.
 */
final class ReplicaDataEncoder {
    static final int TOMBSTONE = 0;
    static final int VALUE_EXTERNAL = 1;
    static final int VALUE_INLINE = 2;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    ReplicaDataEncoder writeVarLong(long number) {
        long remaining = number;
        while ((remaining & ~0x7fL) != 0) {
            out.write((int) ((remaining & 0x7f) | 0x80));
            remaining >>>= 7;
        }
        out.write((int) remaining);
        return this;
    }

    ReplicaDataEncoder writeBoolean(boolean value) {
        return writeVarLong(value ? 1 : 0);
    }

    ReplicaDataEncoder writeBytes(byte[] bytes) {
        writeVarLong(bytes.length);
        out.writeBytes(bytes);
        return this;
    }

    /** Returns the encoded size of a string in bytes, without its length prefix. */
    static int encodedSize(String text) {
        return text.chars().map(c -> c < 1 << 7 ? 1 : c < 1 << 14 ? 2 : 3).sum();
    }

    /** Writes each UTF-16 code unit as a varint, which preserves unpaired surrogates. */
    ReplicaDataEncoder writeString(String text) {
        writeVarLong(text.length());
        for (int i = 0; i < text.length(); i++) {
            writeVarLong(text.charAt(i));
        }
        return this;
    }

    ReplicaDataEncoder writeActor(ActorId actor) {
        return writeString(actor.node()).writeVarLong(actor.epoch());
    }

    ReplicaDataEncoder writeRanges(LongRangeSet ranges) {
        writeVarLong(ranges.size());
        for (int i = 0; i < ranges.size(); i++) {
            writeVarLong(ranges.first(i)).writeVarLong(ranges.last(i) - ranges.first(i));
        }
        return this;
    }

    ReplicaDataEncoder writeContext(CausalContext context) {
        writeVarLong(context.size());
        context.forEach((actor, ranges) -> writeActor(actor).writeRanges(ranges));
        return this;
    }

    ReplicaDataEncoder writeVersions(RecordVersions entry) {
        writeVarLong(entry.versions().size());
        entry.versions().forEach(this::writeVersion);
        return writeContext(entry.extraContext());
    }

    private void writeVersion(RecordVersion version) {
        writeActor(version.dot().actor())
                .writeVarLong(version.dot().sequence())
                .writeVarLong(version.timestamp());
        byte[] value = version.value();
        if (version.isTombstone()) {
            writeVarLong(TOMBSTONE);
        } else if (value == null) {
            writeVarLong(VALUE_EXTERNAL);
        } else {
            writeVarLong(VALUE_INLINE).writeBytes(value);
        }
    }

    ReplicaDataEncoder writeRecords(List<RecordTransfer> items) {
        writeVarLong(items.size());
        for (RecordTransfer item : items) {
            writeString(item.recordKey().map())
                    .writeString(item.recordKey().key())
                    .writeVersions(item.entry());
        }
        return this;
    }

    byte[] toByteArray() {
        return out.toByteArray();
    }
}
