package io.patchbay.store.replication.replica;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/** Decodes the output of {@link ReplicaDataEncoder}. Allocations are bounded by the input size. */
final class ReplicaDataDecoder {
    private static final int MAX_NODE_NAME_LENGTH = 255;

    private final byte[] data;
    private final int end;
    private int position;

    ReplicaDataDecoder(byte[] data, int offset, int length) {
        this.data = data;
        this.position = offset;
        this.end = offset + length;
    }

    /** Signals that the input is not in the format of {@link ReplicaDataEncoder}. */
    static final class MalformedDataException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        MalformedDataException(String message) {
            super(message);
        }
    }

    boolean isAtEnd() {
        return position == end;
    }

    long readVarLong() {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            if (position == end) {
                throw new MalformedDataException("unexpected end of input");
            }
            byte next = data[position++];
            number |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return number;
            }
        }
        throw new MalformedDataException("varint exceeds 64 bits");
    }

    boolean readBoolean() {
        return readVarLong() != 0;
    }

    /** Reads an element count, which cannot exceed the remaining bytes. */
    int readCount() {
        long count = readVarLong();
        if (count < 0 || count > end - position) {
            throw new MalformedDataException(
                    "element count " + count + " exceeds the remaining input");
        }
        return (int) count;
    }

    byte[] readBytes() {
        int length = readCount();
        position += length;
        return Arrays.copyOfRange(data, position - length, position);
    }

    String readString() {
        var text = new char[readCount()];
        for (int i = 0; i < text.length; i++) {
            text[i] = (char) readVarLong();
        }
        return new String(text);
    }

    Actor readActor() {
        var actor = new Actor(readString(), readVarLong());
        if (actor.node().length() > MAX_NODE_NAME_LENGTH || actor.epoch() < 0) {
            throw new MalformedDataException("invalid actor: node name too long or negative epoch");
        }
        return actor;
    }

    LongRangeSet readRanges() {
        LongRangeSet ranges = LongRangeSet.EMPTY;
        for (int remaining = readCount(); remaining > 0; remaining--) {
            long first = readVarLong();
            long last = first + readVarLong();
            if (first <= ranges.last() || last < first) {
                throw new MalformedDataException("ranges are not in ascending order");
            }
            ranges = ranges.with(LongRangeSet.of(first, last));
        }
        return ranges;
    }

    CausalContext readContext() {
        var rangesByActor = new TreeMap<Actor, LongRangeSet>();
        for (int remaining = readCount(); remaining > 0; remaining--) {
            rangesByActor.merge(readActor(), readRanges(), LongRangeSet::with);
        }
        return CausalContext.of(rangesByActor);
    }

    RecordVersions readVersions() {
        int count = readCount();
        var versions = new ArrayList<RecordVersion>(1);
        for (int remaining = count; remaining > 0; remaining--) {
            versions.add(readVersion());
        }
        return new RecordVersions(List.copyOf(versions), readContext());
    }

    private RecordVersion readVersion() {
        var dot = new Dot(readActor(), readVarLong());
        long timestamp = readVarLong();
        int kind = (int) readVarLong();
        return switch (kind) {
            case ReplicaDataEncoder.TOMBSTONE -> new RecordVersion(dot, timestamp, true, null);
            case ReplicaDataEncoder.VALUE_EXTERNAL ->
                    new RecordVersion(dot, timestamp, false, null);
            case ReplicaDataEncoder.VALUE_INLINE ->
                    new RecordVersion(dot, timestamp, false, readBytes());
            default -> throw new MalformedDataException("unknown version type " + kind);
        };
    }

    List<ReplicatedRecord> readRecords() {
        int count = readCount();
        var items = new ArrayList<ReplicatedRecord>();
        for (int remaining = count; remaining > 0; remaining--) {
            items.add(
                    new ReplicatedRecord(
                            new RecordKey(readString(), readString()), readVersions()));
        }
        return items;
    }
}
