package io.patchbay.eventlog;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The identity of a {@link LogStream}, and its relation to the earlier streams of its origin.
 *
 * @param origin the key of the node on which the events were published
 * @param epoch greater than that of the origin's earlier streams. It follows the wall clock, so
 *     that a node that has lost its disk does not reuse one
 * @param lineage the epoch of the first of the streams that continue each other without a loss
 * @param base the offset of the first event: the end of the previous stream of the lineage, or
 *     {@link #BASE_OF_NEW_LOG} or {@link #BASE_AFTER_LOSS}
 * @param salt a random value in each record. Clients never learn it, so they cannot hide a record
 *     in a payload and present its offset as their position
 */
record StreamId(long origin, long epoch, long lineage, long base, long salt) {
    /** The base of an origin that has no earlier stream on its disk. */
    static final long BASE_OF_NEW_LOG = 0;

    /** The base of a stream before which events may be lost. No reader arrives at this offset. */
    static final long BASE_AFTER_LOSS = 1;

    private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}(-[0-9a-f]{16}){4}");

    /** Returns whether this stream continues an earlier one, which had the given end. */
    boolean continues(StreamId earlier, long end) {
        return lineage == earlier.lineage && base >= end;
    }

    /** Returns the empty stream that follows this one if its origin is removed, on all nodes. */
    StreamId removalMarker() {
        return new StreamId(origin, epoch + 1, epoch + 1, BASE_AFTER_LOSS, 0);
    }

    /** Parses a {@link #directoryName}, or returns empty for another file. */
    static Optional<StreamId> parse(String name) {
        if (!NAME.matcher(name).matches()) {
            return Optional.empty();
        }
        long[] parts =
                Stream.of(name.split("-")).mapToLong(HexFormat::fromHexDigitsToLong).toArray();
        return Optional.of(new StreamId(parts[0], parts[1], parts[2], parts[3], parts[4]));
    }

    String directoryName() {
        return Stream.of(origin, epoch, lineage, base, salt)
                .map(Keys::hex)
                .collect(Collectors.joining("-"));
    }
}
