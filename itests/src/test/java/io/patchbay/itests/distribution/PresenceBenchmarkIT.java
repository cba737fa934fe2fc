package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures the cost of a change in a room whose members all follow its list. Not part of the build;
 * see {@code bench/README.md}.
 */
@Tag("extended")
@Tag("benchmark")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class PresenceBenchmarkIT {
    @Test
    void measuresChanges() throws Exception {
        try (var router = new RouterProcess("-Xmx256m", "-XX:TieredStopAtLevel=4")) {
            router.start();
            try (var room = new Room(router, 1000)) {
                room.measure(1000, 2); // warms up
                room.measure(1, 10);
                System.out.println(room.measure(1, 10));
                System.out.println(room.measure(1000, 3));
            }
            try (var room = new Room(router, 10)) {
                room.measure(1, 20);
                System.out.println(room.measure(1, 50));
                System.out.println(room.measure(10, 30));
            }
        }
    }

    /**
     * Simultaneous changes, whose data is the number.
     *
     * @param unaware counts the members that have not yet seen all of them
     */
    private record Round(long number, int changes, CountDownLatch unaware) {}

    private static final class Room implements AutoCloseable {
        private final RouterProcess router;
        private final String topic;
        private final List<Client> members = new ArrayList<>();
        private final AtomicLong pages = new AtomicLong();
        private final Set<String> failures = ConcurrentHashMap.newKeySet();
        private volatile Round round = new Round(0, 0, new CountDownLatch(0));

        Room(RouterProcess router, int size) throws Exception {
            this.router = router;
            this.topic = "com.example.room" + size;
            for (int i = 0; i < size; i++) {
                var connection =
                        RawSocketClientConnection.connect(
                                router.port("rawsocket-default"), Format.MSGPACK);
                Client member = Client.join((port, format) -> connection, 0, Format.MSGPACK);
                connection.socket().setSoTimeout(0);
                members.add(member);
                Thread.startVirtualThread(() -> follow(member));
            }
            change(size);
        }

        String measure(int changes, int rounds) throws Exception {
            var nanos = new long[rounds];
            pages.set(0);
            Duration before = cpuTime();
            for (int i = 0; i < rounds; i++) {
                nanos[i] = change(changes);
            }
            Arrays.sort(nanos);
            return "%d of %d members change: %.1f ms of CPU, %d pages, median %.1f ms until all know"
                    .formatted(
                            changes,
                            members.size(),
                            cpuTime().minus(before).toNanos() / 1e6 / rounds,
                            pages.get() / rounds,
                            nanos[rounds / 2] / 1e6);
        }

        private Duration cpuTime() {
            return router.handle().info().totalCpuDuration().orElseThrow();
        }

        /** Returns the nanoseconds until every member has seen the changes. */
        private long change(int count) throws Exception {
            round = new Round(round.number + 1, count, new CountDownLatch(members.size()));
            List<?> arguments = List.of(topic, Map.of("round", round.number));
            long start = System.nanoTime();
            for (Client member : members.subList(0, count)) {
                member.request(Wamp.CALL, Map.of(), "wamp.presence.enter", arguments);
            }
            boolean isKnown = round.unaware.await(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            long nanos = System.nanoTime() - start;
            assertThat(failures).isEmpty();
            assertThat(isKnown).isTrue();
            // Outlasts the pause in which the router would coalesce the next round with this one.
            Thread.sleep(Math.max(100, members.size()) + 50);
            return nanos;
        }

        private void follow(Client member) {
            var changed = new HashSet<Object>();
            Round seen = round;
            Map<String, Object> keywords = Map.of();
            try {
                while (true) {
                    Map<String, Object> page = read(member, keywords);
                    pages.incrementAndGet();
                    keywords = Map.of("after", page.get("position"));
                    if (seen.number != round.number) {
                        seen = round;
                        changed.clear();
                    }
                    for (Object entry : Caller.list(page.get("members"))) {
                        Map<String, Object> fields = Caller.dict(entry);
                        if (Caller.dict(fields.get("data")).get("round").equals(seen.number)
                                && changed.add(fields.get("authid"))
                                && changed.size() == seen.changes) {
                            seen.unaware.countDown();
                        }
                    }
                }
            } catch (IOException | AssertionError e) {
                failures.add(e.toString()); // also when the room closes
            }
        }

        /** Skips the results of {@code enter}. */
        private Map<String, Object> read(Client member, Map<String, Object> keywords)
                throws IOException {
            long request =
                    member.request(
                            Wamp.CALL, Map.of(), "wamp.presence.read", List.of(topic), keywords);
            List<Object> result;
            do {
                result = member.expect(Wamp.RESULT);
            } while (!result.get(1).equals(request));
            return Caller.dict(Caller.list(result.get(3)).getFirst());
        }

        @Override
        public void close() {
            members.forEach(Client::close);
        }
    }
}
