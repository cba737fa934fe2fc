package io.patchbay.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;

import org.junit.jupiter.api.Test;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

class HandshakePacerTest {
    private final List<Boolean> congestion = new ArrayList<>();
    private final HandshakePacer pacer = new HandshakePacer(this::recordCongestion);

    private void recordCongestion() {
        congestion.add(pacer.isCongested());
    }

    @Test
    void processesInputOnlyInItsOwnTask() throws Exception {
        EmbeddedChannel channel = pacedChannel();
        receive(channel, 100);
        assertThat(channel.isOpen()).isTrue();
        channel.runPendingTasks();

        assertThat(channel.isOpen()).as("open after input that is not TLS").isFalse();
    }

    @Test
    void stopsReadingWhileMuchInputIsQueued() throws Exception {
        EmbeddedChannel channel = pacedChannel();
        receive(channel, 16 * 1024 - 1);
        assertThat(channel.config().isAutoRead()).isTrue();

        receive(channel, 1);
        assertThat(channel.config().isAutoRead()).isFalse();

        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void releasesInputOfAbandonedHandshakeWithoutProcessingIt() throws Exception {
        EmbeddedChannel channel = pacedChannel();
        ByteBuf input = receive(channel, 100).retain();

        channel.pipeline().fireChannelInactive();

        assertThat(input.readerIndex()).isZero();
        assertThat(input.release()).as("released by the pacer").isTrue();
    }

    @Test
    void reportsCongestionWhileTooManyHandshakesWait() throws Exception {
        var channels = new ArrayList<EmbeddedChannel>();
        while (channels.size() < HandshakePacer.MAX_WAITING) {
            assertThat(congestion).isEmpty();
            channels.add(pacedChannel());
            receive(channels.getLast(), 100);
        }
        assertThat(congestion).containsExactly(true);

        channels.forEach(EmbeddedChannel::runPendingTasks);

        assertThat(congestion).containsExactly(true, false);
    }

    private EmbeddedChannel pacedChannel() throws GeneralSecurityException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(false);
        var channel = new EmbeddedChannel(new SslHandler(engine));
        pacer.install(channel);
        return channel;
    }

    /** Delivers zeros without running the channel's tasks, unlike {@code writeInbound}. */
    private static ByteBuf receive(EmbeddedChannel channel, int length) {
        ByteBuf input = Unpooled.buffer(length).writeZero(length);
        channel.pipeline().fireChannelRead(input);
        return input;
    }
}
