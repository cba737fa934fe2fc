package io.patchbay.spi.cluster;

import org.jspecify.annotations.Nullable;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What a node skips in the input from a newer release. A receiver must never treat either as an
 * error, and a sender must not depend on their effect.
 */
public enum UnknownData {
    /** A message of an unknown type. */
    MESSAGE,

    /** One or more unknown fields of a message that is otherwise processed. */
    FIELD;

    /**
     * Decodes a message to which a newer release may have appended fields.
     *
     * @param reader consumes the known fields, or returns {@code null} for an unknown type
     * @return empty for an unknown type
     * @throws IllegalArgumentException if the message is truncated
     */
    public static <M> Optional<M> decode(
            ByteBuffer buffer,
            Function<ByteBuffer, @Nullable M> reader,
            Consumer<UnknownData> onSkipped) {
        try {
            M message = reader.apply(buffer);
            if (message == null) {
                onSkipped.accept(MESSAGE);
            } else if (buffer.hasRemaining()) {
                onSkipped.accept(FIELD);
            }
            return Optional.ofNullable(message);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("truncated message", e);
        }
    }
}
