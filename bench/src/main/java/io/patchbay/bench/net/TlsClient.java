package io.patchbay.bench.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import io.patchbay.bench.wire.ByteArrayBuilder;

import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * The client side of a TLS connection. It always performs a full handshake and does not verify the
 * server. It prefers BoringSSL, so that the load generator is not the bottleneck. Not thread-safe.
 */
final class TlsClient {
    private static final SslContext CONTEXT = createContext();
    private static final int RECORD_BYTES = 17 * 1024;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final SSLEngine engine = CONTEXT.newEngine(ByteBufAllocator.DEFAULT);
    private ByteBuffer partialRecord = EMPTY;
    private boolean established;

    private static SslContext createContext() {
        // SLF4J would print warnings, because the jar has no logging backend.
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        try {
            return SslContextBuilder.forClient()
                    .sslProvider(
                            OpenSsl.isAvailable() ? SslProvider.OPENSSL_REFCNT : SslProvider.JDK)
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .endpointIdentificationAlgorithm(null)
                    .build();
        } catch (SSLException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Appends pending handshake messages to {@code out} and returns whether data can be sent. */
    boolean handshake(ByteArrayBuilder out) throws SSLException {
        boolean progress = true;
        while (!established && progress) {
            progress = wrap(EMPTY, out).bytesProduced() > 0;
        }
        return established;
    }

    /** Appends the encrypted form of {@code data} to {@code out}. */
    void encrypt(ByteArrayBuilder data, ByteArrayBuilder out) throws SSLException {
        ByteBuffer source = ByteBuffer.wrap(data.array(), 0, data.size());
        while (source.hasRemaining()) {
            if (wrap(source, out).bytesProduced() == 0) {
                throw new SSLException("TLS connection closed by the router");
            }
        }
    }

    /** Appends the plaintext of all complete records to {@code out}, and buffers the remainder. */
    void decrypt(byte[] data, int length, ByteArrayBuilder out) throws SSLException {
        ByteBuffer source = ByteBuffer.wrap(data, 0, length);
        if (partialRecord.hasRemaining()) {
            ByteBuffer joined = ByteBuffer.allocate(partialRecord.remaining() + length);
            source = joined.put(partialRecord).put(source).flip();
        }
        boolean progress = true;
        while (source.hasRemaining() && progress) {
            SSLEngineResult result = complete(engine.unwrap(source, freeSpace(out)), out);
            progress = result.bytesConsumed() + result.bytesProduced() > 0;
        }
        partialRecord = ByteBuffer.allocate(source.remaining()).put(source).flip();
    }

    private SSLEngineResult wrap(ByteBuffer source, ByteArrayBuilder out) throws SSLException {
        return complete(engine.wrap(source, freeSpace(out)), out);
    }

    private static ByteBuffer freeSpace(ByteArrayBuilder out) {
        out.reserve(RECORD_BYTES);
        return ByteBuffer.wrap(out.array(), out.size(), RECORD_BYTES);
    }

    private SSLEngineResult complete(SSLEngineResult result, ByteArrayBuilder out) {
        out.setSize(out.size() + result.bytesProduced());
        established |= result.getHandshakeStatus() == HandshakeStatus.FINISHED;
        if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
            for (Runnable task; (task = engine.getDelegatedTask()) != null; ) {
                task.run();
            }
        }
        return result;
    }

    boolean isEstablished() {
        return established;
    }

    /** Frees the native memory. Must be called once. */
    void release() {
        ReferenceCountUtil.release(engine);
    }
}
