package io.patchbay.presence;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.ManualLoop;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The core's {@code PresenceTest} covers the procedures and the cluster. */
class ChangeLogTest {
    private final ManualLoop loop = ManualLoop.group(1).getFirst();
    private final List<ChangeLog> unused = new ArrayList<>();
    private final ChangeLog log = new ChangeLog(new SingleNode(loop), unused::add);
    private final Map<Object, Object> expected = new HashMap<>();

    private final class Reader {
        final Map<Object, Object> members = new HashMap<>();
        CompletableFuture<Dict> next = read(null);
        int pages;
        int resets;

        /** Applies one page, if it has arrived. */
        boolean step() {
            if (!next.isDone()) {
                return false;
            }
            Dict page = next.join();
            pages++;
            if (page.bool("reset", false)) {
                resets++;
                members.clear();
            }
            page.strings("left").forEach(members::remove);
            for (Object member : (List<?>) page.get("members")) {
                members.put(((Map<?, ?>) member).get("key"), member);
            }
            next = read(page.string("position"));
            return true;
        }

        void catchUp() {
            do {
                loop.advance(Duration.ofMillis(300));
            } while (step());
        }
    }

    @BeforeEach
    void start() {
        log.start();
    }

    private CompletableFuture<Dict> read(@Nullable String after) {
        var page = new CompletableFuture<Dict>();
        log.read(after, page);
        return page;
    }

    private void put(int key, Object value) {
        Map<String, Object> member = Map.of("key", "k" + key, "value", value);
        expected.put("k" + key, member);
        log.put("k" + key, member);
    }

    private void remove(int key) {
        expected.remove("k" + key);
        log.remove("k" + key);
    }

    @Test
    void losesNoChangeBetweenPages() {
        var random = new Random(65);
        String padding = "x".repeat(20_000);
        for (int round = 0; round < 50; round++) {
            var reader = new Reader();
            for (int step = 0; step < 300; step++) {
                switch (random.nextInt(round % 2 == 0 ? 8 : 40)) {
                    case 0 -> reader.step();
                    case 1 -> loop.advance(Duration.ofMillis(50));
                    default -> {
                        if (random.nextInt(10) < round % 10) {
                            remove(random.nextInt(100));
                        } else {
                            put(random.nextInt(100), List.of(padding, (long) step));
                        }
                    }
                }
            }
            reader.catchUp();
            assertThat(reader.members.equals(expected)).as("round %d", round).isTrue();
        }
    }

    @Test
    void pagesThroughMembersThatAreOlderThanThePurgedTombstones() {
        for (int i = 0; i < 50; i++) {
            put(i, "x".repeat(20_000));
        }
        var behind = new Reader();
        behind.catchUp();
        behind.next.cancel(false);
        Dict first = read(null).join();
        for (int i = 50; i < 1000; i++) {
            put(i, "brief");
            remove(i);
        }

        assertThat(first.bool("more", false)).isTrue();
        assertThat(read(first.string("position")).join().bool("reset", false)).isTrue();
        var reader = new Reader();
        for (int i = 0; i < 20; i++) {
            reader.step();
        }
        assertThat(reader.members).hasSize(50);
        assertThat(reader.resets).isOne();
    }

    @Test
    void wakesAThousandReadersOncePerSecond() {
        List<Reader> readers = Stream.generate(Reader::new).limit(1000).toList();
        for (int i = 0; i < 1000; i++) {
            readers.forEach(Reader::step);
            put(i, "name");
            loop.advance(Duration.ofMillis(5));
        }

        assertThat(readers).allSatisfy(reader -> assertThat(reader.pages).isBetween(5, 8));
    }

    @Test
    void ignoresAChangeToTheSameValue() {
        put(1, "name");
        var reader = new Reader();
        reader.catchUp();

        put(1, "name");
        reader.catchUp();

        assertThat(reader.pages).isOne();
    }

    @Test
    void startsAgainAtAForeignOrMalformedPosition() {
        put(1, "name");
        String id = read(null).join().string("position", "").split(":")[0];

        assertThat(List.of("", "other:1:1", id + ":x:1", id + ":2:1", id + ":1"))
                .allMatch(position -> read(position).join().bool("reset", false));
    }

    @Test
    void isUnusedOnceTheLastMemberAndReaderHaveGone() {
        put(1, "name");
        CompletableFuture<Dict> waiting = read(read(null).join().string("position"));
        remove(1);
        assertThat(unused).isEmpty();

        waiting.cancel(false);
        loop.advance(Duration.ZERO);

        assertThat(unused).containsExactly(log);
    }
}
