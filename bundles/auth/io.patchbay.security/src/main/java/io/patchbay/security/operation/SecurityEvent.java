package io.patchbay.security.operation;

import io.patchbay.wamp.Uri;

import java.util.List;

/**
 * An event for a committed change to the security records.
 *
 * @param realm the realm in which it is published
 * @param topic the topic to which it is published
 * @param arguments the names of the changed objects
 * @param callerSessionId the session that requested the change; 0 if there is none or it is
 *     irrelevant
 */
public record SecurityEvent(Uri realm, String topic, List<String> arguments, long callerSessionId) {
    public SecurityEvent(Uri realm, String topic, List<String> arguments) {
        this(realm, topic, arguments, 0);
    }

    /** Creates the event {@code bondy.<topic>} about a named object of a realm. */
    public static SecurityEvent of(Uri realm, String topic, String name) {
        return new SecurityEvent(realm, "bondy." + topic, List.of(realm.toString(), name));
    }

    /** A listener for committed changes. Called by one thread at a time; must not block. */
    @FunctionalInterface
    public interface Listener {
        void onEvent(SecurityEvent event);

        /**
         * Called with the pending events before a commit, and with an empty list once the commit
         * has succeeded or failed.
         */
        default void onPendingEvents(List<SecurityEvent> events) {}
    }
}
