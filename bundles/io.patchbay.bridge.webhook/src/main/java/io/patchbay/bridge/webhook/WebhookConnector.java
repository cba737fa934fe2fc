package io.patchbay.bridge.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.http.BoundedHttpClient;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Component;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;

import javax.crypto.Mac;

/**
 * Webhook connector that sends events as HTTP POST requests.
 *
 * <p>A receiver can deduplicate requests by {@code x-event-id} and authenticate them by {@code
 * x-signature}, which is {@code sha256=} followed by the hex-encoded HMAC-SHA256 of {@code
 * timestamp + "." + body}.
 */
@Component(property = BridgeConnector.NAME + "=http")
public final class WebhookConnector implements BridgeConnector {
    private static final SendResult TIMED_OUT = SendResult.retry("the webhook request timed out");

    @Override
    public Set<String> secretSettings() {
        return Set.of("secret");
    }

    @Override
    public void validateSettings(ConfigReader settings) {
        settings.requireDurationUnit("timeout");
        try {
            URI url = URI.create(settings.getString("url"));
            HttpRequest.newBuilder(url);
        } catch (IllegalArgumentException e) {
            throw settings.invalid(
                    "url", "a URL that starts with http:// or https:// and has a host");
        }
        if (settings.getDuration("timeout", Duration.ofSeconds(1)).isZero()) {
            throw settings.invalid("timeout", "a positive duration");
        }
        open("", settings).close(); // does not connect
    }

    @Override
    public void validateSinkOptions(ConfigReader options) {
        // A webhook has no options.
    }

    @Override
    public void validateSourceOptions(ConfigReader options) {
        throw options.error("is not supported: the http connector only sends");
    }

    @Override
    public BrokerConnection open(String name, ConfigReader settings) {
        String url = settings.getString("url");
        if (!url.startsWith("http://") && !url.startsWith("https://")) {
            throw settings.invalid("url", "a URL that starts with http:// or https://");
        }
        Duration timeout = settings.getDuration("timeout", Duration.ofSeconds(10));
        return new WebhookConnection(
                url.endsWith("/") ? url : url + "/",
                settings.getString("secret", ""),
                timeout,
                new Semaphore(settings.getInt("connections", 16, 1, 1000)),
                new BoundedHttpClient(timeout));
    }

    /** Posts to paths under a base URL. The semaphore limits the number of concurrent requests. */
    private record WebhookConnection(
            String url,
            String secret,
            Duration timeout,
            Semaphore permits,
            BoundedHttpClient client)
            implements BrokerConnection {
        @Override
        public Sink sink(String mapping, ConfigReader options) {
            return this::post;
        }

        /** Returns the URL path segment used when the mapping does not specify a topic. */
        @Override
        public String topicOf(Uri uri) {
            return PercentEncoding.encode(uri.toString());
        }

        private CompletionStage<SendResult> post(BridgeRecord record) {
            HttpRequest request;
            try {
                request = buildRequest(record);
            } catch (IllegalArgumentException e) {
                return CompletableFuture.completedStage(
                        SendResult.rejected("cannot build the webhook request: " + e));
            }
            permits.acquireUninterruptibly();
            return client.sendDiscardingBody(request, timeout)
                    .thenApply(WebhookConnector::classifyResponse)
                    .exceptionallyCompose(WebhookConnector::retryOnTimeout)
                    .whenComplete((result, failure) -> permits.release());
        }

        private HttpRequest buildRequest(BridgeRecord record) {
            String timestamp = Long.toString(record.timestamp());
            var request =
                    HttpRequest.newBuilder(URI.create(url + record.topic()))
                            .POST(BodyPublishers.ofByteArray(record.payloadOrEmpty()));
            for (RecordHeader header : record.headers()) {
                String text = header.value() == null ? "" : header.text();
                if (text == null) {
                    throw new IllegalArgumentException(
                            "header '" + header.name() + "' is not text");
                }
                request.header(header.name(), text);
            }
            Optional.ofNullable(record.contentType())
                    .ifPresent(type -> request.setHeader("content-type", type));
            request.setHeader("x-event-id", record.id());
            request.setHeader("x-event-timestamp", timestamp);
            if (!secret.isEmpty()) {
                request.setHeader(
                        "x-signature", "sha256=" + sign(timestamp, record.payloadOrEmpty()));
            }
            return request.build();
        }

        private String sign(String timestamp, byte[] body) {
            Mac mac = Hashes.newHmacSha256(secret.getBytes(UTF_8));
            mac.update((timestamp + ".").getBytes(UTF_8));
            return HexFormat.of().formatHex(mac.doFinal(body));
        }

        @Override
        public void close() {
            client.close();
        }
    }

    /**
     * Accepts 2xx, retries 408, 425, 429 and 5xx, and treats any other status as a permanent
     * rejection.
     */
    private static SendResult classifyResponse(HttpResponse<Void> response) {
        int status = response.statusCode();
        String cause = "the server returned HTTP status " + status;
        return switch (status / 100) {
            case 2 -> SendResult.ACCEPTED;
            case 5 -> SendResult.retry(cause);
            default ->
                    status == 408 || status == 425 || status == 429
                            ? SendResult.retry(cause)
                            : SendResult.rejected(cause);
        };
    }

    private static CompletionStage<SendResult> retryOnTimeout(Throwable failure) {
        return failure.getCause() instanceof TimeoutException
                ? CompletableFuture.completedStage(TIMED_OUT)
                : CompletableFuture.failedStage(failure);
    }
}
