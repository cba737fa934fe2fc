package io.patchbay.bench.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bench.wire.RelayFraming;
import io.patchbay.bench.wire.RelayFraming.Role;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

class NioConnectionTest {
    private static final long TIMEOUT_NANOS = 60_000_000_000L;

    private final EventLoop loop = new EventLoop();
    private final RecordingHandler handler = new RecordingHandler();
    private ServerSocket server;
    private NioConnection connection;
    private Socket peer;

    @BeforeEach
    void connect() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        InetSocketAddress address =
                new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
        connection =
                loop.connect(
                        new Target(Target.Scheme.RELAY, address, "/", false, false),
                        null,
                        new RelayFraming(Role.CALLER),
                        handler);
        peer = server.accept();
        peer.getOutputStream().write(Role.CALLER.code());
        assertThat(loop.runUntil(() -> handler.opened, TIMEOUT_NANOS)).isTrue();
    }

    @AfterEach
    void close() throws IOException {
        loop.close();
        peer.close();
        server.close();
    }

    @Test
    void sendsHandshakeOnConnect() throws IOException {
        loop.runOnce(System.nanoTime());

        assertThat(peer.getInputStream().read()).isEqualTo('C');
    }

    @Test
    void reassemblesMessageFromPartialReads() throws IOException {
        for (byte octet : new byte[] {0, 0, 0, 3, 'a', 'b', 'c', 0, 0, 0, 1, 'd'}) {
            peer.getOutputStream().write(octet);
            loop.runOnce(System.nanoTime() + 5_000_000);
        }

        loop.runUntil(() -> handler.messages.size() == 2, TIMEOUT_NANOS);

        assertThat(handler.messages).containsExactly("abc", "d");
    }

    @Test
    void deliversMultipleMessagesFromOneRead() throws IOException {
        byte[] frames = new byte[5 * 1000];
        for (int i = 0; i < frames.length; i += 5) {
            frames[i + 3] = 1;
            frames[i + 4] = 'x';
        }
        peer.getOutputStream().write(frames);

        loop.runUntil(() -> handler.messages.size() == 1000, TIMEOUT_NANOS);

        assertThat(handler.messages).hasSize(1000).containsOnly("x");
    }

    @Test
    void writesMessageLargerThanSocketBuffer() throws IOException {
        byte[] message = new byte[8 << 20];
        Arrays.fill(message, (byte) 'y');
        connection.send(message);
        CompletableFuture<byte[]> received =
                CompletableFuture.supplyAsync(() -> read(4 + 1 + message.length));

        loop.runUntil(received::isDone, TIMEOUT_NANOS);

        assertThat(received).isCompletedWithValueMatching(data -> data[data.length - 1] == 'y');
    }

    @Test
    void reportsPeerDisconnect() throws IOException {
        OutputStream out = peer.getOutputStream();
        out.write(0);
        peer.close();

        loop.runUntil(() -> handler.failure != null, TIMEOUT_NANOS);

        assertThat(handler.failure).isNotNull();
    }

    private byte[] read(int count) {
        try {
            return new DataInputStream(peer.getInputStream()).readNBytes(count);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class RecordingHandler implements NioConnectionHandler {
        final List<String> messages = new ArrayList<>();
        boolean opened;
        String failure;

        @Override
        public void onOpen() {
            opened = true;
        }

        @Override
        public void onMessage(byte[] data, int from, int length) {
            messages.add(new String(data, from, length, StandardCharsets.US_ASCII));
        }

        @Override
        public void onFailure(String reason) {
            failure = reason;
        }
    }
}
