package io.patchbay.bridge.mqtt;

import java.util.Set;

/** Indicates that the broker rejected a message or subscription. Carries an MQTT 5 reason code. */
final class MqttRejectedException extends Exception {
    static final int UNSPECIFIED = 0x80;

    private static final long serialVersionUID = 1;
    private static final int MAX_REASON_CODE = 0xFF;

    /**
     * Unspecified error, implementation specific error, packet identifier in use, packet identifier
     * not found, and quota exceeded.
     */
    private static final Set<Integer> TRANSIENT_REASON_CODES =
            Set.of(UNSPECIFIED, 0x83, 0x91, 0x92, 0x97);

    private final int reasonCode;

    MqttRejectedException(int reasonCode, String message) {
        super("rejected by the MQTT broker: " + message);
        this.reasonCode = reasonCode;
    }

    static boolean isErrorCode(int reasonCode) {
        return reasonCode >= UNSPECIFIED && reasonCode <= MAX_REASON_CODE;
    }

    /** Returns whether the rejection would recur on a retry. */
    boolean isPermanent() {
        return !TRANSIENT_REASON_CODES.contains(reasonCode);
    }
}
