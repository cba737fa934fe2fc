package io.patchbay.identity.oidcclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;

import java.net.URI;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;

/** Request parameters and redirects shared by the OpenID Connect endpoints. */
final class OidcHttpMessages {
    private OidcHttpMessages() {}

    /** Returns a query parameter, or an empty string if it is absent. */
    static String parameter(HttpRequest request, String name) {
        return request.query().getOrDefault(name, List.of("")).get(0);
    }

    static HttpResponse redirect(String uri) {
        return HttpResponse.of(303)
                .withHeader("location", uri)
                .withHeader("cache-control", "no-store");
    }

    static HttpResponse redirect(URI endpoint, Map<String, String> query) {
        String separator = endpoint.toString().contains("?") ? "&" : "?";
        return redirect(endpoint + separator + OidcClient.encodeForm(query));
    }

    /** Compares a secret in constant time. */
    static boolean secretEquals(String expected, String actual) {
        return MessageDigest.isEqual(expected.getBytes(UTF_8), actual.getBytes(UTF_8));
    }
}
