package io.patchbay.spi.token;

import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * An OSGi service that issues tickets to browsers whose user an external identity provider has
 * authenticated. The caller must verify the provider's assertion first.
 *
 * <p>The router does not learn that an account was disabled at the provider. The sessions of such a
 * ticket, and of the tickets derived from it, therefore always end when it expires.
 *
 * <p>Thread-safe and non-blocking.
 */
public interface FederatedLogins {
    /**
     * A verified login.
     *
     * @param authid the {@linkplain io.patchbay.api.auth.ExternalIds external ID}
     * @param roles the asserted roles; empty to log in as the realm user that is linked to the ID
     * @param lifetimeS the lifetime in seconds, or 0 for the maximum lifetime of tickets
     */
    record Login(String authid, List<String> roles, long lifetimeS, ProviderSession session) {}

    /**
     * What a logout at the provider needs. Stored with the ticket, so that any node can use it.
     *
     * @param provider the name of the provider in the realm
     * @param idToken the ID token of the login; may be empty
     */
    record ProviderSession(String provider, String idToken) {}

    /**
     * Returns the provider configuration, including secrets, from the given field of the realm's
     * {@code info}, or an empty map if there is none.
     */
    Map<String, Object> providers(Uri realm, String field);

    /**
     * Issues a ticket for joining the realm with the {@code ticket} or {@code cookie}
     * authentication method. The ticket must be kept secret. Its size does not depend on the roles.
     *
     * @param previousTicket the untrusted ticket that the browser had before; may be empty
     * @return the ticket. Fails like {@link TokenAuthority#admit} if the realm does not admit the
     *     user
     */
    CompletionStage<String> login(Uri realm, Login login, String previousTicket);

    /**
     * Revokes an untrusted ticket, which may have expired, and the earlier ones of its browser.
     *
     * @return empty if the ticket is unknown or does not stem from {@link #login} in this realm.
     *     Fails like {@link TokenAuthority#await} if the ticket has not reached this node
     */
    CompletionStage<Optional<ProviderSession>> logout(Uri realm, String ticket);
}
