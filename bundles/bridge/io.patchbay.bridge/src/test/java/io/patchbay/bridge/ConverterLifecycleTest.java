package io.patchbay.bridge;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.Converter;
import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.failover.QueueReplicator;
import io.patchbay.bridge.mapping.BridgeContext;
import io.patchbay.bridge.mapping.ConverterRegistry;
import io.patchbay.bridge.mapping.MappingData;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.mapping.ShardAssignment;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests how running mappings react to converters that are missing, replaced or faulty. */
class ConverterLifecycleTest {
    private static final FormatLookup NO_FORMATS = name -> Optional.empty();
    private static final Map<String, Object> ACME = Map.of("type", "acme", "pin", "hunter2");

    private final FakeRealm realm = new FakeRealm();
    private final DedicatedEventLoop diskLoop = new DedicatedEventLoop("replicas");
    private final BlockingQueue<String> sent = new LinkedBlockingQueue<>();
    private final CompletableFuture<RecordHandler> handler = new CompletableFuture<>();
    private final CompletableFuture<Void> endOfTest = new CompletableFuture<>();
    private final AtomicInteger openConverters = new AtomicInteger();
    private volatile Duration timeout = Duration.ofMinutes(10);
    private ConverterRegistry converters;
    private LinkAndMappingManager bridges;

    private interface Behavior {
        String apply(String input) throws InvalidDataException, IOException;
    }

    @BeforeEach
    void open(@TempDir Path directory) {
        converters = new ConverterRegistry(directory, settings -> settings, () -> timeout);
        var replicator =
                new QueueReplicator(
                        directory.resolve("_replicas"),
                        mapping -> "shop",
                        NO_FORMATS,
                        Duration.ofSeconds(5),
                        diskLoop);
        var context =
                new BridgeContext(
                        realm,
                        realm,
                        () -> true,
                        NO_FORMATS,
                        directory,
                        () -> "own",
                        Map.of(),
                        new ShardAssignment(),
                        replicator,
                        new MappingData(
                                directory, directory.resolve("_catalog"), realm, replicator),
                        converters);
        bridges =
                new LinkAndMappingManager(
                        context, settings -> settings, () -> Duration.ofMinutes(10));
        bridges.addConnector("test", (name, settings) -> new TestConnection(), Map.of());
    }

    @AfterEach
    void close() {
        endOfTest.complete(null);
        bridges.close();
        diskLoop.stopAndAwait();
        await().until(() -> openConverters.get() == 0);
    }

    private final class TestConnection implements BrokerConnection, Source {
        @Override
        public Sink sink(String mapping, ConfigReader options) {
            return record -> {
                sent.add(
                        new String(record.key(), UTF_8)
                                + "="
                                + new String(record.payload(), UTF_8));
                return CompletableFuture.completedStage(SendResult.ACCEPTED);
            };
        }

        @Override
        public Source source(
                String mapping, int shard, ConfigReader options, RecordHandler target) {
            handler.complete(target);
            return this;
        }

        @Override
        public Optional<String> currentError() {
            return Optional.empty();
        }

        @Override
        public void pause() {}

        @Override
        public void resume() {}

        @Override
        public void close() {}
    }

    private ConverterFactory install(Behavior behavior) {
        var factory =
                new ConverterFactory() {
                    @Override
                    public Converter create(ConfigReader settings, Usage usage) {
                        settings.getString("pin");
                        openConverters.incrementAndGet();
                        return new TestConverter(usage.isKey() ? input -> "k" + input : behavior);
                    }

                    @Override
                    public Set<String> secretSettings() {
                        return Set.of("pin");
                    }
                };
        converters.add(factory, Map.of(ConverterFactory.NAME, "acme"));
        bridges.mappings().forEach(RunningMapping::onConverterAdded);
        return factory;
    }

    private final class TestConverter implements Converter {
        private final Behavior behavior;

        TestConverter(Behavior behavior) {
            this.behavior = behavior;
        }

        @Override
        public String contentType() {
            return "text/plain";
        }

        @Override
        public byte[] encode(String topic, Object value) throws InvalidDataException, IOException {
            return behavior.apply(value.toString()).getBytes(UTF_8);
        }

        @Override
        public Object decode(String topic, byte[] data, DecodeBudget budget)
                throws InvalidDataException, IOException {
            return behavior.apply(new String(data, UTF_8));
        }

        @Override
        public void close() {
            openConverters.decrementAndGet();
        }
    }

    private RunningMapping start(boolean isOutbound) {
        var encodings = Map.of("encoding", ACME, "key_encoding", ACME);
        var json = new HashMap<String, Object>(Map.of("name", "m", "link", "test"));
        json.put("retry", Map.of("min", "1ms", "max", "20ms", "timeout", "0"));
        if (isOutbound) {
            json.put("match", Map.of("realm", FakeRealm.NAME, "topic", "t"));
            json.put(
                    "action",
                    Map.of("key", "", "value", "{{event.args |> head}}", "options", encodings));
        } else {
            json.put("from", encodings);
            json.put(
                    "action",
                    Map.of(
                            "realm",
                            FakeRealm.NAME,
                            "args",
                            List.of("{{record.key}}={{record.value}}")));
        }
        bridges.apply(
                List.of(new LinkSpec("test", "test", Map.of(), UnknownKeyPolicy.REJECT)),
                List.of(MappingSpec.read(json)));
        return bridges.mapping("m").orElseThrow();
    }

    private void submit(boolean isOutbound, int number) throws Exception {
        if (isOutbound) {
            realm.publish("t", number).join();
        } else {
            byte[] payload = Integer.toString(number).getBytes(UTF_8);
            var record =
                    new BridgeRecord(
                            "" + number, "t", new byte[0], List.of(), payload, null, 0, Dict.EMPTY);
            handler.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS).accept(record);
        }
    }

    private Object next(boolean isOutbound) throws InterruptedException {
        if (isOutbound) {
            return sent.poll(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
        FakeRealm.Publication publication =
                realm.publications.poll(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        publication.result().complete(1L);
        return publication.payload().args().getFirst();
    }

    private static void awaitError(RunningMapping mapping, String text) {
        await().untilAsserted(() -> assertThat(mapping.currentOrRecentError()).contains(text));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitsForMissingConverterAndSwitchesToItsReplacement(boolean isOutbound) throws Exception {
        RunningMapping mapping = start(isOutbound);
        awaitError(mapping, "converter acme is not installed");
        ConverterFactory first = install(input -> "a" + input);
        submit(isOutbound, 1);
        assertThat(next(isOutbound)).isEqualTo("k=a1");

        converters.remove(first);
        assertThat(openConverters).hasValue(0);
        awaitError(mapping, "converter acme is not installed");
        submit(isOutbound, 2);
        submit(isOutbound, 3);
        install(input -> "b" + input);

        assertThat(List.of(next(isOutbound), next(isOutbound))).containsExactly("k=b2", "k=b3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void retriesEnvironmentFailuresAndDeadLettersOnlyBadData(boolean isOutbound) throws Exception {
        var attempts = new AtomicInteger();
        install(
                input ->
                        switch (input + "/" + attempts.incrementAndGet()) {
                            case "1/1", "1/2" -> throw new IOException("login with hunter2 failed");
                            case "1/3" -> throw new NoClassDefFoundError();
                            case "2/5" -> throw new InvalidDataException("hunter2 is wrong");
                            case "3/6" -> throw new StackOverflowError();
                            case "4/7" -> throw new IndexOutOfBoundsException();
                            default -> input;
                        });
        RunningMapping mapping = start(isOutbound);
        for (int i = 1; i <= 5; i++) {
            submit(isOutbound, i);
        }

        assertThat(List.of(next(isOutbound), next(isOutbound))).containsExactly("k=1", "k=5");
        await().until(() -> mapping.deadLetters.list(-1, 10).size() == 3);
        assertThat(mapping.deadLetters.list(-1, 1).getFirst().cause())
                .isEqualTo("encoding acme: *** is wrong");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recoversWhenConverterThatHangsIsReplaced(boolean isOutbound) throws Exception {
        timeout = Duration.ofMillis(500);
        ConverterFactory hanging = install(input -> String.valueOf(endOfTest.join()));
        RunningMapping mapping = start(isOutbound);
        submit(isOutbound, 1);
        awaitError(mapping, "has not returned from");

        timeout = Duration.ofMinutes(10);
        converters.remove(hanging);
        install(input -> input);

        assertThat(next(isOutbound)).isEqualTo("k=1");
    }
}
