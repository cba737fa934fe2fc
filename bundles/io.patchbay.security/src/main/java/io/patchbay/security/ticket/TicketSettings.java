package io.patchbay.security.ticket;

import java.util.Set;

/**
 * The settings for issuing tickets.
 *
 * @param authmethods the authentication methods whose sessions may request tickets
 * @param lifetimeS the default and maximum lifetime, in seconds
 * @param maxPerUser the maximum number of tickets per user
 */
public record TicketSettings(Set<String> authmethods, int lifetimeS, int maxPerUser) {
    /**
     * Methods that never qualify for tickets, because they do not use the user's own credentials.
     */
    public static final Set<String> FORBIDDEN_METHODS = Set.of("anonymous", "oauth2", "cookie");

    public TicketSettings {
        authmethods = Set.copyOf(authmethods);
    }
}
