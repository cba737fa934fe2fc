package io.patchbay.bench.load;

import io.patchbay.bench.net.EventLoop;
import io.patchbay.bench.net.Target;
import io.patchbay.bench.wire.Format;
import io.patchbay.bench.wire.MessageCursor;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** A session with one cluster node. Methods that wait keep the shared event loop running. */
final class ClusterClient implements LoadSession.Listener {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final long POLL_NANOS = 1_000_000;
    private static final int MAX_IN_FLIGHT = 64;

    private final EventLoop loop;
    private final LoadSession session;
    private int inFlight;

    ClusterClient(EventLoop loop, ClusterNode node) throws IOException {
        this.loop = loop;
        Target target = Target.of("rs://" + node.address("rawsocket-default"));
        var user = new ClientCredentials(ClusterNode.USER, "trust", "");
        session =
                LoadSession.open(loop, target, null, 0, Format.JSON, ClusterNode.REALM, user, this);
        await(loop, "WELCOME", () -> session.id() != 0);
    }

    /** Runs the loop until {@code done}, which is evaluated about once per millisecond or more. */
    static void await(EventLoop loop, String description, BooleanSupplier done) {
        long start = System.nanoTime();
        while (!loop.runUntil(done, POLL_NANOS)) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new LoadRunException("timed out waiting for " + description);
            }
        }
    }

    LoadSession session() {
        return session;
    }

    /** Registers procedures that return an empty result, and waits for the acknowledgements. */
    void register(List<String> procedures) {
        session.setReceiver(this::received);
        for (String procedure : procedures) {
            await(loop, "REGISTERED", () -> inFlight < MAX_IN_FLIGHT);
            inFlight++;
            session.send(MessageType.REGISTER, session.nextId(), Map.of(), procedure);
        }
        await(loop, "REGISTERED", () -> inFlight == 0);
    }

    /** Calls a procedure and waits for its result. An error ends the run. */
    void call(String procedure, Object argument) {
        session.setReceiver(this::received);
        inFlight++;
        session.send(MessageType.CALL, session.nextId(), Map.of(), procedure, List.of(argument));
        await(loop, procedure, () -> inFlight == 0);
    }

    private void received(int type, MessageCursor body) {
        switch (type) {
            case MessageType.REGISTERED, MessageType.RESULT -> inFlight--;
            case MessageType.INVOCATION ->
                    session.send(MessageType.YIELD, session.readNumber(body), Map.of());
            default -> throw new LoadRunException("unexpected message: " + body.preview());
        }
    }

    @Override
    public void onJoined(LoadSession joined) {}

    @Override
    public void onFailure(String reason) {
        throw new LoadRunException("a session ended: " + reason);
    }

    /** A call that is retried after 1 ms for as long as the reply contains {@code retryOn}. */
    final class Probe {
        private final String retryOn;
        private final String procedure;
        private final List<String> arguments;
        private long replyNanos = System.nanoTime() - POLL_NANOS;
        private boolean pending;
        private boolean done;

        Probe(int expectedType, String retryOn, String procedure, String... arguments) {
            this.retryOn = retryOn;
            this.procedure = procedure;
            this.arguments = List.of(arguments);
            session.setReceiver((type, body) -> replied(type == expectedType, body.preview()));
        }

        private void replied(boolean expected, String reply) {
            replyNanos = System.nanoTime();
            pending = false;
            done = !reply.contains(retryOn);
            if (done && !expected) {
                throw new LoadRunException("unexpected reply from " + procedure + ": " + reply);
            }
        }

        /** Sends the call if it is due; returns whether the final reply has arrived. */
        boolean poll() {
            if (!done && !pending && System.nanoTime() - replyNanos >= POLL_NANOS) {
                pending = true;
                session.send(MessageType.CALL, session.nextId(), Map.of(), procedure, arguments);
            }
            return done;
        }

        long replyNanos() {
            return replyNanos;
        }
    }
}
