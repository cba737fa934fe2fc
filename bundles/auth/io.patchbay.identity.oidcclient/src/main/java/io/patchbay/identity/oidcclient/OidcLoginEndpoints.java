package io.patchbay.identity.oidcclient;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.LoginEndpoints;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.spi.token.FederatedLogins;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;

/** Provides the login endpoints for APIs with the {@code oidc} security scheme. Thread-safe. */
@Component
public final class OidcLoginEndpoints implements LoginEndpoints {
    /** Bounds the requests of one endpoint that wait for a stalled provider. */
    private static final int MAX_CONCURRENT_REQUESTS = 256;

    private final FederatedLogins logins;
    private final Predicate<Uri> isServing;
    private final OidcClients clients;

    @Activate
    public OidcLoginEndpoints(
            @Reference FederatedLogins logins,
            @Reference Outbound outbound,
            @Reference LocalSessions sessions) {
        this(logins, outbound, sessions::isServing);
    }

    OidcLoginEndpoints(FederatedLogins logins, Outbound outbound, Predicate<Uri> isServing) {
        this.isServing = isServing;
        this.logins = logins;
        this.clients = new OidcClients(outbound);
    }

    @Override
    public String type() {
        return "oidc";
    }

    @Override
    public Map<String, HttpHandler> endpoints(Uri realm, Map<String, ?> security) {
        String defaultProvider = security.get("provider") instanceof String name ? name : "";
        var flow = new BrowserFlow(realm, defaultProvider, logins, clients);
        return Map.of(
                "/oidc/login", handler(flow::login),
                "/oidc/logout", handler(flow::logout),
                "/oidc/:provider/callback", handler(request -> callback(flow, request)));
    }

    /** The callback issues a ticket without opening a session. */
    private HttpResponse callback(BrowserFlow flow, HttpRequest request) {
        if (!isServing.test(flow.realm())) {
            throw new OidcLoginException(503, "This node is not serving clients");
        }
        return flow.callback(request);
    }

    /** Runs a blocking endpoint on virtual threads, and converts its failures to error pages. */
    static HttpHandler handler(Function<HttpRequest, HttpResponse> endpoint) {
        var permits = new Semaphore(MAX_CONCURRENT_REQUESTS);
        return request -> {
            if (!permits.tryAcquire()) {
                var overload = new OidcLoginException(503, "Too many logins are in progress");
                return CompletableFuture.completedStage(OidcLoginException.toResponse(overload));
            }
            return CompletableFuture.supplyAsync(
                            () -> endpoint.apply(request), Thread::startVirtualThread)
                    .whenComplete((response, failure) -> permits.release())
                    .exceptionally(OidcLoginException::toResponse);
        };
    }

    @Deactivate
    void close() {
        clients.close();
    }
}
