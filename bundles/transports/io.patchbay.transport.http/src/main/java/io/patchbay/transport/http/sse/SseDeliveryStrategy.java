package io.patchbay.transport.http.sse;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.spi.transport.Subprotocol;
import io.patchbay.transport.http.DeliveryStrategy;
import io.patchbay.transport.http.EndpointSettings;
import io.patchbay.transport.http.ReceiveRequest;

import java.time.Duration;

/**
 * Delivery by server-sent events. A receive request gets an event stream, and a client that
 * reconnects with {@code Last-Event-ID} receives the events that it missed.
 */
@SettingsFile(pid = SseTransport.PID, instances = SettingsFile.Instances.ONE_OR_MORE)
@Description("WAMP over server-sent events. Port and TLS are configured on the HTTP listener.")
record SseDeliveryStrategy(
        EndpointSettings endpoint,
        @Setting(key = "path", byDefault = "/wamp/sse")
                @Description("Path prefix of the transport's requests.")
                String path,
        @Setting(key = "heartbeat.interval", byDefault = "20s", min = "1ms")
                @Description("Idle time before a keep-alive comment is sent.")
                Duration idleTimeout,
        @Setting(key = "reconnect.timeout", byDefault = "15s", min = "1ms")
                @Description("Time allowed for reconnecting before the session is closed.")
                Duration reconnectTimeout,
        @Setting(key = "replay.limit", byDefault = "16KiB", max = "16MiB")
                @Description("Size of the buffer of sent messages for a client that reconnects.")
                int replayBytes)
        implements DeliveryStrategy {

    private static final int ACCEPTED = 202;

    SseDeliveryStrategy {
        EndpointSettings.requireValidPath(path);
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
    public ReceiveRequest receive(ReceiveContext context) {
        var stream = new EventStream(context.loop(), context.onWritable(), replayBytes);
        context.response()
                .complete(
                        HttpResponse.streamed(200, stream.body())
                                .withHeader("content-type", "text/event-stream")
                                .withHeader("cache-control", "no-cache, no-transform")
                                .withHeader("x-accel-buffering", "no"));
        return stream;
    }
}
