package io.patchbay.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.US_ASCII;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.patchbay.api.cluster.ClusterIdentity.Claim;
import io.patchbay.api.cluster.Node;
import io.patchbay.cluster.Refused.Reason;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Whoever is no node of the cluster gets nowhere, and disturbs nobody. */
@Timeout(300)
class StrangersTest {
    @TempDir Path folder;
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private StartedNode a;
    private StartedNode b;
    private Node linked;

    @BeforeEach
    void start() {
        logged.start();
        ((Logger) LoggerFactory.getLogger(Refusals.class)).addAppender(logged);
        a = new StartedNode(folder, "a");
        b = new StartedNode(folder, "b", "seeds", a.address());
        a.awaitPresent(b);
        linked = b.self();
    }

    @AfterEach
    void close() {
        assertThat(a.cluster().present()).contains(linked);
        b.close();
        a.close();
        ((Logger) LoggerFactory.getLogger(Refusals.class)).detachAppender(logged);
    }

    private void awaitRefused(Reason reason, int count) {
        await().atMost(StartedNode.PATIENCE)
                .untilAsserted(() -> assertThat(a.refused(reason)).isEqualTo(count));
    }

    private Hello hello(String cluster, Node node) {
        return new Hello(cluster, node, "127.0.0.1:1", Hello.CONTROL, 0, Claim.EMPTY);
    }

    /** Greets properly, but for what the test changes. */
    private Words greet(Stranger stranger, Hello hello) throws IOException {
        return stranger.say(hello.words(stranger.hear().get("nonce"))).hear();
    }

    @Test
    void whatIsNoGreetingIsRefusedAndToldOnceForEachAddress() throws IOException {
        for (int i = 0; i < 5; i++) {
            try (Stranger http = Stranger.at(a.address())) {
                http.say("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII)).awaitClosed();
            }
        }

        awaitRefused(Reason.MALFORMED, 5);
        assertThat(logged.list).hasSize(1);
    }

    @Test
    void aFrameThatClaimsToBeLongIsRefusedAtItsHeader() throws IOException {
        try (Stranger stranger = Stranger.at(a.address())) {
            stranger.say(ByteBuffer.allocate(4).putInt(1_000_000_000).array()).awaitClosed();
        }

        awaitRefused(Reason.MALFORMED, 1);
    }

    @Test
    void aNodeOfAnotherClusterIsRefused() throws IOException {
        try (Stranger stranger = Stranger.at(a.address())) {
            Words answer = greet(stranger, hello("another", new Node("c", 1)));

            assertThat(answer.get("refused")).isEqualTo("cluster");
            assertThat(answer.get("because")).contains("'another'", "'patchbay'");
            stranger.awaitClosed();
        }
        awaitRefused(Reason.CLUSTER, 1);
    }

    @Test
    void aGreetingThatWasHeardBeforeIsRefused() throws IOException {
        Words heard;
        try (Stranger first = Stranger.at(a.address())) {
            heard = hello("patchbay", new Node("Z", 1)).words(first.hear().get("nonce"));
            assertThat(first.say(heard).hear().has("refused")).isFalse();
        }
        try (Stranger second = Stranger.at(a.address())) {
            second.hear();

            assertThat(second.say(heard).hear().get("refused")).isEqualTo("replayed");
        }
        awaitRefused(Reason.REPLAYED, 1);
    }

    @Test
    void aNodeThatSpeaksNoCommonVersionIsRefused() throws IOException {
        try (Stranger stranger = Stranger.at(a.address())) {
            var words =
                    new java.util.TreeMap<>(
                            hello("patchbay", new Node("c", 1))
                                    .words(stranger.hear().get("nonce"))
                                    .all());
            words.put("oldest", "7");
            words.put("newest", "9");

            assertThat(stranger.say(new Words(words)).hear().get("refused")).isEqualTo("version");
        }
        awaitRefused(Reason.VERSION, 1);
    }

    @Test
    void whoGreetsUnderTheNameOfAPresentNodeDoesNotTakeItsPlace() throws IOException {
        try (Stranger stranger = Stranger.at(a.address())) {
            Words answer = greet(stranger, hello("patchbay", new Node("b", 666)));

            assertThat(answer.get("refused")).isEqualTo("name_taken");
            assertThat(answer.get("because")).contains(b.address());
        }
        try (Stranger stranger = Stranger.at(a.address())) {
            assertThat(greet(stranger, hello("patchbay", linked)).get("refused"))
                    .isEqualTo("not_now");
        }
        awaitRefused(Reason.NAME_TAKEN, 1);
        assertThat(a.cluster().present()).contains(linked);
    }

    @Test
    void aClockThatIsAheadIsTold() throws IOException {
        try (Stranger ahead = Stranger.at(a.address())) {
            greet(ahead, hello("patchbay", new Node("Ahead", 1)));
            long time = System.currentTimeMillis() + 600_000;
            ahead.say(Words.of("time", Long.toString(time)));

            await().atMost(StartedNode.PATIENCE)
                    .until(
                            () ->
                                    a.cluster().links().stream()
                                            .anyMatch(link -> link.skewMillis() > 500_000));
        }
    }

    @Test
    void aNodeOfTheNextVersionSpeaksThisOne() throws IOException {
        try (Stranger newer = Stranger.at(a.address())) {
            var words =
                    new java.util.TreeMap<>(
                            hello("patchbay", new Node("Newer", 1))
                                    .words(newer.hear().get("nonce"))
                                    .all());
            words.put("newest", Integer.toString(Hello.NEWEST + 1));
            words.put("unheard-of", "x");

            assertThat(newer.say(new Words(words)).hear().number("version"))
                    .isEqualTo(Hello.NEWEST);
            newer.say(Words.of("unheard-of", "x", "users", ""));
            await().atMost(StartedNode.PATIENCE).until(() -> a.present().contains("Newer"));
        }
    }

    @Test
    void aNodeThatHangsIsGivenUp() throws IOException {
        try (Stranger frozen = Stranger.at(a.address())) {
            assertThat(greet(frozen, hello("patchbay", new Node("Frozen", 1))).has("refused"))
                    .isFalse();
            await().atMost(StartedNode.PATIENCE).until(() -> a.present().contains("Frozen"));

            frozen.awaitClosed();

            await().atMost(StartedNode.PATIENCE).until(() -> !a.present().contains("Frozen"));
        }
    }
}
