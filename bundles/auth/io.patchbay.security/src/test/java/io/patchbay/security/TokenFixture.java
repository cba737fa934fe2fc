package io.patchbay.security;

import io.patchbay.auth.oauth2.OAuth2Auth;
import io.patchbay.auth.oauth2.OAuthTokenIssuer;
import io.patchbay.auth.ticket.TicketAuth;
import io.patchbay.auth.ticket.TicketIssuer;
import io.patchbay.auth.ticket.TicketSettings;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.token.StoredTokenAuthority;
import io.patchbay.security.token.TokenRevoker;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.wamp.Uri;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The issuers of tickets and tokens, connected to the realms of a {@link RealmFixture}. */
public final class TokenFixture implements AutoCloseable {
    public final TokenAuthority authority;
    public final TicketIssuer tickets;
    public final OAuthTokenIssuer tokens;
    final TokenRevoker revoker;

    public TokenFixture(
            RealmFixture realms,
            OperationExecutor executor,
            InstantSource clock,
            int maxTickets,
            Map<String, Object> tokenSettings) {
        var settings =
                new TicketSettings(
                        Set.of("password", "trust", "ticket"),
                        Duration.ofSeconds(1000),
                        maxTickets);
        authority = new StoredTokenAuthority(realms.directory(), executor, clock);
        tickets = new TicketIssuer(authority, () -> settings);
        tokens = new OAuthTokenIssuer(tokenSettings, authority);
        revoker = new TokenRevoker(realms.directory(), realms.repository(), executor);
    }

    /** Creates issuers whose tickets and refresh tokens are valid for 1000 seconds. */
    public TokenFixture(RealmFixture realms, OperationExecutor executor, InstantSource clock) {
        this(
                realms,
                executor,
                clock,
                100,
                Map.of("oauth2.refresh.lifetime", "1000s", "oauth2.grants.per.user.max", "100"));
    }

    public Optional<TokenSubject> ticketHolder(Uri realm, String ticket) {
        return new TicketAuth().verify(authority, realm, ticket).toCompletableFuture().join();
    }

    public Optional<TokenSubject> tokenHolder(Uri realm, String accessToken) {
        return new OAuth2Auth().verify(authority, realm, accessToken).toCompletableFuture().join();
    }

    @Override
    public void close() {
        revoker.close();
    }
}
