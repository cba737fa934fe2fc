package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.ByteSink;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

class RouteEntryCodecTest {
    private static final List<RouteEntry> ROUTES =
            List.of(
                    new RouteEntry(
                            true,
                            MatchPolicy.WILDCARD,
                            Uri.of("com..add"),
                            InvocationPolicy.ROUNDROBIN,
                            3,
                            1L << 50,
                            List.of()),
                    new RouteEntry(
                            false,
                            MatchPolicy.EXACT,
                            Uri.of("com.x"),
                            InvocationPolicy.SINGLE,
                            1,
                            7,
                            List.of("a", "bc")));

    /** This encoding must stay stable to support rolling upgrades. */
    private static final byte[] BYTES =
            HexFormat.of()
                    .parseHex(
                            "120400000003000400000000000000000008636f6d2e2e616464"
                                    + "200000000001000000000000000700000005636f6d2e78"
                                    + "000000020000000161000000026263");

    @Test
    void encodesAndDecodesStableWireFormat() {
        var sink = new ByteSink();
        ROUTES.forEach(route -> RouteEntryCodec.write(route, sink));
        var decoded = new ArrayList<RouteEntry>();
        RouteEntryCodec.read(ByteBuffer.wrap(BYTES), decoded::add, () -> {});

        assertThat(sink.array()).startsWith(BYTES);
        assertThat(sink.length()).isEqualTo(BYTES.length);
        assertThat(decoded).isEqualTo(ROUTES);
    }

    @Test
    void skipsExtensionOfNewerRelease() {
        var sink = new ByteSink();
        for (RouteEntry route : ROUTES) {
            int start = sink.length();
            RouteEntryCodec.write(route, sink);
            sink.array()[start] |= (byte) 0x80;
            sink.putInt(1);
            sink.put(7);
        }
        var decoded = new ArrayList<RouteEntry>();
        var skipped = new AtomicInteger();

        RouteEntryCodec.read(
                ByteBuffer.wrap(sink.array(), 0, sink.length()),
                decoded::add,
                skipped::incrementAndGet);

        assertThat(decoded).isEqualTo(ROUTES);
        assertThat(skipped).hasValue(ROUTES.size());
    }

    @Test
    void rejectsUriThatExtendsBeyondMessage() {
        byte[] data = ByteBuffer.allocate(19).putInt(14, 1).put(18, (byte) 'a').array();

        assertThatIllegalArgumentException()
                .isThrownBy(
                        () ->
                                RouteEntryCodec.read(
                                        ByteBuffer.wrap(data, 0, 18), route -> {}, () -> {}));
    }
}
