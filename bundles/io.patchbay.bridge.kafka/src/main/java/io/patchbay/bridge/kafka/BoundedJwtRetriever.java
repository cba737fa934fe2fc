package io.patchbay.bridge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.http.BoundedHttpClient;

import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.oauthbearer.JwtRetriever;
import org.apache.kafka.common.security.oauthbearer.JwtRetrieverException;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

import javax.security.auth.login.AppConfigurationEntry;

/**
 * Requests an access token with the client credentials grant. Kafka's own retriever buffers a
 * response of any size. Blocks.
 */
public final class BoundedJwtRetriever implements JwtRetriever {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_RESPONSE_BYTES = 256 * 1024;
    private static final int MAX_QUOTED_BYTES = 200;

    private final HttpRequest.Builder request = HttpRequest.newBuilder();

    @Override
    public void configure(
            Map<String, ?> config, String mechanism, List<AppConfigurationEntry> entries) {
        Map<String, ?> options = entries.getFirst().getOptions();
        String credentials = options.get("clientId") + ":" + options.get("clientSecret");
        String scope =
                options.get("scope") instanceof String name && !name.isBlank()
                        ? "&scope=" + URLEncoder.encode(name.strip(), UTF_8)
                        : "";
        Object url = config.get(SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL);
        request.uri(URI.create(String.valueOf(url)))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Accept", "application/json")
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString("grant_type=client_credentials" + scope));
    }

    @Override
    public String retrieve() {
        try (var http = new BoundedHttpClient(TIMEOUT)) {
            HttpResponse<byte[]> response =
                    http.send(request.build(), TIMEOUT, MAX_RESPONSE_BYTES).join();
            byte[] body = response.body();
            if (response.statusCode() / 100 != 2) {
                String text = new String(body, 0, Math.min(body.length, MAX_QUOTED_BYTES), UTF_8);
                throw new JwtRetrieverException(
                        "the token endpoint answered with " + response.statusCode() + ": " + text);
            }
            if (Json.readUntrusted(body) instanceof Map<?, ?> fields
                    && fields.get("access_token") instanceof String token) {
                return token;
            }
            throw new JwtRetrieverException("the token endpoint returned no access_token");
        } catch (CompletionException e) {
            throw new JwtRetrieverException("the token request failed: " + e.getCause());
        } catch (InvalidJsonException e) {
            throw new JwtRetrieverException("the token endpoint did not answer with JSON");
        }
    }
}
