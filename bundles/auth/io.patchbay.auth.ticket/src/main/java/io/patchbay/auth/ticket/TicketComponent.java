package io.patchbay.auth.ticket;

import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.spi.token.FederatedLogins;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.support.reload.LiveSettings;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Issues tickets through the {@code bondy.ticket.*} procedures and after federated logins. */
@Component(name = TicketSettings.PID, immediate = true)
public final class TicketComponent implements ManagementProcedures, FederatedLogins {
    private final LiveSettings<TicketSettings> settings = new LiveSettings<>(TicketSettings.class);
    private final TicketIssuer tickets;
    private final List<ManagementProcedure> procedures;

    /** Activates the component. Fails if the configuration is invalid. */
    @Activate
    public TicketComponent(Map<String, Object> properties, @Reference TokenAuthority authority) {
        settings.load(properties);
        this.tickets = new TicketIssuer(authority, settings::get);
        this.procedures = new TicketProcedures(tickets).procedures();
    }

    @Modified
    void modified(Map<String, Object> properties) {
        settings.update(properties, changed -> {});
    }

    @Deactivate
    void deactivate() {
        settings.close();
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return procedures;
    }

    @Override
    public Map<String, Object> providers(Uri realm, String field) {
        var providers = new LinkedHashMap<String, Object>();
        if (tickets.authority().info(realm).get(field) instanceof Map<?, ?> map) {
            map.forEach((name, provider) -> providers.put(String.valueOf(name), provider));
        }
        return providers;
    }

    @Override
    public CompletionStage<String> login(Uri realm, Login login, String previousTicket) {
        // The previous ticket only lets one logout end both, so the login does not depend on it.
        return new TicketVerifier(tickets.authority())
                .awaitStored(previousTicket)
                .exceptionally(unavailable -> Optional.empty())
                .thenCompose(previous -> tickets.issueFederated(realm, login, previousTicket))
                .thenApply(ticket -> ticket.token());
    }

    @Override
    public CompletionStage<Optional<ProviderSession>> logout(Uri realm, String ticket) {
        return tickets.logout(realm, ticket);
    }
}
