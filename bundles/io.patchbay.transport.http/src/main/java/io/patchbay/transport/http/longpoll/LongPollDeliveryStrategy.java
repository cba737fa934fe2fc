package io.patchbay.transport.http.longpoll;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.serializer.Subprotocol;
import io.patchbay.transport.http.DeliveryStrategy;
import io.patchbay.transport.http.ReceiveRequest;

import java.time.Duration;
import java.util.Optional;

/**
 * Delivers messages by HTTP long polling. A poll waits until a message is available; in batched
 * mode it may return several.
 */
record LongPollDeliveryStrategy(Duration idleTimeout, int successStatus)
        implements DeliveryStrategy {

    private static final String SUCCESS_STATUS_KEY = "success.status";

    /**
     * Parses and validates the settings.
     *
     * @throws ConfigException if a value is invalid
     */
    static LongPollDeliveryStrategy of(ConfigReader settings) {
        int successStatus = settings.getInt(SUCCESS_STATUS_KEY, 200, 299);
        if (successStatus != 202 && successStatus != 204) {
            throw settings.invalid(SUCCESS_STATUS_KEY, "202 or 204");
        }
        return new LongPollDeliveryStrategy(
                settings.getMillis("poll.timeout.ms", 1), successStatus);
    }

    @Override
    public String name() {
        return "longpoll";
    }

    @Override
    public String receiveMethod() {
        return "POST";
    }

    @Override
    public String subprotocolSuffix() {
        return "";
    }

    @Override
    public boolean supports(Subprotocol subprotocol) {
        return true;
    }

    /**
     * Starts a poll, which acknowledges all earlier messages unless {@code Last-Event-ID} requests
     * a replay.
     */
    @Override
    public Optional<ReceiveRequest> receive(ReceiveContext context) {
        if (!context.tryResume()) {
            return Optional.empty();
        }
        context.outbox().trimReplayBuffer(0);
        return Optional.of(new PollRequest(context.subprotocol(), context.response()));
    }
}
