package io.patchbay.net;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.channel.Channel;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.internal.tcnative.KeyLogCallback;
import io.netty.internal.tcnative.SSLContext;
import io.netty.util.AttributeKey;

import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Computes the {@code tls-exporter} channel binding for BoringSSL connections. netty-tcnative has
 * no exporter function, so this class takes the TLS 1.3 exporter secret from the key log callback
 * and derives the value as in RFC 8446 section 7.5. It retains no secrets. Thread-safe.
 */
final class BoringSslExporter implements KeyLogCallback {
    private static final String SECRET_PREFIX = "EXPORTER_SECRET ";
    private static final int SHA384_BYTES = 48;

    /** The channels whose handshake is in progress, by the address of their native SSL object. */
    private final Map<Long, Channel> handshakes = new ConcurrentHashMap<>();

    private final AttributeKey<byte[]> binding;

    /** Registers with the context. The result is stored in the given channel attribute. */
    BoringSslExporter(ReferenceCountedOpenSslContext context, AttributeKey<byte[]> binding) {
        this.binding = binding;
        SSLContext.setKeyLogCallback(nativeContext(context), this);
    }

    /** Reads tcnative's context pointer. The public accessors return another structure. */
    private static long nativeContext(ReferenceCountedOpenSslContext context) {
        try {
            Field field = ReferenceCountedOpenSslContext.class.getDeclaredField("ctx");
            field.setAccessible(true);
            return field.getLong(context);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Unsupported Netty version", e);
        }
    }

    /** Tracks a new channel until its handshake has succeeded or failed. */
    @SuppressWarnings("FutureReturnValueIgnored") // the listener handles every outcome
    void track(Channel channel, SslHandler handler) {
        long ssl = ((ReferenceCountedOpenSslEngine) handler.engine()).sslPointer();
        handshakes.put(ssl, channel);
        // After a failure, another connection may already have the same address.
        handler.handshakeFuture().addListener(future -> handshakes.remove(ssl, channel));
    }

    /** Handles a key log line: the label, the client random and the secret in hexadecimal. */
    @Override
    public void handle(long ssl, byte[] entry) {
        String line = new String(entry, US_ASCII);
        Channel channel = line.startsWith(SECRET_PREFIX) ? handshakes.get(ssl) : null;
        if (channel != null) {
            byte[] secret = HexFormat.of().parseHex(line, line.lastIndexOf(' ') + 1, line.length());
            channel.attr(binding).set(export(secret));
        }
    }

    private static byte[] export(byte[] secret) {
        byte[] derived = expandLabel(secret, TlsChannelBindings.LABEL, secret.length);
        return expandLabel(derived, "exporter", TlsChannelBindings.LENGTH);
    }

    /**
     * Computes HKDF-Expand-Label (RFC 8446 section 7.1) with the hash of the empty string as the
     * context, for at most one block. The length of the secret identifies the hash function.
     */
    private static byte[] expandLabel(byte[] secret, String label, int length) {
        String bits = secret.length == SHA384_BYTES ? "384" : "256";
        byte[] name = ("tls13 " + label).getBytes(US_ASCII);
        try {
            byte[] context = MessageDigest.getInstance("SHA-" + bits).digest();
            ByteBuffer info = ByteBuffer.allocate(name.length + context.length + 5);
            info.putShort((short) length).put((byte) name.length).put(name);
            info.put((byte) context.length).put(context).put((byte) 1); // 1 is the block counter
            Mac mac = Mac.getInstance("HmacSHA" + bits);
            mac.init(new SecretKeySpec(secret, mac.getAlgorithm()));
            return Arrays.copyOf(mac.doFinal(info.array()), length);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK does not support SHA-" + bits, e);
        }
    }
}
