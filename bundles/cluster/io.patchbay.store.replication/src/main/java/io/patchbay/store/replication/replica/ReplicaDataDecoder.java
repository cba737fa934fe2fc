package io.patchbay.store.replication.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Decodes the output of {@link ReplicaDataEncoder}. Allocations are bounded by the input size.
 * Malformed input causes an {@link IllegalArgumentException}.
 */
final class ReplicaDataDecoder {
    private static final int MAX_NODE_NAME_LENGTH = 255;

    private final ByteBuffer input;

    ReplicaDataDecoder(byte[] data) {
        this(data, 0, data.length);
    }

    ReplicaDataDecoder(byte[] data, int offset, int length) {
        input = ByteBuffer.wrap(data, offset, length);
    }

    boolean isAtEnd() {
        return !input.hasRemaining();
    }

    long readVarLong() {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            if (isAtEnd()) {
                throw new IllegalArgumentException("unexpected end of input");
            }
            byte next = input.get();
            number |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return number;
            }
        }
        throw new IllegalArgumentException("varint exceeds 64 bits");
    }

    boolean readBoolean() {
        return readVarLong() != 0;
    }

    /** Reads an element count, which cannot exceed the remaining bytes. */
    int readCount() {
        long count = readVarLong();
        if (count < 0 || count > input.remaining()) {
            throw new IllegalArgumentException(
                    "element count " + count + " exceeds the remaining input");
        }
        return (int) count;
    }

    byte[] readBytes() {
        var bytes = new byte[readCount()];
        input.get(bytes);
        return bytes;
    }

    String readString() {
        var text = new char[readCount()];
        for (int i = 0; i < text.length; i++) {
            text[i] = (char) readVarLong();
        }
        return new String(text);
    }

    ActorId readActor() {
        var actor = new ActorId(readString(), readVarLong());
        if (actor.node().length() > MAX_NODE_NAME_LENGTH || actor.epoch() < 0) {
            throw new IllegalArgumentException(
                    "invalid actor: node name too long or negative epoch");
        }
        return actor;
    }

    LongRangeSet readRanges() {
        LongRangeSet ranges = LongRangeSet.EMPTY;
        for (int remaining = readCount(); remaining > 0; remaining--) {
            long first = readVarLong();
            long last = first + readVarLong();
            if (first <= ranges.last() || last < first) {
                throw new IllegalArgumentException("ranges are not in ascending order");
            }
            ranges = ranges.with(LongRangeSet.of(first, last));
        }
        return ranges;
    }

    CausalContext readContext() {
        var rangesByActor = new TreeMap<ActorId, LongRangeSet>();
        for (int remaining = readCount(); remaining > 0; remaining--) {
            rangesByActor.merge(readActor(), readRanges(), LongRangeSet::with);
        }
        return CausalContext.of(rangesByActor);
    }

    private <T> List<T> readList(Supplier<T> readElement) {
        var elements = new ArrayList<T>(1);
        for (int remaining = readCount(); remaining > 0; remaining--) {
            elements.add(readElement.get());
        }
        return List.copyOf(elements);
    }

    RecordVersions readVersions() {
        return new RecordVersions(readList(this::readVersion), readContext());
    }

    private RecordVersion readVersion() {
        var dot = new VersionDot(readActor(), readVarLong());
        long timestamp = readVarLong();
        int kind = (int) readVarLong();
        if (kind < ReplicaDataEncoder.TOMBSTONE || kind > ReplicaDataEncoder.VALUE_INLINE) {
            throw new IllegalArgumentException("unknown version type " + kind);
        }
        byte[] value = kind == ReplicaDataEncoder.VALUE_INLINE ? readBytes() : null;
        return new RecordVersion(dot, timestamp, kind == ReplicaDataEncoder.TOMBSTONE, value);
    }

    List<RecordTransfer> readRecords() {
        return readList(
                () ->
                        new RecordTransfer(
                                new RecordKey(readString(), readString()), readVersions()));
    }
}
