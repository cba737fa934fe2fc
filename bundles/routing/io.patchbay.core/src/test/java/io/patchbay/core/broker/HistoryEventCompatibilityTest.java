package io.patchbay.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** The event log replicates the bodies of events as they are, so other releases must read them. */
class HistoryEventCompatibilityTest {
    private static final FrozenSamples FROZEN = new FrozenSamples("history-events");

    @Test
    void encodesAndDecodesFrozenBody() throws Exception {
        var event = new HistoryEvent(Dict.of("publisher", 7L), Payload.of("order", 1L));
        SubscriberFilter audience =
                SubscriberFilter.of(Dict.of("eligible_authid", List.of("alice"))).excluding(7);
        FROZEN.assertUnchanged(Map.of("event", event.encode(audience)));

        for (Map<String, byte[]> samples : FROZEN.ofSupportedVersions()) {
            var logged = new LoggedEvent(1, 2, Uri.of("com.example.topic"), samples.get("event"));
            HistoryEvent decoded = HistoryEvent.decode(logged, format -> null, new DecodeBudget());
            assertThat(decoded.details().asMap()).isEqualTo(event.details().asMap());
            assertThat(decoded.payload().args()).containsExactly("order", 1L);
        }
    }
}
