package io.patchbay.api.auth;

import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * An OSGi service that issues tickets to users authenticated by an external identity provider, for
 * example through OpenID Connect. The caller must verify the provider's assertion first.
 *
 * <p>Thread-safe and non-blocking.
 */
@ProviderType
public interface FederatedLogins {
    /**
     * Returns the provider configuration, including secrets, from the given field of the realm's
     * {@code info}, or an empty map if there is none.
     */
    Map<String, Object> providers(Uri realm, String field);

    /**
     * Issues a ticket for joining the realm with the {@code ticket} or {@code cookie}
     * authentication method. The ticket must be kept secret.
     *
     * @param issuer the identifier of the provider
     * @param subject the provider's stable, case-sensitive identifier of the user
     * @param roles the roles of the session, whose authid is then the {@linkplain ExternalIds
     *     external ID}; or an empty list to log in as the realm user that is linked to that ID
     * @param lifetimeS the lifetime in seconds, or 0 for the realm's ticket lifetime
     * @return the ticket; empty if the ID is invalid, or if {@code roles} is empty and no enabled
     *     user is linked
     */
    CompletionStage<Optional<String>> issueTicket(
            Uri realm, String issuer, String subject, List<String> roles, long lifetimeS);

    /** Revokes a ticket. */
    CompletionStage<Void> revoke(Uri realm, String ticket);
}
