package io.patchbay.transport.http.longpoll;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.spi.transport.Subprotocol;
import io.patchbay.transport.http.DeliveryStrategy;
import io.patchbay.transport.http.EndpointSettings;
import io.patchbay.transport.http.ReceiveRequest;

import java.time.Duration;

/**
 * Delivers messages by HTTP long polling. A poll waits until a message is available; in batched
 * mode it may return several.
 */
@SettingsFile(pid = LongPollTransport.PID, instances = SettingsFile.Instances.ONE_OR_MORE)
@Description("WAMP over HTTP long polling. Port and TLS are configured on the HTTP listener.")
record LongPollDeliveryStrategy(
        EndpointSettings endpoint,
        @Setting(key = "path", byDefault = "/wamp/longpoll")
                @Description("Path prefix of the transport's requests.")
                String path,
        @Setting(key = "poll.timeout", byDefault = "10s", min = "1ms")
                @Description("Maximum time that a poll waits for a message.")
                Duration idleTimeout,
        @Setting(key = "reconnect.timeout", byDefault = "30s", min = "1ms")
                @Description("Maximum time between polls before the session is closed.")
                Duration reconnectTimeout)
        implements DeliveryStrategy {

    LongPollDeliveryStrategy {
        EndpointSettings.requireValidPath(path);
    }

    /** The specification has 202, but AutobahnJS accepts only 204. */
    @Override
    public int successStatus() {
        return 204;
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
    public ReceiveRequest receive(ReceiveContext context) {
        context.outbox().trimReplayBuffer(0);
        return new PollRequest(context);
    }
}
