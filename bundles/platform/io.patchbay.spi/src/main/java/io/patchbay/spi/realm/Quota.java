package io.patchbay.spi.realm;

/** A limit on what the clients of a realm may use on one node. */
public enum Quota {
    /** The open sessions of the realm. */
    SESSIONS("sessions_max"),
    /** The open sessions with the same authid. */
    USER_SESSIONS("user_sessions_max"),
    /** The subscriptions of all sessions. A shared topic counts once per subscriber. */
    SUBSCRIPTIONS("subscriptions_max"),
    /** The subscriptions of one session. */
    SESSION_SUBSCRIPTIONS("session_subscriptions_max"),
    /** The durable subscriptions of the realm in the whole cluster; 10000 if it is not set. */
    DURABLE_SUBSCRIPTIONS("durable_subscriptions_max", 10_000),
    /** The durable subscriptions of one user in the whole cluster; 100 if it is not set. */
    USER_DURABLE_SUBSCRIPTIONS("user_durable_subscriptions_max", 100),
    /** The registrations of all sessions. A shared procedure counts once per callee. */
    REGISTRATIONS("registrations_max"),
    /** The registrations of one session. */
    SESSION_REGISTRATIONS("session_registrations_max"),
    /** The messages per second that all sessions send. */
    MESSAGE_RATE("messages_per_s"),
    /** The messages per second that one session sends. */
    SESSION_MESSAGE_RATE("session_messages_per_s"),
    /** The bytes per second that all sessions send. */
    BYTE_RATE("bytes_per_s"),
    /** The bytes per second that one session sends. */
    SESSION_BYTE_RATE("session_bytes_per_s");

    private final String key;
    private final long defaultLimit;

    Quota(String key) {
        this(key, RealmQuotas.UNLIMITED);
    }

    Quota(String key, long defaultLimit) {
        this.key = key;
        this.defaultLimit = defaultLimit;
    }

    long defaultLimit() {
        return defaultLimit;
    }

    /** Returns the name used in realm definitions, errors and metrics. */
    public String key() {
        return key;
    }

    /** Returns whether this quota limits a rate rather than a count. */
    public boolean isRate() {
        return key.endsWith("_per_s");
    }
}
