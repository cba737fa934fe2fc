package io.patchbay.identity.oauth2server;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.WampException;
import io.patchbay.json.Json;
import io.patchbay.spi.token.AccessTokens.InvalidScopeException;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.WampError;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Form parsing and response handling shared by the OAuth 2 endpoints. */
final class OAuthHttpMessages {
    private static final Logger LOG = LoggerFactory.getLogger(OAuthHttpMessages.class);

    private OAuthHttpMessages() {}

    /** Creates a JSON response that must not be cached. */
    static HttpResponse noStoreJson(int status, Map<String, Object> body) {
        return HttpResponse.of(status, "application/json", Json.write(body))
                .withHeader("cache-control", "no-store")
                .withHeader("pragma", "no-cache");
    }

    /** Wraps a handler to accept only POST and to convert failures to OAuth 2 error responses. */
    static HttpHandler postOnly(HttpHandler handler) {
        return request -> {
            if (!request.method().equals("POST")) {
                return CompletableFuture.completedStage(
                        HttpResponse.of(405).withHeader("allow", "POST"));
            }
            try {
                return handler.handle(request).exceptionally(OAuthHttpMessages::errorResponse);
            } catch (OAuthException e) {
                return CompletableFuture.completedStage(e.response());
            }
        };
    }

    private static HttpResponse errorResponse(Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (cause instanceof OAuthException error) {
            return error.response();
        }
        if (cause instanceof InvalidScopeException) {
            return OAuthException.invalidScope().response();
        }
        if (cause instanceof WampException error && error.error().equals(WampError.UNAVAILABLE)) {
            return OAuthException.unavailable().response();
        }
        PluginGuard.logFailure(
                LOG,
                "OAuth 2 request failed unexpectedly; responding with status 503",
                null,
                cause);
        return OAuthException.unavailable().response();
    }

    /**
     * Parses the form in the request body.
     *
     * @throws OAuthException if the form is malformed or repeats a field
     */
    static Fields parseForm(HttpRequest request) {
        try {
            return new Fields(request.form());
        } catch (IllegalArgumentException e) {
            throw OAuthException.invalidRequest(String.valueOf(e.getMessage()));
        }
    }

    /** Request parameters, each of which may occur only once (RFC 6749, section 3.1). */
    record Fields(Map<String, List<String>> parameters) {
        Fields {
            for (var parameter : parameters.entrySet()) {
                if (parameter.getValue().size() > 1) {
                    throw OAuthException.invalidRequest(
                            "'" + parameter.getKey() + "' must not be repeated");
                }
            }
        }

        /** Returns the parameter's value, or an empty string if it is absent. */
        String get(String name) {
            return parameters.getOrDefault(name, List.of("")).get(0);
        }

        /** Returns the requested scopes, separated by spaces or, as in Bondy, by commas. */
        List<String> scopes() {
            return Stream.of(get("scope").split("[ ,]")).filter(scope -> !scope.isEmpty()).toList();
        }

        String require(String name) {
            String value = get(name);
            if (value.isEmpty()) {
                throw OAuthException.invalidRequest("'" + name + "' is missing");
            }
            return value;
        }
    }
}
