package io.patchbay.http.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufInputStream;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.patchbay.http.message.GzipCompressor;
import io.patchbay.net.http.OutgoingBody;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.zip.GZIPInputStream;

class OutgoingBodyTest implements OutgoingBody.Callback {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final GzipCompressor compressor = new GzipCompressor();
    private final OutgoingBody body = new OutgoingBody(channel, this, -1, true, compressor);

    @Test
    void compressedChunkIsDecodableBeforeBodyEnds() throws IOException {
        body.onNext(ByteBuffer.wrap(new byte[] {1, 2, 3}).asReadOnlyBuffer());

        HttpContent chunk = channel.readOutbound();
        try (compressor;
                var in = new GZIPInputStream(new ByteBufInputStream(chunk.content(), true))) {
            assertThat(in.readNBytes(3)).containsExactly(1, 2, 3);
        }
    }

    @Test
    void closesCompressorOnCompletion() {
        body.onComplete();
        assertCompressorClosed();
    }

    @Test
    void closesCompressorOnError() {
        body.onError(new IOException());
        assertCompressorClosed();
    }

    @Test
    void closesCompressorOnCancellation() {
        body.cancel();
        body.cancel();
        assertCompressorClosed();
    }

    private void assertCompressorClosed() {
        assertThatThrownBy(() -> compressor.compressChunk(ByteBuffer.allocate(1)))
                .isInstanceOf(ClosedChannelException.class);
    }

    @Override
    public void onProgress() {}

    @Override
    public void onBodyEnd(LastHttpContent last) {
        last.release();
    }

    @Override
    public void onBodyError(Throwable cause) {}
}
