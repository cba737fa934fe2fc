package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.brokers.KafkaBroker;
import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Publishes consecutive numbers to {@code com.example.orders}, each keyed by its value modulo
 * {@link KafkaBroker#KEYS}, and records which were acknowledged.
 */
final class NumberPublisher implements AutoCloseable {
    private static final int BATCHES_PER_SECOND = 50;

    private final List<String> acknowledged = Collections.synchronizedList(new ArrayList<>());
    private final Client client;

    NumberPublisher(RouterProcess router) throws IOException {
        client = Client.overRawSocket(router.port("rawsocket-default"), Format.MSGPACK);
    }

    void publish(int from, int count) throws IOException {
        for (int number = from; number < from + count; number++) {
            send(number);
            client.expect(Wamp.PUBLISHED);
            acknowledged.add(Integer.toString(number));
        }
    }

    private void send(int number) throws IOException {
        client.request(
                Wamp.PUBLISH,
                Map.of("acknowledge", true),
                "com.example.orders",
                List.of((long) number, (long) number % KafkaBroker.KEYS));
    }

    /**
     * Starts a thread that publishes {@code rate} events per second in batches, until {@code count}
     * are acknowledged or the connection closes.
     */
    Thread publishAtRate(int rate, int from, int count) {
        return Thread.ofPlatform()
                .start(
                        () -> {
                            try {
                                pace(rate, from, from + count);
                            } catch (IOException e) {
                                // The router is down; unacknowledged events may be lost.
                            }
                        });
    }

    private void pace(int rate, int from, int to) throws IOException {
        int batchSize = Math.max(1, rate / BATCHES_PER_SECOND);
        long due = System.nanoTime();
        for (int number = from; number < to; number += batchSize) {
            LockSupport.parkNanos(due - System.nanoTime());
            due += 1_000_000_000L * batchSize / rate;
            for (int n = number; n < number + batchSize; n++) {
                send(n);
            }
            for (int n = number; n < number + batchSize; n++) {
                List<Object> response = client.receive();
                if (response == null || !response.getFirst().equals(Wamp.PUBLISHED)) {
                    return;
                }
                acknowledged.add(Integer.toString(n));
            }
        }
    }

    /** Starts a thread that publishes sequentially until the flag is set. */
    Thread publishUntil(AtomicBoolean stopped) {
        return Background.start(
                () -> {
                    try {
                        for (int n = 0; !stopped.get(); n += 10) {
                            publish(n, 10);
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    List<String> acknowledged() {
        return acknowledged;
    }

    /** Asserts that numbers with the same key are in ascending order, ignoring duplicates. */
    static void assertInOrder(List<String> numbers) {
        var last = new HashMap<Integer, Integer>();
        for (String text : new LinkedHashSet<>(numbers)) {
            int number = Integer.parseInt(text);
            assertThat(number).isGreaterThan(last.getOrDefault(number % KafkaBroker.KEYS, -1));
            last.put(number % KafkaBroker.KEYS, number);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
