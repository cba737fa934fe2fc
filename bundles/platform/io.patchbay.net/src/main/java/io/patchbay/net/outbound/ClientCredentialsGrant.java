package io.patchbay.net.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.http.TokenCache;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** The messages of the OAuth 2 client credentials grant (RFC 6749 section 4.4). */
final class ClientCredentialsGrant {
    static final int MAX_RESPONSE_BYTES = 256 * 1024;
    private static final Duration DEFAULT_LIFETIME = Duration.ofHours(1);

    private ClientCredentialsGrant() {}

    static ClientRequest request(ConnectionSettings.OAuth oauth) {
        var headers = new HashMap<String, List<String>>();
        headers.put("accept", List.of("application/json"));
        headers.put("content-type", List.of("application/x-www-form-urlencoded"));
        var form = new StringBuilder("grant_type=client_credentials");
        oauth.scope().ifPresent(scope -> form.append("&scope=").append(encode(scope)));
        oauth.audience().ifPresent(audience -> form.append("&audience=").append(encode(audience)));
        String id = encode(oauth.clientId().orElseThrow());
        if (oauth.clientSecret().isPresent()) {
            String credentials = id + ":" + encode(oauth.clientSecret().get());
            headers.put("authorization", List.of(HttpProxy.basic(credentials)));
        } else {
            form.append("&client_id=").append(id); // RFC 8705 section 2
        }
        URI url = URI.create(oauth.tokenUrl().orElseThrow());
        return ClientRequest.of("POST", url, headers, form.toString().getBytes(UTF_8));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    /** Returns the token of a response, or throws with the cause of the failed request. */
    static TokenCache.Token parse(HttpResponse response, @Nullable Throwable failure) {
        if (failure != null) {
            throw unavailable(OutboundException.of(failure).getMessage());
        }
        Map<?, ?> fields = fields(response.body());
        if (response.status() / 100 != 2) {
            // Other text of the response might quote the credentials.
            String code =
                    fields.get("error") instanceof String error && error.matches("[a-z_]{1,40}")
                            ? " (" + error + ")"
                            : "";
            throw unavailable("the endpoint returned HTTP status " + response.status() + code);
        }
        if (!(fields.get("access_token") instanceof String token) || !token.matches("[!-~]+")) {
            throw unavailable("the endpoint returned no valid access_token");
        }
        // Some providers send the number as a string.
        String seconds = String.valueOf(fields.get("expires_in")).replaceFirst("\\..*", "");
        return new TokenCache.Token(
                token,
                seconds.matches("[0-9]{1,12}")
                        ? Duration.ofSeconds(Long.parseLong(seconds))
                        : DEFAULT_LIFETIME);
    }

    private static Map<?, ?> fields(byte[] body) {
        try {
            return Json.readSmall(body) instanceof Map<?, ?> object ? object : Map.of();
        } catch (InvalidJsonException e) {
            return Map.of();
        }
    }

    private static CompletionException unavailable(String problem) {
        String message = "the OAuth token request failed: " + problem;
        return new CompletionException(
                new OutboundException(Reason.CREDENTIALS, message, null, true));
    }
}
