package io.patchbay.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Identity;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;

/**
 * Measures event history queries. Run it with {@code -Dscale.events=1000000} for a larger history.
 */
class HistoryScaleTest {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryScaleTest.class);
    private static final int EVENTS = Integer.getInteger("scale.events", 20_000);
    private static final int TOPICS = 1000;
    private static final int LIMIT = 100;
    private static final int ROUNDS = 20;
    private static final Identity READER = new Identity("alice", "staff", "", "", Dict.EMPTY);

    private static final HistoryLog HISTORY =
            new HistoryLog(
                    new HistoryRule(
                            MatchPolicy.PREFIX,
                            Uri.of("com."),
                            EVENTS,
                            Integer.MAX_VALUE,
                            Duration.ZERO,
                            false),
                    new NodeMemory(1L << 40).realm(Uri.of("realm1")).openStorage("test"));

    @BeforeAll
    static void publish() {
        var staff = SubscriberFilter.of(Dict.of("eligible_authrole", List.of("staff")));
        var others = SubscriberFilter.of(Dict.of("exclude_authrole", List.of("staff")));
        for (int i = 1; i <= EVENTS; i++) {
            HISTORY.add(
                    new HistoryEvent(
                            new EventPosition(i, i),
                            Uri.of("com.example." + i % 10 + ".sensor" + i % TOPICS),
                            Dict.EMPTY,
                            Payload.EMPTY,
                            i % 10 == 0 ? staff : others,
                            256));
        }
    }

    private static HistoryQuery query(
            MatchPolicy match, String pattern, long from, boolean reverse) {
        return new HistoryQuery(
                match,
                Uri.of(pattern),
                null,
                READER,
                new EventPosition(from, 0),
                EventPosition.LAST,
                reverse,
                LIMIT);
    }

    private static void measure(String scenario, HistoryQuery query, int expected) {
        long best = Long.MAX_VALUE;
        long longestStep = 0;
        for (int i = 0; i < ROUNDS; i++) {
            var search = new HistorySearch(new HistoryLog[] {HISTORY}, query);
            long start = System.nanoTime();
            long stepStart = start;
            longestStep = 0;
            while (search.step()) {
                longestStep = Math.max(longestStep, System.nanoTime() - stepStart);
                stepStart = System.nanoTime();
            }
            best = Math.min(best, System.nanoTime() - start);
            assertThat(search.results()).hasSize(expected);
        }
        LOG.info(
                "Found {} of {} events ({}) in {} us; longest step {} us",
                expected,
                EVENTS,
                scenario,
                best / 1000,
                longestStep / 1000);
    }

    @Test
    void findsEventsWithEachFilterType() {
        long middle = EVENTS / 2;
        int expectedForTopic = Math.min(LIMIT, EVENTS / TOPICS / 2);

        measure(
                "exact topic",
                query(MatchPolicy.EXACT, "com.example.0.sensor10", middle, false),
                expectedForTopic);
        measure("by prefix", query(MatchPolicy.PREFIX, "com.example.0.", middle, false), LIMIT);
        measure("newest first", query(MatchPolicy.PREFIX, "com.", 0, true), LIMIT);
        measure(
                "by wildcard",
                query(MatchPolicy.WILDCARD, "com..0.sensor10", 0, false),
                Math.min(LIMIT, EVENTS / TOPICS));
        measure("no matches", query(MatchPolicy.PREFIX, "com.example.x", 0, false), 0);
    }
}
