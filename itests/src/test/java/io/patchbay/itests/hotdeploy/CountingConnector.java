package io.patchbay.itests.hotdeploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Dict;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A broker with an endless topic of the records {@code in0}, {@code in1} and so on. Like a real
 * broker, it delivers a record again until it has been acknowledged.
 */
final class CountingConnector implements BridgeConnector, BrokerConnection {
    static final String PREFIX = "in";

    private static final long INTERVAL_NANOS = 10_000_000;

    private final AtomicLong acknowledged = new AtomicLong();

    long acknowledged() {
        return acknowledged.get();
    }

    @Override
    public BrokerConnection open(String name, ConfigReader settings) {
        return this;
    }

    @Override
    public Source source(String mapping, int shard, ConfigReader options, RecordHandler handler) {
        var source = new Consumer(handler);
        Thread.ofPlatform().daemon().start(source);
        return source;
    }

    @Override
    public void close() {}

    private final class Consumer implements Source, Runnable {
        private final RecordHandler handler;
        private volatile boolean isClosed;

        Consumer(RecordHandler handler) {
            this.handler = handler;
        }

        @Override
        public void run() {
            while (!isClosed) {
                long offset = acknowledged.get();
                String value = PREFIX + offset;
                handler.accept(
                                new BridgeRecord(
                                        value,
                                        "counter",
                                        null,
                                        List.of(),
                                        value.getBytes(UTF_8),
                                        null,
                                        0,
                                        Dict.EMPTY))
                        .handle(
                                (done, failure) ->
                                        failure == null
                                                && acknowledged.compareAndSet(offset, offset + 1))
                        .toCompletableFuture()
                        .join();
                LockSupport.parkNanos(INTERVAL_NANOS);
            }
        }

        /** Does nothing, because only one record is in flight. */
        @Override
        public void pause() {}

        @Override
        public void resume() {}

        @Override
        public void close() {
            isClosed = true;
        }
    }
}
