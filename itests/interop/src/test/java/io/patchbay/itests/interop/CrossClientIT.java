package io.patchbay.itests.interop;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tests each combination of library, transport and serializer against all others. */
@ParameterizedClass(name = "{0}")
@MethodSource("variants")
@ExtendWith(InteropFixture.Extension.class)
class CrossClientIT {
    private static final AtomicInteger TEST_COUNTER = new AtomicInteger();

    /** Unique per test, because the shared clients outlive the test. */
    private final String uri = "com.example.shared" + TEST_COUNTER.incrementAndGet();

    private final Client client;
    private final List<Client> others;

    CrossClientIT(ClientVariant variant, InteropFixture fixture) {
        this.client = fixture.join(variant);
        this.others = fixture.sharedClients();
    }

    static Stream<ClientVariant> variants() {
        return ClientVariant.all();
    }

    @AfterEach
    void leave() {
        client.close();
    }

    @Test
    void servesCallsFromAllClients() {
        Payload payload = allTypes();
        client.registerEcho(uri);

        var softly = new SoftAssertions();
        others.forEach(
                caller ->
                        softly.assertThat(caller.call(uri, payload))
                                .as("called by %s", caller.variant())
                                .isEqualTo(payload));
        softly.assertAll();
    }

    @Test
    void roundTripsBinaryValuesWhereSupported() {
        assertRoundTrip(Payload.binary(), ClientVariant::supportsBinary);
    }

    @Test
    void roundTripsLargeNegativeIntegersWhereSupported() {
        assertRoundTrip(Payload.largeNegatives(), ClientVariant::supportsLargeNegatives);
    }

    private void assertRoundTrip(Payload payload, Predicate<ClientVariant> supported) {
        assumeTrue(supported.test(client.variant()), "not supported by this library");
        client.registerEcho(uri);

        var softly = new SoftAssertions();
        others.stream()
                .filter(other -> supported.test(other.variant()))
                .forEach(
                        caller ->
                                softly.assertThat(caller.call(uri, payload))
                                        .as("called by %s", caller.variant())
                                        .isEqualTo(payload));
        softly.assertAll();
    }

    @Test
    void publishesToAllClients() {
        Payload payload = allTypes();
        others.forEach(subscriber -> subscriber.subscribe(uri));

        client.publish(uri, payload);

        var softly = new SoftAssertions();
        others.forEach(
                subscriber ->
                        softly.assertThat(subscriber.event().payload())
                                .as("received by %s", subscriber.variant())
                                .isEqualTo(payload));
        softly.assertAll();
    }

    private static Payload allTypes() {
        var all = Payload.of("first");
        for (var sample : Payload.samples().entrySet()) {
            all =
                    all.with(
                            sample.getKey(),
                            List.of(sample.getValue().args(), sample.getValue().kwargs()));
        }
        return all;
    }
}
