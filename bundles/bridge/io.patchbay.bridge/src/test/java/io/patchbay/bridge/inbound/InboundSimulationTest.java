package io.patchbay.bridge.inbound;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.FakeRealm;
import io.patchbay.bridge.convert.BridgeRecordCodec;
import io.patchbay.bridge.delivery.DeliveryContext;
import io.patchbay.bridge.delivery.DeliverySimulation;
import io.patchbay.bridge.mapping.RealmSessionTracker;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.support.SerialTask;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** Runs the {@link DeliverySimulation} with two shards that call a procedure. */
@Tag("slow")
class InboundSimulationTest {
    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("simulation.seeds", 4));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void followsTheRules(int seed, @TempDir Path directory) throws Exception {
        new Simulation(directory, seed).run();
    }

    /** A partition that is consumed as by the Kafka connector. It has every fourth record. */
    private static final class Partition {
        static final int COUNT = 4;

        final TreeMap<Integer, CompletableFuture<Void>> uncommitted = new TreeMap<>();
        int owner;
        int position;

        Partition(int index) {
            owner = index % 2;
            position = index;
        }

        void commit() {
            while (!uncommitted.isEmpty()
                    && uncommitted.firstEntry().getValue().state() == Future.State.SUCCESS) {
                uncommitted.pollFirstEntry();
            }
        }

        void seekToCommitted() {
            position = uncommitted.isEmpty() ? position : uncommitted.firstKey();
            uncommitted.clear();
        }
    }

    private static final class Simulation extends DeliverySimulation {
        private final FakeRealm realm = new FakeRealm();
        private final List<Partition> partitions =
                IntStream.range(0, Partition.COUNT).mapToObj(Partition::new).toList();
        private final List<InboundPublisher> shards = new ArrayList<>();
        private int end;

        Simulation(Path directory, int seed) throws IOException {
            super(directory, seed, false);
        }

        @Override
        protected void start(DeliveryContext context) throws Exception {
            var tracker =
                    new RealmSessionTracker(
                            realm,
                            FakeRealm.NAME,
                            RealmSessionTracker.BRIDGE_IDENTITY,
                            new LongAdder());
            var converter =
                    InboundPublisherTest.newConverter(InboundPublisherTest.CALL, stats, Uri::of);
            shards.clear();
            for (int i = 0; i < 2; i++) {
                shards.add(new InboundPublisher(converter, tracker, context, () -> true));
            }
        }

        @Override
        protected void publish(int number) {
            end = number + 1;
        }

        @Override
        protected void poll() throws IOException {
            for (Partition partition : partitions) {
                partition.commit();
                for (; partition.position < end; partition.position += Partition.COUNT) {
                    partition.uncommitted.put(
                            partition.position,
                            shards.get(partition.owner)
                                    .accept(record(partition.position))
                                    .toCompletableFuture());
                }
            }
            for (int shard = 0; shard < shards.size(); shard++) {
                int steps = 0;
                while (step(shard) == 0) {
                    assertThat(steps++).as("the publisher must not spin").isLessThan(1000);
                }
            }
        }

        private static BridgeRecord record(int number) {
            byte[] key = {(byte) (number % KEYS)};
            byte[] value = Integer.toString(number).getBytes(UTF_8);
            return new BridgeRecord("1", "orders", key, List.of(), value, null, 0, Dict.EMPTY);
        }

        private long step(int shard) throws IOException {
            long delay = shards.get(shard).step();
            assertThat(shards.get(shard).hasFailed()).isFalse();
            for (var call = realm.publications.poll();
                    call != null;
                    call = realm.publications.poll()) {
                int number = ((Long) call.payload().args().getFirst()).intValue();
                assertThat(partitions.get(number % Partition.COUNT).owner)
                        .as("rule 4: the owner of %d", number)
                        .isEqualTo(shard);
                answer(call.result(), send(number));
            }
            return delay;
        }

        private static void answer(
                CompletableFuture<Long> call, CompletableFuture<SendResult> result) {
            call.whenComplete((value, failure) -> result.cancel(false));
            result.thenAccept(
                    outcome -> {
                        if (outcome instanceof SendResult.Failure failure) {
                            call.completeExceptionally(
                                    new WampException(errorOf(failure), Payload.EMPTY));
                        } else {
                            call.complete(1L);
                        }
                    });
        }

        private static Uri errorOf(SendResult.Failure failure) {
            return switch (failure.cause()) {
                case "400" -> WampError.INVALID_ARGUMENT;
                case "403" -> WampError.NOT_AUTHORIZED;
                case "429" -> WampException.QUOTA_EXCEEDED;
                case "500" -> Uri.of("com.example.error");
                case "timeout" -> WampError.TIMEOUT;
                default -> WampError.NO_SUCH_PROCEDURE;
            };
        }

        @Override
        protected void stop(boolean isCrash) throws IOException {
            for (InboundPublisher shard : shards) {
                shard.onShardMoved();
                assertThat(IntStream.range(0, 10)).anyMatch(i -> shard.step() == SerialTask.DONE);
            }
            assertThat(realm.publications).isEmpty();
            for (Partition partition : partitions) {
                if (!isCrash) {
                    partition.commit();
                }
                partition.seekToCommitted();
            }
        }

        /** Revokes all partitions, as Kafka's eager protocol does, and assigns them at random. */
        @Override
        protected boolean rebalance() {
            for (Partition partition : partitions) {
                shards.get(partition.owner).withdraw(partition.uncommitted.values());
                partition.commit();
                partition.seekToCommitted();
                partition.owner = random.nextInt(shards.size());
            }
            shards.forEach(InboundPublisher::step);
            assertThat(realm.publications).as("rule 4: calls after a withdrawal").isEmpty();
            return true;
        }

        @Override
        protected void skip() {
            shards.forEach(InboundPublisher::skip);
        }

        @Override
        protected long queued() {
            return shards.stream().mapToLong(InboundPublisher::pendingCount).sum();
        }

        @Override
        protected int numberOf(DeadLetter deadLetter) throws IOException {
            return Integer.parseInt(
                    new String(BridgeRecordCodec.read(deadLetter.content()).payload(), UTF_8));
        }
    }
}
