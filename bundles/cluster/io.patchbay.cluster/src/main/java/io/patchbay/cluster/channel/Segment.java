package io.patchbay.cluster.channel;

import io.patchbay.cluster.wire.FrameType;
import io.patchbay.cluster.wire.NetworkPath;
import io.patchbay.wamp.format.ByteArrayAccess;

/** Reads and writes the header of a {@link FrameType#DATA} frame and its related types. */
public final class Segment {
    private static final int CHANNEL_ID = 1;
    private static final int OFFSET = CHANNEL_ID + Long.BYTES;
    private static final int ACKNOWLEDGED = OFFSET + Long.BYTES;

    public static final int HEADER_BYTES = ACKNOWLEDGED + Long.BYTES;

    private Segment() {}

    public static long channelId(byte[] frame, int start) {
        return ByteArrayAccess.getLong(frame, start + CHANNEL_ID);
    }

    static long offset(byte[] frame, int start) {
        return ByteArrayAccess.getLong(frame, start + OFFSET);
    }

    static long acknowledged(byte[] frame, int start) {
        return ByteArrayAccess.getLong(frame, start + ACKNOWLEDGED);
    }

    public static void writeHeader(
            byte[] header, byte type, long id, long offset, long acknowledged) {
        header[0] = type;
        ByteArrayAccess.putLong(header, CHANNEL_ID, id);
        ByteArrayAccess.putLong(header, OFFSET, offset);
        ByteArrayAccess.putLong(header, ACKNOWLEDGED, acknowledged);
    }

    /** Tells the remote node that the channel does not exist on this node. */
    public static void sendReset(NetworkPath path, long id) {
        var header = new byte[HEADER_BYTES];
        writeHeader(header, FrameType.RESET, id, 0, 0);
        path.send(header, header, 0, 0);
    }
}
