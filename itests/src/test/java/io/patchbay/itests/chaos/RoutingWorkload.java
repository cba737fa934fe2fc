package io.patchbay.itests.chaos;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A client of one node that continuously acts as caller, callee, publisher and subscriber. It
 * records duplicated, reordered and mismatched messages, and reconnects when its connection fails.
 */
final class RoutingWorkload implements AutoCloseable {
    static final String SHARED_PROCEDURE = "com.chaos.shared";

    private static final String TOPIC = "com.chaos.news";
    private static final int MAX_PENDING_CALLS = 50;
    private static final int SEND_INTERVAL_MS = 50;
    private static final int RECONNECT_DELAY_MS = 300;

    private final InetSocketAddress node;
    private final String procedure;
    private final List<String> procedures;
    private final Violations violations;
    private final Thread thread;
    private volatile SessionState state;
    private volatile boolean sendingStopped;
    private volatile boolean closed;

    /**
     * Starts the workload.
     *
     * @param procedure the procedure that only this client registers
     * @param procedures the procedures to call
     */
    RoutingWorkload(
            InetSocketAddress node,
            String procedure,
            List<String> procedures,
            Violations violations) {
        this.node = node;
        this.procedure = procedure;
        this.procedures = procedures;
        this.violations = violations;
        this.thread = Background.start(this::run);
    }

    String procedure() {
        return procedure;
    }

    /** Returns the current session ID, or 0 while disconnected. */
    long session() {
        SessionState current = state;
        return current == null ? 0 : current.client.session();
    }

    /** Stops calling and publishing. Invocations are still served. */
    void stopSending() {
        sendingStopped = true;
    }

    /** Returns the number of calls that await a response. */
    int pendingCalls() {
        SessionState current = state;
        return current == null ? 0 : current.pendingCalls();
    }

    private void run() {
        while (!closed) {
            try (Client client =
                    Client.join(
                            (port, format) -> RawSocketClientConnection.connect(node, format),
                            node.getPort(),
                            Format.JSON)) {
                state = new SessionState(client);
                state.receiveLoop();
            } catch (IOException | AssertionError unavailable) {
                // The router is down or not ready yet.
            } finally {
                state = null;
            }
            pause(RECONNECT_DELAY_MS);
        }
    }

    private static void pause(int millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed = true;
        SessionState current = state;
        if (current != null) {
            current.client.close();
        }
        thread.interrupt();
    }

    /** The state of one session. */
    private final class SessionState {
        private final Client client;
        private final Map<Long, Long> calls = new HashMap<>();
        private final Map<Object, Long> latestCalls = new HashMap<>();
        private final Map<Object, Long> latestEvents = new HashMap<>();
        private final Map<Long, String> registering = new HashMap<>();
        private final Set<String> unregistered = new HashSet<>(Set.of(procedure, SHARED_PROCEDURE));
        private long sequence;

        SessionState(Client client) {
            this.client = client;
        }

        synchronized int pendingCalls() {
            return calls.size();
        }

        void receiveLoop() throws IOException {
            client.request(Wamp.SUBSCRIBE, Map.of(), TOPIC);
            Thread sender = Background.start(this::sendLoop);
            try {
                List<Object> message = client.receive();
                while (message != null && (long) message.get(0) != Wamp.GOODBYE) {
                    onMessage(message);
                    message = client.receive();
                }
            } finally {
                sender.interrupt();
            }
        }

        private void sendLoop() {
            try {
                while (state == this && !Thread.currentThread().isInterrupted()) {
                    sendNext();
                    pause(SEND_INTERVAL_MS);
                }
            } catch (IOException disconnected) {
                client.close();
            }
        }

        private synchronized void sendNext() throws IOException {
            for (String uri : Set.copyOf(unregistered)) {
                unregistered.remove(uri);
                Map<String, Object> options =
                        uri.equals(SHARED_PROCEDURE) ? Map.of("invoke", "roundrobin") : Map.of();
                registering.put(client.request(Wamp.REGISTER, options, uri), uri);
            }
            if (!sendingStopped && calls.size() < MAX_PENDING_CALLS) {
                String target =
                        procedures.get(ThreadLocalRandom.current().nextInt(procedures.size()));
                List<Long> arguments = List.of(client.session(), ++sequence);
                calls.put(client.request(Wamp.CALL, Map.of(), target, arguments), sequence);
                client.request(
                        Wamp.PUBLISH, Map.of(), TOPIC, List.of(client.session(), ++sequence));
            }
        }

        private synchronized void onMessage(List<Object> message) throws IOException {
            switch ((int) (long) message.get(0)) {
                case (int) Wamp.RESULT -> {
                    Long expected = completeCall(message.get(1));
                    violations.check(
                            ((List<?>) message.get(3))
                                    .subList(0, 2)
                                    .equals(List.of(client.session(), expected)),
                            "Call %s received a mismatched result: %s",
                            expected,
                            message);
                }
                case (int) Wamp.ERROR -> onError(message);
                case (int) Wamp.INVOCATION -> {
                    List<?> arguments = (List<?>) message.get(4);
                    checkOrder("call", latestCalls, arguments);
                    client.send(
                            Wamp.YIELD,
                            message.get(1),
                            Map.of(),
                            List.of(arguments.get(0), arguments.get(1), client.session()));
                }
                case (int) Wamp.EVENT ->
                        checkOrder("event", latestEvents, (List<?>) message.get(4));
                case (int) Wamp.REGISTERED -> registering.remove(message.get(1));
                default -> {}
            }
        }

        /**
         * Completes a failed call, or retries a registration that the previous session may still
         * hold.
         */
        private void onError(List<Object> message) {
            if ((long) message.get(1) == Wamp.CALL) {
                completeCall(message.get(2));
            } else if ((long) message.get(1) == Wamp.REGISTER) {
                unregistered.add(registering.remove(message.get(2)));
            }
        }

        private Long completeCall(Object request) {
            Long expected = calls.remove(request);
            violations.check(expected != null, "Duplicate response to call %s", request);
            return expected == null ? -1 : expected;
        }

        private void checkOrder(String kind, Map<Object, Long> latest, List<?> arguments) {
            long number = (long) arguments.get(1);
            Long previous = latest.put(arguments.get(0), number);
            violations.check(
                    previous == null || previous < number,
                    "%s received %s %d from session %s after %d",
                    procedure,
                    kind,
                    number,
                    arguments.get(0),
                    previous);
        }
    }
}
