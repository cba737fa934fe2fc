package io.patchbay.security;

import io.patchbay.api.auth.FederatedLogins;
import io.patchbay.security.operation.Refusal;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.ticket.Scope;
import io.patchbay.security.ticket.Tickets;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Where other bundles get tickets for those whom other providers know, as a service. Any thread.
 */
@Component
public final class GuestDesk implements FederatedLogins {
    private final Security security;

    @Activate
    public GuestDesk(@Reference Security security) {
        this.security = security;
    }

    @Override
    public Map<String, Object> providers(Uri realm, String member) {
        RecordId id = RecordId.realm(realm);
        Object said =
                security.records()
                        .bytes(id)
                        .flatMap(value -> RecordView.read(id, value, RealmRecord::read))
                        .map(found -> found.info().get(member))
                        .orElse(null);
        var providers = new LinkedHashMap<String, Object>();
        if (said instanceof Map<?, ?> map) {
            map.forEach((name, provider) -> providers.put(String.valueOf(name), provider));
        }
        return providers;
    }

    @Override
    public CompletionStage<Optional<String>> ticket(
            Uri realm, String authid, List<String> roles, long lifetimeS) {
        return issued(realm, authid, roles, lifetimeS)
                .thenApply(issued -> issued.map(Tickets.Issued::text));
    }

    private CompletionStage<Optional<Tickets.Issued>> issued(
            Uri realm, String authid, List<String> roles, long lifetimeS) {
        Tickets tickets = security.tickets();
        if (!roles.isEmpty()) {
            return tickets.issueToGuest(realm, authid, roles, lifetimeS).thenApply(Optional::of);
        }
        var scope = new Scope(realm, null, UUID.randomUUID().toString());
        try {
            return tickets.issueToFederatedUser(realm, authid, scope, lifetimeS)
                    .thenApply(Optional::of);
        } catch (Refusal noSuchUser) {
            return CompletableFuture.completedStage(Optional.empty());
        }
    }

    @Override
    public CompletionStage<Void> revoke(Uri realm, String ticket) {
        Tickets tickets = security.tickets();
        return tickets.verify(realm, ticket)
                .map(tickets::revoke)
                .orElseGet(() -> CompletableFuture.completedStage(null));
    }
}
