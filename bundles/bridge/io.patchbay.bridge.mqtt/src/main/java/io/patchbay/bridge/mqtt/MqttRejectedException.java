package io.patchbay.bridge.mqtt;

import io.patchbay.api.bridge.SendResult;

/** Indicates that the broker rejected a message or subscription. Carries an MQTT 5 reason code. */
final class MqttRejectedException extends Exception {
    static final int UNSPECIFIED = 0x80;

    private static final long serialVersionUID = 1;
    private static final int MAX_REASON_CODE = 0xFF;

    private final int reasonCode;

    MqttRejectedException(int reasonCode, String message) {
        super("rejected by the MQTT broker: " + message);
        this.reasonCode = reasonCode;
    }

    static boolean isErrorCode(int reasonCode) {
        return reasonCode >= UNSPECIFIED && reasonCode <= MAX_REASON_CODE;
    }

    /** Returns what the reason code says about a message. */
    SendResult.Failure toFailure(String cause) {
        return switch (reasonCode) {
            // Implementation specific error, packet identifier in use or not found
            case UNSPECIFIED, 0x83, 0x91, 0x92 -> SendResult.failed(cause);
            // Not authorized, topic name not accepted
            case 0x87, 0x90 -> SendResult.refused(cause);
            // Rate too high, quota exceeded. Some subscribers may have received the message.
            case 0x96, 0x97 -> SendResult.unavailable(cause);
            default -> SendResult.invalid(cause);
        };
    }
}
