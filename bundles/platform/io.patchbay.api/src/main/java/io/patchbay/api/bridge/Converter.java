package io.patchbay.api.bridge;

import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;

/**
 * Converts the keys or the values of one mapping's records between bytes and WAMP values.
 *
 * <p>A WAMP value is {@code null}, a {@link Boolean}, a {@link Number} ({@code Long}, {@code
 * BigInteger} or {@code Double}), a {@link String}, a {@code byte[]}, or a {@code List} or a {@code
 * Map} with string keys of such values. An absent key or value (a tombstone) is never passed to a
 * converter.
 *
 * <h2>Threading</h2>
 *
 * <p>Methods are called sequentially, not always on the same thread, and never on an event loop.
 * They may block, which delays only that mapping, and must respond to interruption. The bridge
 * abandons a call to a third-party converter that exceeds {@code connector.timeout}, and retries
 * the record.
 *
 * <h2>Errors</h2>
 *
 * <ul>
 *   <li>{@link InvalidDataException}: the record is at fault and becomes a dead letter with its
 *       original content. Other runtime exceptions and {@link StackOverflowError} have the same
 *       effect, so that one record cannot stop a mapping.
 *   <li>{@link IOException}, or any other {@link Error}: the environment is at fault, for example
 *       an unreachable schema registry. The mapping pauses and retries the record.
 * </ul>
 *
 * <p>Messages are shown to operators and must not contain secrets or payload data.
 */
@ConsumerType
public interface Converter extends AutoCloseable {
    /** Returns the media type of the encoded data. The result must be constant. */
    String contentType();

    /**
     * Encodes a value, which must not be modified.
     *
     * @param topic the broker topic that the record is sent to
     */
    byte[] encode(String topic, Object value) throws InvalidDataException, IOException;

    /**
     * Decodes untrusted data, which may be empty and must not be modified. Check declared lengths
     * before allocating, limit nesting, and charge each value to the budget.
     *
     * @param topic the broker topic that the record was received from
     * @param budget valid during this call. If it throws because memory is short, the record is
     *     retried, whichever exception the converter throws
     */
    @Nullable Object decode(String topic, byte[] data, DecodeBudget budget)
            throws InvalidDataException, IOException;

    /** Releases all resources. */
    @Override
    default void close() {}
}
