package io.patchbay.cluster.handshake;

import io.netty.channel.Channel;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.cluster.wire.LinkInitializer;
import io.patchbay.itests.fuzz.SocketFuzzTarget;
import io.patchbay.net.ConnectionLimits;
import io.patchbay.net.ListenerSettings;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.SocketListener;
import io.patchbay.net.TrustedProxies;
import io.patchbay.spi.cluster.ClusterIdentity.Claim;
import io.patchbay.spi.cluster.Node;
import io.patchbay.testkit.StubSerializer;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Fuzzes the link handshake and the frames that follow it. The first byte selects whether the input
 * goes to the accepting or the dialing side. No cluster is behind the handshake, because it would
 * dial the addresses in the input.
 */
class HandshakeFuzzTest extends SocketFuzzTarget implements InboundHandshake.Acceptor {
    /** Stands for the nonce of the connection, which a fuzzer cannot guess. */
    private static final String NONCE = "nonce";

    private static final Duration NEVER = Duration.ofHours(1);
    private static final LinkSettings SETTINGS =
            new LinkSettings(1 << 16, 1 << 20, NEVER, NEVER, NEVER, 1 << 20);
    private static final HandshakeRequest NODE =
            new HandshakeRequest(
                    "patchbay",
                    new Node("a", 1),
                    "127.0.0.1:1",
                    HandshakeRequest.CONTROL,
                    0,
                    Claim.EMPTY);

    private final RejectionReporter rejections = new RejectionReporter();
    private volatile boolean isDialing;

    @Override
    protected void listen(Path socket) {
        var settings =
                new ListenerSettings(
                        "cluster",
                        "test",
                        "",
                        OptionalInt.empty(),
                        Optional.of(socket),
                        PosixFilePermissions.fromString("rw-------"),
                        new ConnectionLimits(16, 16, 0),
                        Optional.empty(),
                        TrustedProxies.NONE,
                        false);
        var server =
                new SocketListener(
                        loops,
                        (listener, channel, overLimit) ->
                                channel.pipeline()
                                        .addLast(
                                                new LinkInitializer(
                                                        false,
                                                        open -> start(listener, open),
                                                        e -> {})));
        server.configure(settings);
        server.open();
    }

    private LinkConnection start(SocketListener listener, Channel channel) {
        var info = listener.connectionInfo(channel, "cluster");
        var connection = new LinkConnection(channel, loops, info, SETTINGS);
        if (isDialing) {
            var attempt =
                    new OutboundHandshake.Attempt(
                            "", NODE, (remote, accepted) -> handler(accepted), e -> {});
            connection.attach(new OutboundHandshake(connection, attempt));
        } else {
            connection.attach(new InboundHandshake(connection, this, rejections));
        }
        return connection;
    }

    @Override
    public HandshakeRequest self() {
        return NODE;
    }

    @Override
    public NettyLoop requiredLoop(HandshakeRequest request) {
        return null;
    }

    @Override
    public Supplier<ConnectionHandler> accept(HandshakeRequest request, LinkConnection connection) {
        return () -> handler(connection);
    }

    private ConnectionHandler handler(LinkConnection connection) {
        return router.open(connection, StubSerializer.MSGPACK).orElseThrow();
    }

    @Override
    protected List<byte[]> seeds() {
        byte[] greeting = frame(ControlMessage.of("patchbay", "cluster").with("nonce", "1"));
        byte[] pingAndMessage = {-1, -1, -1, -1, 0, 0, 0, 1, 0};
        return List.of(
                concat(
                        new byte[] {0},
                        frame(NODE.toMessage(NONCE).with("target", "a")),
                        pingAndMessage),
                concat(new byte[] {1}, greeting, frame(NODE.toResponse(3)), pingAndMessage),
                concat(
                        new byte[] {1},
                        greeting,
                        frame(ControlMessage.of("refused", "version").with("because", "old"))));
    }

    @Override
    protected void run(byte[] input) throws IOException {
        if (input.length == 0) {
            return;
        }
        isDialing = input[0] % 2 != 0;
        byte[] frames = Arrays.copyOfRange(input, 1, input.length);
        try (SocketChannel channel = connect()) {
            sendAndAwaitClose(channel, isDialing ? frames : withNonce(frames, readNonce(channel)));
        }
    }

    private static String readNonce(SocketChannel channel) throws IOException {
        var in = new DataInputStream(Channels.newInputStream(channel));
        byte[] greeting = in.readNBytes(in.readInt());
        return ControlMessage.decode(greeting, 0, greeting.length).get("nonce");
    }

    /** Replaces the placeholder in the first frame, if that frame is well-formed. */
    private static byte[] withNonce(byte[] frames, String nonce) {
        int length = frames.length < Integer.BYTES ? -1 : ByteBuffer.wrap(frames).getInt();
        if (length < 0 || length > frames.length - Integer.BYTES) {
            return frames;
        }
        try {
            ControlMessage request = ControlMessage.decode(frames, Integer.BYTES, length);
            byte[] rest = Arrays.copyOfRange(frames, Integer.BYTES + length, frames.length);
            return request.get("nonce").equals(NONCE)
                    ? concat(frame(request.with("nonce", nonce)), rest)
                    : frames;
        } catch (IOException malformed) {
            return frames;
        }
    }

    private static byte[] frame(ControlMessage message) {
        byte[] bytes = message.encode();
        return concat(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array(), bytes);
    }
}
