package io.patchbay.cluster.swim;

import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.testsupport.ClusterCodecContract;
import io.scalecube.cluster.Member;
import io.scalecube.cluster.membership.MemberStatus;
import io.scalecube.cluster.transport.api.Message;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Also fails if an upgrade of ScaleCube changes how its types write their fields. */
class SwimCompatibilityTest extends ClusterCodecContract {
    SwimCompatibilityTest() {
        super("swim");
    }

    @Override
    protected Map<String, byte[]> samples() throws ReflectiveOperationException {
        var from = new Member("1-a", "n1", "n1@host:1", "patchbay");
        var to = new Member("2-b", "n2", "n2@host:2", "patchbay");
        Object record = create("membership.MembershipRecord", from, MemberStatus.SUSPECT, 3);
        Message announcement =
                Message.withData(new byte[] {1}).qualifier("patchbay/replica").build();
        Object gossip = create("gossip.Gossip", from.id(), announcement, 7L);
        ByteBuffer metadata = ByteBuffer.wrap(new byte[] {'r'});
        return Map.of(
                "ping", encode(create("fdetector.PingData", from, to)),
                "sync", encode(create("membership.SyncData", List.of(record))),
                "gossip", encode(create("gossip.GossipRequest", List.of(gossip), from.id())),
                "metadata-request", encode(create("metadata.GetMetadataRequest", to)),
                "metadata-response", encode(create("metadata.GetMetadataResponse", to, metadata)));
    }

    private static byte[] encode(Object data) {
        return SwimCodec.encode(Message.withData(data).qualifier("q").build());
    }

    /** Calls the constructor that accepts the arguments. ScaleCube's types are not public. */
    private static Object create(String type, Object... arguments)
            throws ReflectiveOperationException {
        var failure = new NoSuchMethodException(type);
        for (Constructor<?> constructor :
                Class.forName("io.scalecube.cluster." + type).getDeclaredConstructors()) {
            try {
                constructor.setAccessible(true);
                return constructor.newInstance(arguments);
            } catch (IllegalArgumentException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    @Override
    protected Optional<byte[]> reencode(byte[] message, Consumer<UnknownData> onSkipped)
            throws IOException {
        return SwimCodec.decode(message, 0, message.length, onSkipped).map(SwimCodec::encode);
    }

    @Override
    protected byte[] unknownMessage() {
        return new byte[] {0, 0, 0, 0, Byte.MAX_VALUE};
    }
}
