package io.patchbay.spi.transport;

import java.util.function.Supplier;

/**
 * One connection's reference to an encoded message that many connections send, and that is charged
 * once. Confined to the event loop of that connection.
 */
public interface SharedMessage {
    /** Returns the encoded message, which must not be modified. */
    byte[] bytes();

    /**
     * Returns another form of the message, such as the compressed one, which is also shared and
     * charged once. The result must not be modified.
     *
     * @param name identifies the form; equal names must denote equal bytes
     * @param encoder creates the form if no other connection has done so
     */
    byte[] variant(String name, Supplier<byte[]> encoder);

    /** Returns the budget of the connection, which stays valid after {@link #release}. */
    CopyBudget budget();

    /** Reports that the connection no longer references the bytes. Idempotent. */
    void release();

    /** Pays for the parts of shared messages that a connection has copied but not yet written. */
    interface CopyBudget {
        /** Returns whether that many bytes may be copied now. If not, the caller retries later. */
        boolean mayCopy(int bytes);

        /** Charges the connection's pending output, because it cannot all be written now. */
        void onWriteDeferred();
    }
}
