package io.patchbay.gateway.rest;

import static io.patchbay.gateway.rest.GatewayException.invalidData;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.gateway.rest.route.ApiRouteTable;
import io.patchbay.gateway.rest.route.PathEndpoint;
import io.patchbay.wamp.WampError;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The catch-all HTTP route that dispatches requests to the loaded APIs.
 *
 * @param routeTable supplies the current route table for each request
 */
record GatewayRoute(Supplier<ApiRouteTable> routeTable) implements HttpRoute {
    @Override
    public String path() {
        return CATCH_ALL;
    }

    @Override
    public boolean declines(HttpRequest head) {
        try {
            return routeTable.get().find(head.target().host(), head.target().path()).isEmpty();
        } catch (IllegalArgumentException e) {
            return false; // handling() reports the invalid path
        }
    }

    @Override
    public RequestHandling handling(HttpRequest head) {
        try {
            ApiRouteTable table = routeTable.get();
            String host = head.target().host();
            String path = head.target().path();
            var match = table.find(host, path);
            if (match.isPresent()) {
                PathEndpoint endpoint = match.get().endpoint();
                return endpoint.isForwarding() && table.isAmbiguous(host, path, endpoint)
                        ? reject(invalidData(400, "the request path is ambiguous"))
                        : endpoint.accept(head, match.get().bindings());
            }
        } catch (IllegalArgumentException e) {
            return reject(invalidData(400, "invalid percent-encoding in request path"));
        }
        return reject(
                head.exchange().isDuringDeployment()
                        ? new GatewayException(
                                503,
                                WampError.UNAVAILABLE.toString(),
                                "a bundle is being deployed; retry the request")
                        : new GatewayException(
                                404, "bondy.error.not_found", "no resource found at this path"));
    }

    private static RequestHandling reject(GatewayException error) {
        return RequestHandling.streamed(
                request -> CompletableFuture.completedStage(error.toResponse()));
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return handling(request).handler().handle(request);
    }
}
