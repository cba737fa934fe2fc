package io.patchbay.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.support.memory.RealmMemory;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import javax.net.ssl.SSLException;

@EnabledOnOs(value = OS.LINUX, disabledReason = "BoringSSL is included only for Linux")
class TlsMemoryHandlerTest {
    private final NodeMemory node = new NodeMemory(1 << 20);
    private final RealmMemory realm = node.realm(Uri.of("realm1"));
    private final EmbeddedChannel channel = new EmbeddedChannel();

    private TlsMemoryHandler handler;

    @BeforeEach
    void install() throws SSLException {
        SslContext context =
                SslContextBuilder.forClient().sslProvider(SslProvider.OPENSSL_REFCNT).build();
        channel.pipeline().addLast(context.newHandler(channel.alloc()));
        TlsMemoryHandler.install(channel);
        channel.pipeline().remove(SslHandler.class);
        ReferenceCountUtil.release(context);
        handler = channel.pipeline().get(TlsMemoryHandler.class);
    }

    @AfterEach
    void closingReleasesEverything() {
        channel.finishAndReleaseAll();
        assertThat(node.root().used()).isZero();
        assertThat(node.nativeRoot().used()).isZero();
    }

    @Test
    void chargesNativeMemoryOutsideTheBudgetOfTheHeap() {
        handler.chargeSession(realm);

        assertThat(realm.nativeMemory().used()).isPositive();
        assertThat(node.root().used()).isZero();
    }

    @Test
    void closesHttpConnectionBeyondTheNativeBudget() {
        node.setNativeLimit(1000);

        handler.chargeHttp(realm);
        channel.runPendingTasks();

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void chargesRecordOnlyWhileItIsIncomplete() {
        handler.chargeSession(realm);

        receive(new byte[] {23, 3, 3, 0, 2, 1, 1, 23, 3, 3, 0x40});
        assertThat(realm.input().used()).isZero();
        receive(new byte[16_384]);
        assertThat(realm.input().used()).isEqualTo(16_384);
        receive(new byte[1]);
        assertThat(realm.input().used()).isZero();
        receive(new byte[] {23, 3, 3, 1, 0});
        assertThat(realm.input().used()).isEqualTo(256);
    }

    private void receive(byte[] bytes) {
        channel.writeInbound(Unpooled.wrappedBuffer(bytes));
    }
}
