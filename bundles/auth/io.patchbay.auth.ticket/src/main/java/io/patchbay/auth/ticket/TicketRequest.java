package io.patchbay.auth.ticket;

import org.jspecify.annotations.Nullable;

/**
 * A request to issue a ticket.
 *
 * @param lifetimeS the lifetime in seconds; 0 for the maximum
 * @param allowSso whether the ticket should be valid in all realms that share the user's
 *     credentials
 * @param clientTicket the client application's own ticket, or {@code null}
 * @param clientId the client application, or {@code null} for any
 * @param deviceId the device, or {@code null} for any
 */
public record TicketRequest(
        long lifetimeS,
        boolean allowSso,
        @Nullable String clientTicket,
        @Nullable String clientId,
        @Nullable String deviceId) {}
