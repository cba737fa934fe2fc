package io.patchbay.bridge.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedStage;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.SendResult.Effect;
import io.patchbay.api.bridge.SendResult.Kind;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.http.HeaderBuilder;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.wamp.format.LetterCase;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

import javax.crypto.Mac;

/**
 * Sends the records of one mapping, and translates each response to a {@link SendResult}.
 *
 * <p>The ID, timestamp and signature follow the <a
 * href="https://www.standardwebhooks.com/">Standard Webhooks</a> specification.
 */
final class WebhookSink implements Sink {
    /** Starts a topic that adds nothing to the link's URL. */
    static final String FRAGMENT = "#";

    private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);

    private final WebhookConnector.Link link;
    private final String method;
    private final Set<CompletableFuture<HttpResponse>> requests = ConcurrentHashMap.newKeySet();

    WebhookSink(WebhookConnector.Link link, String method) {
        this.link = link;
        this.method = method;
    }

    @Override
    public CompletionStage<SendResult> send(BridgeRecord record) {
        Optional<SendResult> paused = link.throttle().remaining().map(WebhookSink::throttled);
        return paused.isPresent() ? completedStage(paused.get()) : exchange(record);
    }

    /** Aborts the requests, because the bridge passes their connections on to other sinks. */
    @Override
    public void close() {
        requests.forEach(request -> request.cancel(true));
    }

    private static SendResult throttled(Pause.Remaining pause) {
        return SendResult.throttled(pause.cause(), pause.delay());
    }

    private CompletionStage<SendResult> exchange(BridgeRecord record) {
        try {
            CompletableFuture<HttpResponse> request =
                    link.client().sendDiscardingBody(toRequest(record));
            requests.add(request);
            return request.handle(
                    (response, failure) -> {
                        requests.remove(request);
                        return failure == null ? toResult(response) : toFailure(failure);
                    });
        } catch (IllegalArgumentException e) {
            return completedStage(
                    SendResult.invalid("cannot build the webhook request: " + e.getMessage()));
        }
    }

    private ClientRequest toRequest(BridgeRecord record) {
        Object evaluated = record.options().get(WebhookSettings.METHOD);
        String recordMethod = LetterCase.upper(Objects.toString(evaluated, method));
        if (!WebhookSettings.METHODS.contains(recordMethod)) {
            throw new IllegalArgumentException("the method is none of " + WebhookSettings.METHODS);
        }
        HeaderBuilder headers = headers(record);
        String path = record.topic();
        if (path.startsWith(FRAGMENT)) {
            headers.set("x-event-topic", PercentEncoding.encode(path.substring(FRAGMENT.length())));
            path = "";
        }
        return ClientRequest.of(
                recordMethod,
                link.url().append(path).build(),
                headers.build(),
                record.payloadOrEmpty());
    }

    private HeaderBuilder headers(BridgeRecord record) {
        var headers = new HeaderBuilder();
        for (RecordHeader header : record.headers()) {
            String text = header.value() == null ? "" : header.text();
            if (text == null) {
                throw new IllegalArgumentException("header '" + header.name() + "' is not text");
            }
            headers.add(header.name(), text);
        }
        String contentType = record.contentType();
        if (contentType != null && headers.get("content-type").isEmpty()) {
            headers.set("content-type", contentType);
        }
        // The time of this attempt, because receivers limit the age of a signature.
        String now = Long.toString(Instant.now().getEpochSecond());
        String id = record.id().replace('.', '_'); // a dot separates the signed fields
        headers.set("webhook-id", id)
                .set("webhook-timestamp", now)
                .set("x-event-published", Long.toString(record.timestamp()));
        link.settings()
                .signingKey()
                .map(key -> sign(key, id, now, record.payloadOrEmpty()))
                .ifPresent(signature -> headers.set("webhook-signature", signature));
        return headers;
    }

    static String sign(byte[] key, String id, String timestamp, byte[] body) {
        Mac mac = Hashes.newHmacSha256(key);
        mac.update((id + "." + timestamp + ".").getBytes(UTF_8));
        return "v1," + Base64.getEncoder().encodeToString(mac.doFinal(body));
    }

    private static SendResult toFailure(Throwable failure) {
        OutboundException exception = OutboundException.of(failure);
        String cause = "the webhook request failed: " + exception.getMessage();
        if (exception.isUnsent()) {
            return SendResult.unavailable(cause);
        }
        return switch (exception.reason()) {
            case TIMEOUT -> SendResult.timedOut(cause);
            case TOO_LARGE, WRONG_PROTOCOL -> SendResult.failed(cause);
            // Includes a closed connection, which is how a TCP proxy reports a stopped server.
            default -> SendResult.unavailable(cause);
        };
    }

    private SendResult toResult(HttpResponse response) {
        int status = response.status();
        String cause = "the server returned HTTP status " + status;
        if (status / 100 == 2) {
            link.throttle().resetBackoff();
            return SendResult.ACCEPTED;
        }
        Kind kind = link.settings().kindOf(status);
        if (status == 429 && kind == Kind.UNAVAILABLE) {
            return throttled(
                    retryAfter(response)
                            .map(delay -> link.throttle().extend(cause, delay))
                            .orElseGet(() -> link.throttle().start(cause)));
        }
        Effect effect =
                switch (status) {
                    case 408, 504 -> Effect.TIMED_OUT;
                    default -> status / 100 == 5 ? Effect.UNKNOWN : Effect.NONE;
                };
        Duration delay = retryAfter(response).orElse(Duration.ZERO);
        // Any other status concerns only its record, and a pause would stop that record's timeout.
        if (kind == Kind.UNAVAILABLE && delay.isPositive()) {
            link.throttle().extend(cause, delay);
        }
        return new SendResult.Failure(kind, effect, cause, delay);
    }

    /** Parses seconds or a date (RFC 9110 section 10.2.3). Ignores a time that is not ahead. */
    private static Optional<Duration> retryAfter(HttpResponse response) {
        String value = String.join("", response.headers().getOrDefault("retry-after", List.of()));
        Duration delay;
        try {
            delay =
                    value.matches("[0-9]{1,18}")
                            ? Duration.ofSeconds(Long.parseLong(value))
                            : Duration.between(
                                    Instant.now(),
                                    DateTimeFormatter.RFC_1123_DATE_TIME.parse(
                                            value, Instant::from));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
        return Optional.of(delay.compareTo(MAX_RETRY_AFTER) < 0 ? delay : MAX_RETRY_AFTER)
                .filter(Duration::isPositive);
    }
}
