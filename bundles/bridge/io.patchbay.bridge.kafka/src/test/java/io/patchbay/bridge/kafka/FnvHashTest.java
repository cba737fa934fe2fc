package io.patchbay.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import java.math.BigInteger;

class FnvHashTest {
    private static final byte[] FOOBAR = "foobar".getBytes(UTF_8);

    @Test
    void matchesPublishedTestVectors() {
        assertThat(FnvHash.hash32(FOOBAR, false)).isEqualTo(0x31f0b262L);
        assertThat(FnvHash.hash32(FOOBAR, true)).isEqualTo(0xbf9cf968L);
        assertThat(FnvHash.hash64(FOOBAR, false)).isEqualTo(0x340d8765a4dda9c2L);
        assertThat(FnvHash.hash64(FOOBAR, true)).isEqualTo(0x85944171f73967e8L);
        assertThat(FnvHash.hash128("a".getBytes(UTF_8), true))
                .isEqualTo(new BigInteger("d228cb696f1a8caf78912b704e4a8964", 16));
    }
}
