package io.patchbay.bridge.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.bridge.delivery.DeliveryContext;
import io.patchbay.bridge.delivery.DeliverySimulation;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.queue.QueuedEventCodec;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs the {@link DeliverySimulation} with a dispatcher and its queue on disk. */
@Tag("slow")
class OutboundSimulationTest {
    static Stream<Arguments> runs() {
        return IntStream.range(0, Integer.getInteger("simulation.seeds", 4))
                .mapToObj(seed -> Arguments.of(seed, seed % 2 == 0));
    }

    @ParameterizedTest
    @MethodSource("runs")
    void followsTheRules(int seed, boolean isPipelined, @TempDir Path directory) throws Exception {
        new Simulation(directory, seed, isPipelined).run();
    }

    private static final class Simulation extends DeliverySimulation implements Sink {
        private static final FormatLookup NO_FORMATS = name -> Optional.empty();

        private final Path directory;
        private final boolean isPipelined;
        private final List<QueuedEvent> batch = new ArrayList<>();
        private Outbox outbox;
        private OutboxDispatcher dispatcher;

        Simulation(Path directory, int seed, boolean isPipelined) throws IOException {
            super(directory, seed, isPipelined);
            this.directory = directory;
            this.isPipelined = isPipelined;
        }

        @Override
        protected void start(DeliveryContext context) throws Exception {
            outbox = new DurableOutbox(directory.resolve("queue"), OWNER, NO_FORMATS, stats);
            dispatcher = OutboxDispatcherTest.newDispatcher(outbox, this, context, Uri::toString);
        }

        @Override
        protected void publish(int number) {
            stats.received.increment();
            Payload payload = Payload.of((long) number % KEYS, (long) number);
            batch.add(new QueuedEvent("com.example.topic", number, 1, Dict.EMPTY, payload));
        }

        @Override
        protected void poll() throws IOException {
            if (!batch.isEmpty()) {
                outbox.add(batch);
                batch.clear();
            }
            for (int polls = 0; dispatcher.poll() <= 0; polls++) {
                assertThat(polls).as("the dispatcher must not spin").isLessThan(1000);
            }
        }

        @Override
        public CompletionStage<SendResult> send(BridgeRecord record) {
            try {
                return send(Integer.parseInt(new String(record.payload(), UTF_8)));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public boolean supportsPipelining() {
            return isPipelined;
        }

        @Override
        protected void stop(boolean isCrash) throws IOException {
            dispatcher.drain();
            outbox.close();
            if (isCrash) {
                Files.deleteIfExists(directory.resolve("queue.finished"));
            }
        }

        @Override
        protected boolean rebalance() {
            return false;
        }

        @Override
        protected void skip() {
            dispatcher.skip();
        }

        @Override
        protected long queued() {
            return outbox.size();
        }

        @Override
        protected int numberOf(DeadLetter deadLetter) throws IOException {
            return (int)
                    new QueuedEventCodec(NO_FORMATS)
                            .read(deadLetter.content())
                            .orElseThrow()
                            .publication();
        }
    }
}
