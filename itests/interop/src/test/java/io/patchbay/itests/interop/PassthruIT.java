package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Map;
import java.util.stream.Stream;

/** Tests end-to-end encryption in Payload Passthru Mode. */
@ExtendWith(InteropFixture.Extension.class)
class PassthruIT {
    private static final String URI = "com.example.secret";
    private static final Payload PLAIN = Payload.of("at noon", 7).with("where", "the old bridge");
    private static final Map<String, String> ENCRYPTED =
            Map.of(
                    "ppt_scheme", "wamp",
                    "ppt_serializer", "cbor",
                    "ppt_cipher", "xsalsa20poly1305");

    /** Returns only Wampy variants, because the other libraries do not support the mode. */
    static Stream<ClientVariant> variants() {
        return ClientVariant.all()
                .filter(variant -> variant.library() == Library.WAMPY)
                .filter(variant -> variant.transport() == Transport.WEBSOCKET);
    }

    @ParameterizedTest
    @MethodSource("variants")
    void onlyRecipientCanDecryptPayload(ClientVariant variant, InteropFixture fixture) {
        variants().forEach(other -> assertEncryptedExchange(fixture, variant, other));
    }

    private static void assertEncryptedExchange(
            InteropFixture fixture, ClientVariant aliceVariant, ClientVariant bobVariant) {
        var python =
                new ClientVariant(
                        Library.AUTOBAHN_PYTHON, Transport.WEBSOCKET, bobVariant.serializer());
        try (Client alice = fixture.join(aliceVariant);
                Client bob = fixture.join(bobVariant);
                Client eve = fixture.join(python)) {
            alice.trust(bob);
            bob.trust(alice);
            bob.registerEcho(URI);
            bob.subscribe(URI);
            eve.subscribe(URI);

            assertThat(alice.call(URI, PLAIN, ENCRYPTED)).isEqualTo(PLAIN);
            alice.publish(URI, PLAIN, ENCRYPTED);

            assertThat(bob.event().payload()).isEqualTo(PLAIN);
            assertThat(eve.event().payload().args()).singleElement().isInstanceOf(Bytes.class);
        }
    }
}
