package io.patchbay.transport.http.sse;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.serializer.Subprotocol;
import io.patchbay.transport.http.DeliveryStrategy;
import io.patchbay.transport.http.ReceiveRequest;

import java.time.Duration;
import java.util.Optional;

/**
 * Delivery by server-sent events. A receive request gets an event stream, and a client that
 * reconnects with {@code Last-Event-ID} receives the events that it missed.
 *
 * @param idleTimeout the interval between heartbeat comments
 * @param replayBytes the size of the replay buffer for sent messages
 */
record SseDeliveryStrategy(Duration idleTimeout, int replayBytes) implements DeliveryStrategy {

    private static final int MAX_REPLAY_BYTES = 1 << 24;
    private static final int ACCEPTED = 202;

    /**
     * Parses and validates the settings.
     *
     * @throws ConfigException if a value is invalid
     */
    static SseDeliveryStrategy of(ConfigReader settings) {
        return new SseDeliveryStrategy(
                settings.getMillis("heartbeat.ms", 1),
                settings.getInt("replay.limit.bytes", 0, MAX_REPLAY_BYTES));
    }

    @Override
    public String name() {
        return "sse";
    }

    @Override
    public String receiveMethod() {
        return "GET";
    }

    @Override
    public String subprotocolSuffix() {
        return ".sse";
    }

    /** Accepts only unbatched text subprotocols, because events are lines of text. */
    @Override
    public boolean supports(Subprotocol subprotocol) {
        return subprotocol.serializer().isText() && !subprotocol.isBatched();
    }

    @Override
    public int successStatus() {
        return ACCEPTED;
    }

    @Override
    public Optional<ReceiveRequest> receive(ReceiveContext context) {
        if (!context.tryResume()) {
            return Optional.empty();
        }
        var stream = new EventStream(context.loop(), context.onWritable(), replayBytes);
        context.response()
                .complete(
                        HttpResponse.streamed(200, stream)
                                .withHeader("content-type", "text/event-stream")
                                .withHeader("cache-control", "no-cache, no-transform")
                                .withHeader("x-accel-buffering", "no"));
        return Optional.of(stream);
    }
}
