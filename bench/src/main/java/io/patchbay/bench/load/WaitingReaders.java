package io.patchbay.bench.load;

import io.patchbay.bench.wire.Format;
import io.patchbay.bench.wire.MessageCursor;

import org.msgpack.core.MessagePack;
import org.msgpack.core.MessageUnpacker;
import org.msgpack.value.Value;
import org.msgpack.value.ValueFactory;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Calls of {@code wamp.history.read} that each wait for a topic without events. One that ends is an
 * error of the run, which must therefore take less than a minute.
 */
final class WaitingReaders {
    private static final int READS_PER_SESSION = 100;
    private static final int WAIT_MILLIS = 60_000;

    private final LoadRun run;
    private final String prefix;
    private String position = "";

    WaitingReaders(LoadRun run, String prefix) {
        this.run = run;
        this.prefix = prefix;
    }

    /** Returns once the router has processed all calls. */
    void start(int count) {
        int started = 0;
        for (LoadSession session :
                SessionGroup.open(run, Format.MSGPACK, Math.ceilDiv(count, READS_PER_SESSION))) {
            awaitPosition(session);
            for (int i = 0; i < READS_PER_SESSION && started < count; i++) {
                read(session, prefix + started++, Map.of("after", position, "wait", WAIT_MILLIS));
            }
            awaitPosition(session);
        }
        run.report().put("waiting_readers", count);
    }

    private void awaitPosition(LoadSession session) {
        position = "";
        session.setReceiver(this::onMessage);
        read(session, prefix, Map.of("start", "latest"));
        run.await("read", () -> !position.isEmpty());
    }

    private static void read(LoadSession session, String topic, Map<String, Object> keywords) {
        session.send(
                MessageType.CALL,
                session.nextId(),
                Map.of(),
                "wamp.history.read",
                List.of(topic),
                keywords);
    }

    private void onMessage(int type, MessageCursor body) {
        if (type != MessageType.RESULT || !position.isEmpty()) {
            run.errors().add("a read has stopped waiting: " + body.preview());
            return;
        }
        int from = body.position();
        try (MessageUnpacker in =
                MessagePack.newDefaultUnpacker(body.array(), from, body.end() - from)) {
            in.skipValue(2); // the request ID and the details
            in.unpackArrayHeader();
            Value value =
                    in.unpackValue().asMapValue().map().get(ValueFactory.newString("position"));
            position = Objects.requireNonNull(value).asStringValue().asString();
        } catch (IOException e) {
            run.errors().add("invalid result: " + e);
        }
    }
}
