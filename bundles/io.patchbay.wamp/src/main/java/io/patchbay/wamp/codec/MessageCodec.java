package io.patchbay.wamp.codec;

import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.EncodeLimitException;
import io.patchbay.wamp.format.Format;

import java.util.Arrays;

/**
 * Encodes and decodes WAMP messages. Only the head of a message (type, IDs, options, URI) is
 * decoded; the payload, or tail, remains encoded. Not thread-safe.
 */
public interface MessageCodec {
    /** The maximum encoded size of the options or details in a client message. */
    int MAX_DICT_BYTES = 64 << 10;

    Format format();

    /**
     * Decodes one message. Its payload borrows {@code bytes}.
     *
     * @throws ProtocolViolationException if the input is not exactly one well-formed WAMP message
     */
    Message decode(byte[] bytes, int offset, int length);

    /**
     * Decodes a message written by a router, without the {@link #MAX_DICT_BYTES} limit. Options
     * that were within the limit in the client's format can exceed it after transcoding.
     */
    default Message decodeTrusted(byte[] bytes, int offset, int length) {
        return decode(bytes, offset, length);
    }

    /**
     * Encodes a message. The result consists of the first {@link #headLength} bytes of {@link
     * #head} followed by the bytes of {@link #tail}, and is valid until the next call.
     */
    void encode(Message message);

    /**
     * Encodes a message like {@link #encode} and returns whether it fits in {@code maxBytes} and in
     * the encoder's memory limit. If not, the result must not be used.
     */
    default boolean tryEncode(Message message, int maxBytes) {
        try {
            encode(message);
        } catch (EncodeLimitException e) {
            return false;
        }
        return (long) headLength() + tail().length() <= maxBytes;
    }

    /** Returns the reused buffer that holds the head of the most recently encoded message. */
    byte[] head();

    /** Returns the number of valid bytes in {@link #head}. */
    int headLength();

    /**
     * Returns the payload that follows the head. It is empty unless the payload is forwarded
     * without re-encoding.
     */
    Payload tail();

    /** Returns a copy of the most recently encoded message, including its tail. */
    default byte[] toBytes() {
        Payload tail = tail();
        byte[] bytes = Arrays.copyOf(head(), headLength() + tail.length());
        System.arraycopy(tail.bytes(), tail.offset(), bytes, headLength(), tail.length());
        return bytes;
    }
}
