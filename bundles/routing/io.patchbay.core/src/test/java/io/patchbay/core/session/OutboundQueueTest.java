package io.patchbay.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Identity;
import io.patchbay.core.RouterKit;
import io.patchbay.core.session.OutboundQueue.Admission;
import io.patchbay.core.session.OutboundQueue.Kind;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.ToClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.List;

/** Checks the table of thresholds in the comment of {@link OutboundQueue}. */
class OutboundQueueTest {
    private static final int LIMIT = 40_000;

    private final RouterKit kit = new RouterKit();
    private final Output output = new Output();
    private final Output senderOutput = new Output();
    private final List<RouterSession> sessions = new ArrayList<>();
    private OutboundQueue queue;
    private RouterSession sender;

    @BeforeEach
    void open() {
        kit.limits(kit.limits().withOutboundBytes(LIMIT));
        queue = session(output).queue();
        sender = session(senderOutput);
    }

    @AfterEach
    void close() {
        output.pending = 0;
        sessions.forEach(session -> session.close(() -> {}));
        kit.close();
    }

    @ParameterizedTest
    @CsvSource({
        // queued, in outbound limits; final results; other messages
        "0.25, ACCEPTED, ACCEPTED",
        "0.26, ACCEPTED, SENDER_PAUSED",
        "8.01, SENDER_PAUSED, SENDER_PAUSED",
        "129.01, SENDER_PAUSED, QUEUE_FULL",
        "132, QUEUE_FULL, QUEUE_FULL"
    })
    void answersEveryKindByTheSizeOfTheQueue(double limits, Admission result, Admission other) {
        for (Kind kind : Kind.values()) {
            Admission expected =
                    switch (kind) {
                        case META_RESULT -> Admission.ACCEPTED;
                        case RESULT -> result;
                        case EVENT, FORWARDED_EVENT, INVOCATION, PROGRESSIVE_RESULT -> other;
                    };
            queue = session(output).queue();
            senderOutput.pauses = 0;
            output.pending = Math.min((long) (limits * LIMIT), 129L * LIMIT);
            queue.offer(
                    Kind.RESULT,
                    message(0),
                    session(new Output())); // admits what is already queued
            output.pending = (long) (limits * LIMIT);

            assertThat(queue.offer(kind, message(100), sender)).as("%s", kind).isEqualTo(expected);
            kit.settle();
            assertThat(senderOutput.pauses).isEqualTo(expected == Admission.ACCEPTED ? 0 : 1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void refusesEveryKindWithoutMemory(Kind kind) {
        kit.memory().setLimit(1 << 20);

        assertThat(queue.offer(kind, message(1 << 20), sender)).isEqualTo(Admission.NO_MEMORY);
    }

    @Test
    void resumesTheSenderAndEndsTheOverloadWhenDrained() {
        output.pending = 2 * LIMIT;
        queue.offer(Kind.EVENT, message(100), sender);
        assertThat(queue.isOverloaded()).isFalse();
        queue.offer(Kind.INVOCATION, message(100), sender);
        assertThat(queue.isOverloaded()).isTrue();
        kit.settle();
        assertThat(senderOutput.pauses).isOne();

        output.pending = 0;
        queue.onDrained();
        kit.settle();

        assertThat(queue.isOverloaded()).isFalse();
        assertThat(senderOutput.pauses).isZero();
    }

    private static Message.Result message(int bytes) {
        return new Message.Result(
                1, Dict.EMPTY, Payload.encoded(RouterKit.JSON, new byte[bytes], 0, bytes, 1));
    }

    private RouterSession session(Output sessionOutput) {
        var identity = new Identity("client", "user", "anonymous", "static", Dict.EMPTY);
        var client = ClientInfo.inProcess(1, identity, kit.connect().connection().info());
        sessions.add(
                new RouterSession(client, kit.realm().policy(), kit, kit.state(0), sessionOutput));
        return sessions.getLast();
    }

    private static final class Output implements SessionOutput {
        long pending;
        int pauses;

        @Override
        public boolean send(ToClient message) {
            return true;
        }

        @Override
        public long pendingBytes() {
            return pending;
        }

        @Override
        public void pause() {
            pauses++;
        }

        @Override
        public void resume() {
            pauses--;
        }

        @Override
        public void shutDown(Uri reason, Dict details) {}

        @Override
        public void failed(RuntimeException e) {
            throw e;
        }

        @Override
        public void closeSlowConsumer() {}
    }
}
