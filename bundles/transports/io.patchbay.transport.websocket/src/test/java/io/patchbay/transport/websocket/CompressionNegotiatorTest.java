package io.patchbay.transport.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class CompressionNegotiatorTest {
    private static final String NETTY_OFFER =
            "permessage-deflate;client_max_window_bits,deflate-frame,x-webkit-deflate-frame";

    @Test
    void declinesNettyOfferWithoutContextTakeover() {
        var withoutTakeover = new CompressionSettings(true, 0, false);

        var response = CompressionNegotiator.accept(List.of(NETTY_OFFER), withoutTakeover);

        assertThat(response).isEmpty();
    }

    @Test
    void acceptsNettyOfferWithContextTakeover() {
        var withTakeover = new CompressionSettings(true, 0, true);

        var response = CompressionNegotiator.accept(List.of(NETTY_OFFER), withTakeover);

        assertThat(response)
                .map(CompressionNegotiator.Accepted::header)
                .contains("permessage-deflate");
    }
}
