package io.patchbay.api.permission;

/**
 * An action that a session performs on a URI, subject to authorization. Ending one's own call,
 * registration or subscription needs none.
 */
public enum Action {
    REGISTER("wamp.register"),
    CALL("wamp.call"),
    SUBSCRIBE("wamp.subscribe"),
    PUBLISH("wamp.publish"),
    /** A caller discloses its identity, or a callee requests the identity of all its callers. */
    DISCLOSE_CALLER("wamp.disclose_caller"),
    /** A publisher discloses its identity. */
    DISCLOSE_PUBLISHER("wamp.disclose_publisher"),
    /** A callee requests the full session details of its callers. */
    DISCLOSE_SESSION_INFO("wamp.disclose_session_info"),
    /** A callee replaces the existing registration of a procedure. */
    FORCE_REREGISTER("wamp.force_reregister"),
    /** A user requests tickets of a given kind. */
    ISSUE("bondy.issue"),
    /** A user revokes tickets of a given kind that were issued to other users. */
    REVOKE("bondy.revoke"),
    /** A user calls a management procedure that installs, removes or rolls back a bundle. */
    DEPLOY("patchbay.deploy"),
    /** A user sees the arguments of other sessions' messages in a trace. */
    READ_PAYLOADS("patchbay.read_payloads"),
    /**
     * The relay of another router receives events that are addressed to other clients, and copies
     * retained events. No client has it while security is disabled.
     */
    RELAY("patchbay.relay"),
    /** A session enters the member list of a topic. One that may publish there does not need it. */
    PRESENCE("patchbay.presence");

    private final String permission;

    Action(String permission) {
        this.permission = permission;
    }

    /** Returns the permission name used in realm files, for example {@code wamp.call}. */
    public String permission() {
        return permission;
    }
}
