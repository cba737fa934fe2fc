package io.patchbay.core.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.Fingerprint;
import io.patchbay.wamp.Uri;

import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

class FingerprintTableTest {
    private final FingerprintTable<Integer> table = new FingerprintTable<>();

    @Property
    void behavesLikeHashMapWithPartialKeyCollisions(
            @ForAll @Size(max = 300) List<@IntRange(max = 60) Integer> toggled,
            @ForAll @IntRange(min = 1, max = 20) int halves) {
        var table = new FingerprintTable<Integer>();
        Map<Fingerprint, Integer> model = new HashMap<>();
        for (int number : toggled) {
            var key = new Fingerprint(number % halves, number / halves);
            table.compute(key, entry -> entry == null ? number : null);
            if (model.remove(key) == null) {
                model.put(key, number);
            }
        }

        assertThat(table.size()).isEqualTo(model.size());
        for (int number = 0; number <= 60; number++) {
            var key = new Fingerprint(number % halves, number / halves);
            assertThat(table.get(key)).isEqualTo(model.get(key));
        }
    }

    @Example
    void isEmptyAfterBulkInsertAndRemove() {
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 20_000; i++) {
                put("text" + round + "." + i, i);
            }
            assertThat(table.size()).isEqualTo(20_000);
            for (int i = 0; i < 20_000; i++) {
                table.compute(fingerprint("text" + round + "." + i), entry -> null);
            }
            assertThat(table.size()).isZero();
            assertThat(table.get(fingerprint("text" + round + ".7"))).isNull();
        }
    }

    @Example
    void replacesExistingEntry() {
        put("text", 1);
        put("text", 2);

        assertThat(table.get(fingerprint("text"))).isEqualTo(2);
        assertThat(table.size()).isEqualTo(1);
    }

    @Example
    void findsStableEntriesDuringConcurrentWrites() throws Exception {
        for (int i = 0; i < 100; i++) {
            put("stays" + i, i);
        }
        var done = new AtomicBoolean();
        try (var threads = Executors.newFixedThreadPool(3)) {
            Future<?> reader = threads.submit(() -> read(done));
            List<Future<?>> writers =
                    List.of(threads.submit(() -> churn("a")), threads.submit(() -> churn("b")));
            for (Future<?> writer : writers) {
                writer.get();
            }
            done.set(true);
            reader.get();
        }
        assertThat(table.size()).isEqualTo(100);
    }

    @Example
    void neverFindsAbsentKeysDuringConcurrentWrites() throws Exception {
        List<Fingerprint> absent =
                IntStream.range(0, 1_000).mapToObj(i -> fingerprint("absent" + i)).toList();
        try (var threads = Executors.newSingleThreadExecutor()) {
            Future<?> writer =
                    threads.submit(
                            () -> IntStream.range(0, 30).forEach(round -> churn("others" + round)));
            while (!writer.isDone()) {
                absent.forEach(key -> assertThat(table.get(key)).isNull());
            }
            writer.get();
        }
    }

    private void read(AtomicBoolean done) {
        do {
            for (int i = 0; i < 100; i++) {
                assertThat(table.get(fingerprint("stays" + i))).isEqualTo(i);
            }
        } while (!done.get());
    }

    private void churn(String name) {
        for (int i = 0; i < 50_000; i++) {
            put(name + i % 700, i);
            table.compute(fingerprint(name + (i + 350) % 700), entry -> null);
        }
        for (int i = 0; i < 700; i++) {
            table.compute(fingerprint(name + i), entry -> null);
        }
    }

    private static Fingerprint fingerprint(String text) {
        return Uri.of(text).fingerprint();
    }

    private void put(String text, int value) {
        table.compute(fingerprint(text), entry -> value);
    }
}
