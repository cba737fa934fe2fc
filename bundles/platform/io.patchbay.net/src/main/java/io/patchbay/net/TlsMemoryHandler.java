package io.patchbay.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.RealmMemory;

import org.jspecify.annotations.Nullable;

import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;

/**
 * Accounts for the TLS state of an authenticated connection. The native memory of BoringSSL is
 * charged to the realm's native budget. A partially received record, which the engine buffers, is
 * charged to the realm's input. Precedes the {@link SslHandler}. All sizes are in bytes.
 */
final class TlsMemoryHandler extends ChannelDuplexHandler {
    /** The estimate for either provider until the peer has authenticated, and for the JDK's. */
    static final int HANDSHAKE_BYTES = 24 * 1024;

    // Estimates for an idle connection; "bench/capacity.sh tls" shows the real sizes.
    private static final long BORINGSSL_HEAP_BYTES = MemoryPolicy.objectBytes(2048);
    private static final int BORINGSSL_NATIVE_BYTES = 8 * 1024;

    /** The engine and the decoded certificate take this multiple of its encoded length. */
    private static final int CERTIFICATE_FACTOR = 10;

    /** A record starts with its type, the version and two bytes of length (RFC 8446, 5.1). */
    private static final int HEADER_BYTES = 5;

    private final Channel channel;
    private final boolean isNative;

    private @Nullable RealmMemory inputRealm;
    private @Nullable MemoryAccount nativeAccount;
    private @Nullable MemoryAccount recordAccount;

    private int headerBytesRead;
    private int recordLength;
    private int missingBytes;

    private TlsMemoryHandler(Channel channel, boolean isNative) {
        this.channel = channel;
        this.isNative = isNative;
    }

    /** Adds the handler to a channel that has an {@link SslHandler} and has not read yet. */
    static void install(Channel channel) {
        ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
        boolean isNative =
                ((SslHandler) tls.handler()).engine() instanceof ReferenceCountedOpenSslEngine;
        channel.pipeline().addBefore(tls.name(), null, new TlsMemoryHandler(channel, isNative));
    }

    /** Returns the heap that the established TLS session takes. */
    long heapBytes() {
        long bytes = isNative ? BORINGSSL_HEAP_BYTES : HANDSHAKE_BYTES;
        for (X509Certificate certificate : TlsContext.peerCertificates(channel)) {
            try {
                bytes += (long) CERTIFICATE_FACTOR * certificate.getEncoded().length;
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException("a verified certificate has no encoding", e);
            }
        }
        return bytes;
    }

    /** Charges the connection of a session. The core has admitted it, so it is never shed. */
    void chargeSession(RealmMemory realm) {
        chargeNative(realm.nativeMemory().openUnsheddable(this));
        inputRealm = realm;
    }

    /** Charges an HTTP connection, whose input {@link ChannelMemoryAccount} counts. */
    void chargeHttp(RealmMemory realm) {
        chargeNative(realm.nativeMemory().open(this, this::close));
    }

    private void chargeNative(MemoryAccount account) {
        release();
        nativeAccount = account;
        account.reserve(isNative ? BORINGSSL_NATIVE_BYTES : 0);
    }

    /** Releases all charges. */
    void release() {
        inputRealm = null;
        releaseRecord();
        if (nativeAccount != null) {
            nativeAccount.close();
            nativeAccount = null;
        }
    }

    private void releaseRecord() {
        if (recordAccount != null) {
            recordAccount.close();
            recordAccount = null;
        }
    }

    private void close() {
        NettyChannels.closeNow(channel);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf in) {
            followRecords(in);
        }
        context.fireChannelRead(message);
    }

    /** Keeps the {@link SslHandler} of a paused connection from reading to complete a record. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (channel.config().isAutoRead() || NettyConnection.of(channel) == null) {
            context.read();
        }
    }

    /** Returns what is missing of the record that is being received, or 0. */
    int missingBytes() {
        return missingBytes;
    }

    private void followRecords(ByteBuf in) {
        int position = in.readerIndex();
        while (position < in.writerIndex()) {
            if (missingBytes > 0) {
                int skipped = Math.min(missingBytes, in.writerIndex() - position);
                missingBytes -= skipped;
                position += skipped;
            } else {
                recordLength = (recordLength << 8 | in.getUnsignedByte(position++)) & 0xffff;
                headerBytesRead = (headerBytesRead + 1) % HEADER_BYTES;
                missingBytes = headerBytesRead == 0 ? recordLength : 0;
            }
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (missingBytes == 0 || inputRealm == null) {
            releaseRecord();
        } else {
            if (recordAccount == null) {
                recordAccount = inputRealm.input().open(this, this::close);
            }
            recordAccount.adjust(recordLength - recordAccount.bytes());
        }
        context.fireChannelReadComplete();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        release();
    }

    @Override
    public String toString() {
        return "the TLS connection from " + channel.remoteAddress();
    }
}
