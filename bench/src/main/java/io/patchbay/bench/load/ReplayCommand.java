package io.patchbay.bench.load;

import io.patchbay.bench.net.Target;
import io.patchbay.bench.wire.Format;
import io.patchbay.bench.wire.MessageCursor;

import org.msgpack.core.MessagePack;
import org.msgpack.core.MessageUnpacker;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

@Command(
        name = "replay",
        description =
                "Reads the whole event history of a topic, repeatedly until the time is over. With"
                        + " a nats URL, reads the JetStream stream of that name.")
final class ReplayCommand implements Callable<Integer> {
    private static final int BATCH = 1000;

    @Mixin private LoadOptions options = new LoadOptions();

    @Option(names = "--topic", required = true, description = "the topic or stream")
    private String topic = "";

    @Option(
            names = "--match",
            defaultValue = "exact",
            description =
                    "exact, prefix or wildcard; ignored with a nats URL; default: ${DEFAULT-VALUE}")
    private String match = "";

    private long events;
    private boolean isAtEnd;

    @Override
    public Integer call() {
        return options.run("replay", this::run);
    }

    private void run(LoadRun run) {
        Runnable rewind = connect(run);
        repeat(run, rewind, options.warmupNanos());
        run.measurement().start();
        repeat(run, rewind, Math.max(1, options.measuredNanos()));
        run.measurement().stop();
        run.measurement().report(run.report(), "events");
        run.report().put("log_events", events);
    }

    /** Returns the action that starts a pass at the oldest event. */
    private Runnable connect(LoadRun run) {
        if (run.target().scheme() == Target.Scheme.NATS) {
            var consumer = new PullConsumer(run);
            consumer.connect(run);
            return consumer::create;
        }
        if (options.format() != Format.MSGPACK) {
            throw options.usageError("replay requires --serializer msgpack");
        }
        var reader = new HistoryReader(run);
        return () -> reader.read("start", "earliest");
    }

    private void repeat(LoadRun run, Runnable rewind, long nanos) {
        for (long elapsed = 0, start = System.nanoTime();
                elapsed < nanos;
                elapsed = System.nanoTime() - start) {
            events = 0;
            isAtEnd = false;
            rewind.run();
            run.await("replay", () -> isAtEnd);
        }
    }

    private void onEvents(LoadRun run, int count, long requestedNanos) {
        long now = System.nanoTime();
        for (int i = 0; i < count; i++) {
            run.measurement().recordCompletion(requestedNanos, now);
        }
        events += count;
    }

    /** Calls {@code wamp.history.read}. Each call needs the position from the previous result. */
    private final class HistoryReader {
        private final LoadRun run;
        private final LoadSession session;
        private long requestedNanos;

        HistoryReader(LoadRun run) {
            this.run = run;
            session = SessionGroup.open(run, Format.MSGPACK, 1).getFirst();
            session.setReceiver(this::onMessage);
        }

        void read(String keyword, String value) {
            requestedNanos = System.nanoTime();
            session.send(
                    MessageType.CALL,
                    session.nextId(),
                    Map.of(),
                    "wamp.history.read",
                    List.of(topic),
                    Map.of(keyword, value, "match", match, "limit", BATCH, "wait", 0));
        }

        private void onMessage(int type, MessageCursor body) {
            if (type != MessageType.RESULT) {
                run.errors().add(body.preview());
                return;
            }
            int from = body.position();
            try (MessageUnpacker in =
                    MessagePack.newDefaultUnpacker(body.array(), from, body.end() - from)) {
                in.skipValue(2); // the request ID and the details
                in.unpackArrayHeader();
                onPage(in);
            } catch (IOException e) {
                run.errors().add("invalid result: " + e);
            }
        }

        private void onPage(MessageUnpacker in) throws IOException {
            String position = "";
            for (int fields = in.unpackMapHeader(); fields > 0; fields--) {
                switch (in.unpackString()) {
                    case "events" -> {
                        int count = in.unpackArrayHeader();
                        in.skipValue(count);
                        onEvents(run, count, requestedNanos);
                    }
                    case "position" -> position = in.unpackString();
                    case "more" -> isAtEnd = !in.unpackBoolean();
                    default -> in.skipValue();
                }
            }
            if (!isAtEnd) {
                read("after", position);
            }
        }
    }

    /** A JetStream consumer without acknowledgements. It prefetches, as the NATS clients do. */
    private final class PullConsumer extends JetStreamClient {
        private static final int BATCHES_IN_FLIGHT = 2;
        private static final Pattern NAME = Pattern.compile("\"name\":\"([^\"]+)\"");
        private static final byte[] SPACE = {' '};

        private final LoadRun run;
        private final Queue<Long> requestedNanos = new ArrayDeque<>();
        private byte[] pull = {};
        private int received;

        PullConsumer(LoadRun run) {
            this.run = run;
        }

        void create() {
            String consumer =
                    "{\"stream_name\":\"%s\",\"config\":{\"ack_policy\":\"none\"}}"
                            .formatted(topic);
            send(request("$JS.API.CONSUMER.CREATE." + topic, consumer));
        }

        @Override
        void onReply(MessageCursor message) {
            // Only an event has a reply subject, which starts with $JS.ACK.
            if (message.array()[message.position()] == '$') {
                onEvent(message);
                return;
            }
            Matcher name = NAME.matcher(message.preview());
            if (!name.find()) {
                run.errors().add(message.preview());
                return;
            }
            pull = request("$JS.API.CONSUMER.MSG.NEXT." + topic + "." + name.group(1), "" + BATCH);
            requestedNanos.clear();
            for (int i = 0; i < BATCHES_IN_FLIGHT; i++) {
                pull();
            }
        }

        private void onEvent(MessageCursor message) {
            // The last token of the reply subject is the number of remaining events.
            int afterSubject = message.indexAfter(SPACE);
            byte[] data = message.array();
            isAtEnd = data[afterSubject - 3] == '.' && data[afterSubject - 2] == '0';
            if (++received == BATCH || isAtEnd) {
                onEvents(run, received, requestedNanos.remove());
                received = 0;
                pull();
            }
        }

        private void pull() {
            requestedNanos.add(System.nanoTime());
            send(pull);
        }
    }
}
