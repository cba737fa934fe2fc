package io.patchbay.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.bench.net.NioConnection;
import io.patchbay.bench.net.NioConnectionHandler;
import io.patchbay.bench.net.Target;
import io.patchbay.bench.wire.Framing;
import io.patchbay.bench.wire.MessageCursor;
import io.patchbay.bench.wire.NatsFraming;
import io.patchbay.bench.wire.RelayFraming;
import io.patchbay.bench.wire.RelayFraming.Role;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Objects;

/**
 * The call and event workloads for the bare relay and for NATS, with the same connections and
 * drivers as for a WAMP router. Each payload starts with a {@link SequenceMarker}, and a callee
 * returns each request unchanged.
 */
final class BaselineWorkload {
    /** The bytes in which the relay records the caller. */
    private static final String RELAY_CALLER_ID = "\0\0\0\0";

    private static final String REPLY_TOKEN = "0".repeat(SequenceMarker.DIGITS);

    private final LoadRun run;
    private final boolean nats;
    private final MessageCursor cursor = new MessageCursor();
    private int connecting;

    BaselineWorkload(LoadRun run) {
        this.run = run;
        nats = run.target().scheme() == Target.Scheme.NATS;
    }

    /**
     * Connects the callees and callers, and adds the callers to the driver.
     *
     * @param fixedReplySubject whether a NATS caller uses one reply subject for all requests.
     *     Otherwise it subscribes to a wildcard and uses a new subject for each request, as the
     *     NATS client libraries do.
     */
    void prepareCalls(
            CallDriver driver,
            CallWorkloadOptions workload,
            String subject,
            boolean fixedReplySubject) {
        for (int i = 0; i < workload.callees; i++) {
            new Echo().connect(Role.CALLEE, workload.callees > 1 ? subject + " callees" : subject);
        }
        String payload = SequenceMarker.text(workload.payload);
        for (int i = 0; i < workload.callers; i++) {
            String inbox = "_INBOX." + i + ".";
            String subjects = subject + " " + inbox + REPLY_TOKEN;
            byte[] request =
                    nats
                            ? natsMessage(subjects, payload)
                            : (RELAY_CALLER_ID + payload).getBytes(US_ASCII);
            int tokenOffset =
                    nats && !fixedReplySubject ? subjects.length() - REPLY_TOKEN.length() : -1;
            new Requester(driver, request, tokenOffset)
                    .connect(Role.CALLER, inbox + (fixedReplySubject ? REPLY_TOKEN : "*"));
        }
        run.await("connect", () -> connecting == 0);
    }

    /** Connects one publisher and the subscribers, and returns their driver. */
    PublishDriver prepareEvents(int subscribers, int payloadBytes) {
        String payload = SequenceMarker.text(payloadBytes);
        byte[] event = nats ? natsMessage(TopicPattern.TOPIC, payload) : payload.getBytes(US_ASCII);
        SequenceMarker marker = new SequenceMarker(event);
        Client publisher = new Client();
        publisher.connect(Role.PUBLISHER, null);
        PublishDriver driver =
                new PublishDriver(
                        run,
                        subscribers,
                        sequence -> {
                            marker.write(sequence);
                            publisher.connection().send(event);
                        });
        for (int i = 0; i < subscribers; i++) {
            new Subscriber(driver).connect(Role.SUBSCRIBER, TopicPattern.TOPIC);
        }
        run.await("connect", () -> connecting == 0);
        return driver;
    }

    static byte[] natsMessage(String subjects, String payload) {
        return (subjects + " " + payload.length() + "\r\n" + payload).getBytes(US_ASCII);
    }

    private class Client implements NioConnectionHandler {
        private @Nullable NioConnection connection;

        void connect(Role relayRole, @Nullable String natsSubscription) {
            Framing framing =
                    nats ? new NatsFraming(natsSubscription) : new RelayFraming(relayRole);
            try {
                connection = run.loop().connect(run.target(), null, framing, this);
                connecting++;
            } catch (IOException e) {
                onFailure(String.valueOf(e.getMessage()));
            }
        }

        NioConnection connection() {
            return Objects.requireNonNull(connection);
        }

        @Override
        public void onOpen() {
            connecting--;
        }

        @Override
        public void onMessage(byte[] data, int from, int length) {
            run.errors()
                    .add("unexpected message: " + cursor.wrap(data, from, from + length).preview());
        }

        @Override
        public void onFailure(String reason) {
            throw new LoadRunException("connection failed: " + reason);
        }
    }

    private final class Echo extends Client {
        @Override
        public void onMessage(byte[] data, int from, int length) {
            connection().send(data, from, length);
        }
    }

    private final class Requester extends Client {
        private final CallDriver driver;
        private final Caller caller;
        private final byte[] request;
        private final SequenceMarker marker;
        private final int tokenOffset;
        private long lastId;

        /**
         * @param tokenOffset the index of the variable part of the reply subject, or -1
         */
        Requester(CallDriver driver, byte[] request, int tokenOffset) {
            this.driver = driver;
            this.request = request;
            this.tokenOffset = tokenOffset;
            marker = new SequenceMarker(request);
            caller = driver.add(this::send);
        }

        private long send() {
            marker.write(++lastId);
            if (tokenOffset >= 0) {
                SequenceMarker.writeDigits(lastId, request, tokenOffset);
            }
            connection().send(request);
            return lastId;
        }

        @Override
        public void onMessage(byte[] data, int from, int length) {
            // The relay's binary caller ID could be mistaken for the start of the marker.
            int start = nats ? from : from + RELAY_CALLER_ID.length();
            driver.onResponse(caller, SequenceMarker.read(cursor.wrap(data, start, from + length)));
        }
    }

    private final class Subscriber extends Client {
        private final PublishDriver driver;

        Subscriber(PublishDriver driver) {
            this.driver = driver;
        }

        @Override
        public void onMessage(byte[] data, int from, int length) {
            driver.onEvent(cursor.wrap(data, from, from + length));
        }
    }
}
