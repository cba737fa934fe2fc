package io.patchbay.bridge.mqtt;

/** Receives the messages of an MQTT connection on its reader thread. */
@FunctionalInterface
interface MqttListener {
    /** The listener of a connection without subscriptions. */
    MqttListener NONE = PahoConnection::acknowledge;

    /** Handles a message, which must be acknowledged on the same connection. Must not block. */
    void onMessage(PahoConnection connection, InboundMessage message);

    /**
     * Blocks until a message of that size may be read.
     *
     * @return {@code false} if the timeout elapsed first
     */
    default boolean awaitCapacity(int bytes, long timeoutNanos) throws InterruptedException {
        return true;
    }

    /** Returns whether messages are ignored, so that their content need not be kept. */
    default boolean isDiscarding() {
        return false;
    }

    /** Called when a message for which capacity was requested will not be delivered. */
    default void onMessageAbandoned() {}
}
