package io.patchbay.identity.oauth2server;

import io.patchbay.api.http.HttpResponse;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** A redirect to a client's redirect URI, with query parameters. */
record Redirect(String uri) {
    static Redirect of(String uri) {
        return new Redirect(uri);
    }

    /** Returns a redirect with an additional query parameter. Empty values are omitted. */
    Redirect withParameter(String name, String value) {
        return value.isEmpty()
                ? this
                : new Redirect(
                        uri
                                + (uri.contains("?") ? "&" : "?")
                                + name
                                + "="
                                + URLEncoder.encode(value, StandardCharsets.UTF_8));
    }

    HttpResponse response() {
        return HttpResponse.of(303)
                .withHeader("location", uri)
                .withHeader("cache-control", "no-store")
                .withHeader("referrer-policy", "no-referrer");
    }
}
