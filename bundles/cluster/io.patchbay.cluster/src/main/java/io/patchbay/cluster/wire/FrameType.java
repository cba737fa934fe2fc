package io.patchbay.cluster.wire;

/**
 * The first byte of a frame on an established connection. A {@link ControlMessage} starts with its
 * non-negative entry count instead.
 */
public final class FrameType {
    /** The name of the link protocol in metrics. */
    public static final String PROTOCOL = "link";

    /** A ScaleCube message. */
    public static final byte SWIM = -1;

    /** Asks the receiver to forward a frame: the target node's name, then the frame. */
    public static final byte FORWARD = -2;

    /** A forwarded frame: the source node's name, then the frame. */
    public static final byte FORWARDED = -3;

    /** Reports that the sender has no connection to the named target of a {@link #FORWARD}. */
    public static final byte FORWARD_FAILED = -4;

    /** Opens a channel: a control message with the channel ID, protocol and index. */
    public static final byte OPEN = -5;

    /**
     * A segment of a channel's byte stream: channel ID, stream offset, acknowledged offset of the
     * opposite direction, then the bytes. The following types have the same header and no bytes.
     */
    public static final byte DATA = -6;

    /** Carries only the acknowledgement. */
    public static final byte ACK = -7;

    /** Reports the offset sent so far and requests an immediate {@link #ACK} or {@link #NACK}. */
    public static final byte POLL = -8;

    /** Requests retransmission from the stream offset. */
    public static final byte NACK = -9;

    /** Reports that the channel is closed or unknown. */
    public static final byte RESET = -10;

    private FrameType() {}

    /** Returns whether a frame of this type is from a newer release, and must be skipped. */
    public static boolean isUnknown(byte type) {
        return type < RESET;
    }

    /** Returns whether a frame of this type starts with a node name. */
    public static boolean isEnvelope(byte type) {
        return type <= FORWARD && type >= FORWARD_FAILED;
    }

    /** Returns whether a frame of this type has the header of {@link #DATA}. */
    public static boolean isSegment(byte type) {
        return type <= DATA && type >= RESET;
    }
}
