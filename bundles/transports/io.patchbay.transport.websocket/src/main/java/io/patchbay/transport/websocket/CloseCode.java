package io.patchbay.transport.websocket;

import io.patchbay.api.transport.CloseReason;

/** The status codes of close frames. RFC 6455 section 7.4. */
final class CloseCode {
    static final int NORMAL = 1000;
    static final int GOING_AWAY = 1001;
    static final int PROTOCOL_ERROR = 1002;
    static final int UNSUPPORTED_DATA = 1003;

    /** Represents a close frame without a status code; never sent on the wire. */
    static final int NONE = 1005;

    static final int INVALID_DATA = 1007;
    static final int POLICY_VIOLATION = 1008;
    static final int TOO_BIG = 1009;
    static final int INTERNAL_ERROR = 1011;
    static final int SERVICE_RESTART = 1012;
    static final int TRY_AGAIN_LATER = 1013;

    private static final int RESERVED = 1004;
    private static final int ABNORMAL = 1006;
    private static final int MAX_DEFINED = 1014;
    private static final int MIN_LIBRARIES = 3000;
    private static final int MAX_PRIVATE = 4999;

    private CloseCode() {}

    /** Returns whether the code is allowed in a close frame. */
    static boolean isValid(int code) {
        return (code >= NORMAL && code <= MAX_DEFINED)
                ? code != RESERVED && code != NONE && code != ABNORMAL
                : (code >= MIN_LIBRARIES && code <= MAX_PRIVATE);
    }

    static int of(CloseReason reason) {
        return switch (reason) {
            case NORMAL -> NORMAL;
            case GOING_AWAY -> GOING_AWAY;
            case PROTOCOL_VIOLATION -> PROTOCOL_ERROR;
            case RESTARTING -> SERVICE_RESTART;
            case TRY_AGAIN_LATER, TOO_SLOW -> TRY_AGAIN_LATER;
            case REFUSED -> POLICY_VIOLATION;
            case INTERNAL_ERROR -> INTERNAL_ERROR;
        };
    }
}
