package io.patchbay.console;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.TargetUri;
import io.patchbay.json.Json;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Serves the console's files and settings below {@code /console/}. Thread-safe. */
final class ConsoleRoute implements HttpRoute {
    private static final String PREFIX = "/console/";
    private static final String INDEX = "index.html";

    /** Bootstrap's style sheet contains images as data URLs. */
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self';"
                    + " img-src 'self' data:; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'; require-trusted-types-for 'script';"
                    + " trusted-types lit-html; connect-src 'self'";

    private final Assets assets = new Assets();
    private final Function<TargetUri, Optional<URI>> webSocketUrl;

    /**
     * @param webSocketUrl returns the playground's WAMP endpoint for the requested URI; may block
     */
    ConsoleRoute(Function<TargetUri, Optional<URI>> webSocketUrl) {
        this.webSocketUrl = webSocketUrl;
    }

    @Override
    public String path() {
        return PREFIX + "*";
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        if (!request.method().equals("GET")) {
            return CompletableFuture.completedStage(
                    HttpResponse.of(405).withHeader("allow", "GET, HEAD"));
        }
        return CompletableFuture.supplyAsync(() -> respond(request), Thread::startVirtualThread);
    }

    private HttpResponse respond(HttpRequest request) {
        String name = request.path().substring(PREFIX.length());
        String policy = CONTENT_SECURITY_POLICY;
        HttpResponse response;
        if (name.isEmpty() || name.equals(INDEX)) {
            response = assets.serve(INDEX, request);
            policy +=
                    webSocketUrl
                            .apply(request.target())
                            .map(ConsoleRoute::connectSource)
                            .orElse("");
        } else if (name.equals("settings.json")) {
            String url = webSocketUrl.apply(request.target()).map(URI::toString).orElse("");
            byte[] settings = Json.write(Map.of("websocket_url", url));
            response = HttpResponse.of(200, "application/json", settings);
        } else {
            response = assets.serve(name, request);
        }
        return response.withHeader("content-security-policy", policy)
                .withHeader("cache-control", "no-cache")
                .withHeader("x-content-type-options", "nosniff")
                .withHeader("referrer-policy", "same-origin")
                .withHeader("cross-origin-opener-policy", "same-origin");
    }

    /** A policy cannot name an IPv6 address, so only the port restricts such an endpoint. */
    private static String connectSource(URI url) {
        String host = url.getHost().startsWith("[") ? "*" : url.getHost();
        return " "
                + url.getScheme()
                + "://"
                + host
                + (url.getPort() < 0 ? "" : ":" + url.getPort());
    }

    /** Redirects a top-level path to the directory, against which relative URLs are resolved. */
    record Redirect(String path) implements HttpRoute {
        @Override
        public CompletionStage<HttpResponse> handle(HttpRequest request) {
            return CompletableFuture.completedStage(
                    HttpResponse.of(302).withHeader("location", "console/"));
        }
    }
}
