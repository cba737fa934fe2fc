package io.patchbay.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.support.memory.RealmMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.format.EncodeBudget;

import org.junit.jupiter.api.Test;

class EncodingMemoryTest {
    private final RealmMemory realm = new NodeMemory(8 << 20).realm(Uri.of("realm1"));
    private final MessageCodec codec = new CodecCache().of(new JsonSerializer());

    private boolean tryEncode(String text) {
        return codec.tryEncode(
                new Message.Result(1, Dict.EMPTY, Payload.of(text)),
                Integer.MAX_VALUE,
                realm.encoding());
    }

    @Test
    void chargesALargeBufferUntilItIsReleased() {
        assertThat(tryEncode("x".repeat(500_000))).isTrue();
        assertThat(realm.used()).isEqualTo(codec.head().length);
        codec.release();
        assertThat(realm.used()).isZero();
        assertThat(codec.head().length).isLessThan(EncodeBudget.ALLOWANCE_BYTES);
    }

    @Test
    void refusesAPayloadThatExpandsBeyondTheRealm() {
        assertThat(tryEncode("\1".repeat(2_000_000))).isFalse();
        codec.release();
        assertThat(realm.used()).isZero();
    }

    @Test
    void encodesASmallMessageInAFullRealm() {
        realm.openUnsheddable("sessions").reserve(realm.limit());
        assertThat(tryEncode("x".repeat(30_000))).isTrue();
    }
}
