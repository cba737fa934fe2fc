package io.patchbay.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.cluster.channel.ChannelKey;
import io.patchbay.cluster.channel.Segment;
import io.patchbay.cluster.handshake.HandshakeRequest;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.cluster.wire.FrameType;
import io.patchbay.cluster.wire.NetworkPath;
import io.patchbay.spi.cluster.ClusterIdentity.Claim;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.ProtocolVersions;
import io.patchbay.testsupport.FrozenSamples;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** {@code UntrustedPeerIT} tests how a link treats newer and incompatible nodes. */
class LinkCompatibilityTest {
    private static final Node NODE = new Node("n1", 7);

    @Test
    void encodesAndDecodesFrozenSamples() throws Exception {
        var request = new HandshakeRequest("patchbay", NODE, "host:1", "routes", 2, Claim.EMPTY);
        var segment = new byte[Segment.HEADER_BYTES];
        Segment.writeHeader(segment, FrameType.DATA, 1, 2, 3);
        var samples = new HashMap<String, byte[]>();
        samples.put("handshake", request.toMessage("nonce").encode());
        samples.put("open", ProtocolChannels.openRequest(1, new ChannelKey("routes", 2)).encode());
        samples.put("segment", segment);
        samples.put("envelope", NetworkPath.envelope(FrameType.FORWARD, "n2"));
        samples.put(
                "status-keys",
                new TreeSet<>(ClusterLinkManager.STATUS_KEYS).toString().getBytes(UTF_8));
        for (Field type : FrameType.class.getFields()) {
            if (type.getType() == byte.class) {
                samples.put("type-" + type.getName(), new byte[] {type.getByte(null)});
                assertThat(FrameType.isUnknown(type.getByte(null))).isFalse();
            }
        }

        var frozen = new FrozenSamples("link");
        frozen.assertUnchanged(samples);
        for (Map<String, byte[]> version : frozen.ofSupportedVersions()) {
            byte[] handshake = version.get("handshake");
            assertThat(
                            HandshakeRequest.parse(
                                    ControlMessage.decode(handshake, 0, handshake.length)))
                    .usingRecursiveComparison()
                    .ignoringFields("versions")
                    .isEqualTo(request);
        }
    }

    @Test
    void negotiatesHighestCommonVersion() {
        var release = new ProtocolVersions(4, 5);

        assertThat(release.negotiate(new ProtocolVersions(3, 4))).hasValue(4);
        assertThat(release.negotiate(new ProtocolVersions(4, 6))).hasValue(5);
        assertThat(release.negotiate(new ProtocolVersions(2, 3))).isEmpty();
        assertThat(release.negotiate(new ProtocolVersions(6, 7))).isEmpty();
    }
}
