package io.patchbay.core.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSessions;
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

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

class EventTapBinderTest {
    private static final String TOPIC = "com.example.topic";
    private static final Dict ACKNOWLEDGE = Dict.of("acknowledge", true);
    private static final Identity OWNER =
            new Identity("sink", Identity.TRUSTED, "local", "patchbay", Dict.EMPTY);

    private final RouterKit kit = new RouterKit();
    private final EventTapBinder taps = kit.realms().taps();
    private final List<Payload> received = new ArrayList<>();

    @AfterEach
    void close() {
        kit.close();
    }

    private EventTaps.Tap open(String realm, String topic) {
        return taps.openTap(
                OWNER,
                Uri.of(realm),
                MatchPolicy.EXACT,
                Uri.of(topic),
                (publication, details, payload) -> {
                    received.add(payload);
                    return CompletableFuture.completedFuture(null);
                });
    }

    private TestClient publish(Dict options, String text) {
        TestClient publisher = kit.join();
        publisher.publish(TOPIC, options, Payload.of(text));
        kit.settle();
        return publisher;
    }

    @Test
    void receivesTheFirstEventOfARealmCreatedLater() {
        Uri late = Uri.of("late");
        kit.realms()
                .watch(
                        new LocalSessions.RealmListener() {
                            @Override
                            public void opened(Uri realm) {
                                if (realm.equals(late)) {
                                    try (var session =
                                            kit.localSessions().open(late, OWNER).orElseThrow()) {
                                        session.publish(
                                                Uri.of(TOPIC), Dict.EMPTY, Payload.of("first"));
                                    }
                                    kit.settle();
                                }
                            }

                            @Override
                            public void closed(Uri realm) {}
                        });
        EventTaps.Tap tap = open("late", TOPIC);
        assertThat(tap.error()).contains("realm late does not exist");

        kit.realms(RouterKit.OPEN_REALM.replace(RouterKit.REALM, "late"));

        assertThat(received).containsExactly(Payload.of("first"));
        assertThat(tap.error()).isEmpty();
    }

    @Test
    void suspendedTapRejectsEventsUntilReplaced() {
        EventTaps.Tap old = open(RouterKit.REALM, TOPIC);
        old.suspend();
        old.close();
        assertThat(publish(ACKNOWLEDGE, "rejected").next(Message.Error.class).error())
                .isEqualTo(WampError.UNAVAILABLE);

        open(RouterKit.REALM, TOPIC);
        taps.markAttached(OWNER);

        publish(ACKNOWLEDGE, "accepted").next(Message.Published.class);
        assertThat(received).containsExactly(Payload.of("accepted"));
        assertThat(taps.rejectedEvents()).isEqualTo(1);
    }

    @Test
    void receivesNothingWhenIneligibleOrClosed() {
        EventTaps.Tap tap = open(RouterKit.REALM, TOPIC);
        publish(Dict.of("eligible", List.of(42L)), "private");
        publish(Dict.of("exclude_authid", List.of("sink")), "excluded");
        publish(Dict.EMPTY, "public");
        tap.close();
        publish(Dict.EMPTY, "closed");

        assertThat(received).containsExactly(Payload.of("public"));
    }

    @Test
    void acknowledgesInTheOrderOfStorage() {
        var first = new CompletableFuture<Void>();
        taps.openTap(
                OWNER,
                Uri.of(RouterKit.REALM),
                MatchPolicy.EXACT,
                Uri.of(TOPIC),
                (publication, details, payload) -> {
                    if (payload.args().contains("second")) {
                        first.complete(null); // both are stored before the broker looks
                    }
                    return first;
                });
        TestClient publisher = publish(ACKNOWLEDGE, "first");

        publisher.publish(TOPIC, ACKNOWLEDGE, Payload.of("second"));

        assertThat(publisher.received(Message.Published.class))
                .map(Message.Published::request)
                .containsExactly(1L, 2L);
    }

    @Test
    void reportsAnInvalidTopic() {
        assertThat(open(RouterKit.REALM, "a..b").error().orElseThrow()).contains("invalid URI");
    }
}
