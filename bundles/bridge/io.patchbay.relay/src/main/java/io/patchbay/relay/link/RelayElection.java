package io.patchbay.relay.link;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Elects one active relay among those that link the same two realms, in either direction. Two
 * active relays would duplicate messages.
 *
 * <p>Each relay publishes heartbeats with its ID in both realms. A relay whose heartbeats arrive in
 * both is a competing candidate. An active relay keeps its role; otherwise the lowest ID wins. A
 * relay that is not authorized to use the topic assumes that it is the only one. Confined to the
 * link's event loop.
 */
final class RelayElection {
    private static final int MAX_HEARTBEAT_BYTES = 1024;

    /** The heartbeat topic, which is never forwarded. */
    static final Uri TOPIC = Uri.of("patchbay.relay.hello");

    private static final Duration ELECTION_DELAY = Duration.ofMillis(500);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(16);

    private final long id;
    private final RelayClient localClient;
    private final RelayClient remoteClient;
    private final EventLoopExecutor loop;
    private final Runnable onElected;
    private final Consumer<String> onStandby;
    private final Map<Long, Candidate> candidates = new HashMap<>();
    private State state = State.READY;
    private boolean isTopicUnavailable;
    private EventLoopExecutor.@Nullable Timer timer;

    /** The state of a relay. The constant names are sent in heartbeats. */
    private enum State {
        /** Not forwarding, but available for election. */
        READY,
        ACTIVE,
        LEAVING
    }

    /** Another relay from which a heartbeat was received. */
    private static final class Candidate {
        private final long id;
        private OptionalLong lastLocalHeartbeat = OptionalLong.empty();
        private OptionalLong lastRemoteHeartbeat = OptionalLong.empty();
        private State state = State.READY;

        Candidate(long id) {
            this.id = id;
        }

        boolean outranks(long otherId, long now) {
            return isAliveInBothRealms(now) && (state == State.ACTIVE || id < otherId);
        }

        boolean isAliveInBothRealms(long now) {
            return isRecent(lastLocalHeartbeat, now) && isRecent(lastRemoteHeartbeat, now);
        }

        boolean isExpired(long now) {
            return !isRecent(lastLocalHeartbeat, now) && !isRecent(lastRemoteHeartbeat, now);
        }

        private static boolean isRecent(OptionalLong heartbeat, long now) {
            return heartbeat.isPresent()
                    && now - heartbeat.getAsLong() < HEARTBEAT_TIMEOUT.toNanos();
        }
    }

    /**
     * @param onElected runs when this relay must forward messages
     * @param onStandby receives the reason when this relay must not forward messages
     */
    RelayElection(
            long id,
            RelayClient localClient,
            RelayClient remoteClient,
            EventLoopExecutor loop,
            Runnable onElected,
            Consumer<String> onStandby) {
        this.id = id;
        this.localClient = localClient;
        this.remoteClient = remoteClient;
        this.loop = loop;
        this.onElected = onElected;
        this.onStandby = onStandby;
    }

    /** Starts the election once both sessions are established. */
    void start(boolean isNewLocalSession) {
        isTopicUnavailable = false;
        if (isNewLocalSession) {
            subscribe(localClient, () -> {});
        }
        subscribe(remoteClient, this::announce);
    }

    /** Suspends heartbeats while the remote session is down. */
    void pause() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    /** Gives up the active role after the link has left the local realm. */
    void reset() {
        state = State.READY;
    }

    /**
     * Announces that this relay is stopping, so that another can take over without waiting for a
     * timeout.
     */
    void leave() {
        pause();
        state = State.LEAVING;
        publishState();
    }

    private void schedule(Duration delay, Runnable task) {
        pause();
        timer = loop.schedule(task, delay);
    }

    private void subscribe(RelayClient client, Runnable onSubscribed) {
        client.subscribe(
                TOPIC,
                new HeartbeatHandler(client),
                response -> {
                    if (response instanceof Message.Subscribed) {
                        onSubscribed.run();
                    } else {
                        isTopicUnavailable = true;
                        becomeActive();
                    }
                });
    }

    private void announce() {
        if (state == State.ACTIVE && candidates.isEmpty()) {
            becomeActive(); // resume after an outage
        } else {
            state = State.READY;
            schedule(ELECTION_DELAY, this::elect);
        }
        publishState();
    }

    private void publishState() {
        Payload payload = Payload.of(id, state.name());
        for (RelayClient client : List.of(localClient, remoteClient)) {
            if (client.isOpen() && !isTopicUnavailable) {
                client.publish(Dict.EMPTY, TOPIC, payload, this::onPublishResponse);
            }
        }
    }

    /** A router is briefly unavailable while one of its interceptors is replaced. */
    private void onPublishResponse(Message response) {
        isTopicUnavailable |=
                response instanceof Message.Error error
                        && !error.error().equals(WampError.UNAVAILABLE);
    }

    private final class HeartbeatHandler implements RelayClient.EntryHandler {
        private final RelayClient client;

        HeartbeatHandler(RelayClient client) {
            this.client = client;
        }

        @Override
        public void onEvent(Message.Event event) {
            if (event.payload().heapSize() > MAX_HEARTBEAT_BYTES) {
                return; // any client may publish to the topic
            }
            List<Object> args = event.payload().decode(new DecodeBudget()).args();
            if (args.size() == 2 && args.get(0) instanceof Long relayId) {
                onHeartbeat(client, relayId, String.valueOf(args.get(1)));
            }
        }

        @Override
        public void onRevoked(Dict details) {
            isTopicUnavailable = true;
        }
    }

    private void onHeartbeat(RelayClient client, long relayId, String stateName) {
        long now = loop.nanoTime();
        if (relayId == id) {
            pause();
            onStandby.accept("the relay connects the realm to itself");
            return;
        }
        boolean isNew = !candidates.containsKey(relayId);
        Candidate candidate = candidates.computeIfAbsent(relayId, Candidate::new);
        if (client == localClient) {
            candidate.lastLocalHeartbeat = OptionalLong.of(now);
        } else {
            candidate.lastRemoteHeartbeat = OptionalLong.of(now);
        }
        candidate.state =
                switch (stateName) {
                    case "ACTIVE" -> State.ACTIVE;
                    case "LEAVING" -> State.LEAVING;
                    default -> State.READY;
                };
        if (candidate.state == State.LEAVING) {
            candidates.remove(relayId);
            if (state == State.READY && timer != null) {
                schedule(ELECTION_DELAY, this::elect);
            }
        } else if (isNew || (state == State.ACTIVE && candidate.state == State.READY)) {
            loop.execute(this::publishState); // announce this relay to the candidate
        } else if (state == State.ACTIVE
                && candidate.state == State.ACTIVE
                && candidate.isAliveInBothRealms(now)
                && relayId < id) {
            state = State.READY;
            elect();
        }
    }

    /** Activates this relay unless another candidate is active or has a lower ID. */
    private void elect() {
        long now = loop.nanoTime();
        candidates.values().removeIf(candidate -> candidate.isExpired(now));
        if (candidates.values().stream().anyMatch(other -> other.outranks(id, now))) {
            schedule(HEARTBEAT_INTERVAL, this::heartbeat);
            onStandby.accept("another relay is active between the same realms");
        } else {
            becomeActive();
        }
    }

    private void heartbeat() {
        publishState();
        if (state == State.ACTIVE) {
            schedule(HEARTBEAT_INTERVAL, this::heartbeat);
        } else {
            elect();
        }
    }

    private void becomeActive() {
        boolean isNew = state != State.ACTIVE;
        state = State.ACTIVE;
        if (isNew) {
            publishState();
        }
        onElected.run();
        if (!isTopicUnavailable) {
            schedule(HEARTBEAT_INTERVAL, this::heartbeat);
        }
    }
}
