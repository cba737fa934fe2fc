package io.patchbay.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.core.RouterKit;
import io.patchbay.spi.session.EventTaps;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

class PublishTapTest {
    private static final String TOPIC = "com.example.topic";
    private static final Dict ACKNOWLEDGE = Dict.of("acknowledge", true);

    private final RouterKit kit = new RouterKit(2);
    private final List<Payload> tapped = new ArrayList<>();
    private final List<CompletableFuture<Void>> promises = new ArrayList<>();

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private void tap(String topic) {
        tap(
                MatchPolicy.EXACT,
                topic,
                (publication, details, payload) -> {
                    tapped.add(payload);
                    promises.add(new CompletableFuture<>());
                    return promises.getLast();
                });
    }

    private void tap(MatchPolicy match, String topic, EventTaps.TapHandler handler) {
        var owner = new Identity("joe", "joe", "local", "test", Dict.EMPTY);
        kit.realms().taps().openTap(owner, Uri.of(RouterKit.REALM), match, Uri.of(topic), handler);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void acknowledgesAfterTapCompletes(int loop) {
        tap(TOPIC);
        TestClient publisher = kit.join(loop);

        publisher.publish(TOPIC, ACKNOWLEDGE, Payload.of("news"));
        kit.settle();

        assertThat(tapped).containsExactly(Payload.of("news"));
        assertThat(publisher.received(Message.Published.class)).isEmpty();

        promises.getFirst().complete(null);
        kit.settle();

        assertThat(publisher.next(Message.Published.class)).isNotNull();
    }

    @Test
    void sendsErrorWhenTapFails() {
        tap(TOPIC);
        TestClient publisher = kit.join(1);

        publisher.publish(TOPIC, ACKNOWLEDGE, Payload.of("news"));
        kit.settle();
        promises.getFirst().completeExceptionally(new IllegalStateException("full"));
        kit.settle();

        assertThat(publisher.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
    }

    @Test
    void includesTopicAndRetainFlagInDetails() {
        var received = new ArrayList<Dict>();
        tap(
                MatchPolicy.PREFIX,
                "com.",
                (publication, details, payload) -> {
                    received.add(details);
                    return CompletableFuture.completedStage(null);
                });
        kit.settle();

        TestClient publisher = kit.join(1);
        publisher.publish(TOPIC, "news");
        publisher.publish(TOPIC, Dict.of("retain", true), Payload.of("news"));
        kit.settle();

        assertThat(received)
                .containsExactly(
                        Dict.of("topic", TOPIC), Dict.of(Map.of("topic", TOPIC, "retain", true)));
    }

    @Test
    void pausesPublisherWhileTapFallsBehind() {
        tap(TOPIC);
        TestClient publisher = kit.join(1);
        String largePayload = "x".repeat(1 << 20);

        publisher.publish(TOPIC, largePayload);
        kit.settle();

        assertThat(publisher.connection().isReading()).isFalse();

        promises.getFirst().complete(null);
        kit.settle();

        assertThat(publisher.connection().isReading()).isTrue();
    }

    @Test
    void receivesMetaEvents() {
        tap("wamp.session.on_join");

        TestClient joining = kit.join(1);
        kit.settle();

        assertThat(tapped).hasSize(1);
        assertThat(tapped.getFirst().args().getFirst())
                .asString()
                .contains("session=" + joining.session());
    }

    @Test
    void dispatchesNothingIfTapRefusesAcknowledgedPublication() {
        tap(TOPIC);
        tap(
                MatchPolicy.EXACT,
                TOPIC,
                new EventTaps.TapHandler() {
                    @Override
                    public void admit(Dict details, Payload payload) {
                        throw new WampException(WampError.UNAVAILABLE, Payload.of("no room"));
                    }

                    @Override
                    public CompletionStage<Void> onPublish(
                            long publication, Dict details, Payload payload) {
                        return CompletableFuture.completedStage(null);
                    }
                });
        TestClient publisher = kit.join(1);
        publisher.publish(TOPIC, ACKNOWLEDGE, Payload.of("refused"));
        publisher.publish(TOPIC, "unacknowledged");
        kit.settle();

        assertThat(publisher.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        assertThat(tapped).containsExactly(Payload.of("unacknowledged"));
    }
}
