package io.patchbay.security;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.auth.FederatedLogins;
import io.patchbay.security.operation.OperationRejectedException;
import io.patchbay.security.ticket.TicketIssuer;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The OSGi service that issues tickets to users authenticated by external identity providers.
 * Thread-safe.
 */
@Component
public final class FederatedLoginService implements FederatedLogins {
    private final SecurityComponent security;

    @Activate
    public FederatedLoginService(@Reference SecurityComponent security) {
        this.security = security;
    }

    @Override
    public Map<String, Object> providers(Uri realm, String field) {
        Object setting =
                security.repository()
                        .realm(realm)
                        .map(found -> found.info().get(field))
                        .orElse(null);
        var providers = new LinkedHashMap<String, Object>();
        if (setting instanceof Map<?, ?> map) {
            map.forEach((name, provider) -> providers.put(String.valueOf(name), provider));
        }
        return providers;
    }

    @Override
    public CompletionStage<Optional<String>> issueTicket(
            Uri realm, String issuer, String subject, List<String> roles, long lifetimeS) {
        String authid = ExternalIds.of(issuer, subject).orElse(null);
        if (authid == null) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        TicketIssuer tickets = security.tickets();
        try {
            CompletionStage<TicketIssuer.IssuedTicket> issued =
                    roles.isEmpty()
                            ? tickets.issueToFederatedUser(realm, authid, lifetimeS)
                            : tickets.issueFederated(realm, authid, roles, lifetimeS);
            return issued.thenApply(ticket -> Optional.of(ticket.token()));
        } catch (OperationRejectedException noSuchUser) {
            return CompletableFuture.completedStage(Optional.empty());
        }
    }

    @Override
    public CompletionStage<Void> revoke(Uri realm, String ticket) {
        TicketIssuer tickets = security.tickets();
        return tickets.verify(realm, ticket)
                .map(valid -> tickets.revoke(valid).thenAccept(outcome -> {}))
                .orElseGet(() -> CompletableFuture.completedStage(null));
    }
}
