package io.patchbay.management.wamp;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.session.Identity;
import io.patchbay.json.Json;
import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.testsupport.ClusterCodecContract;
import io.patchbay.wamp.Uri;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

class CallFrameTest extends ClusterCodecContract {

    CallFrameTest() {
        super("management");
    }

    @Override
    protected Map<String, byte[]> samples() {
        var caller = new StubCaller(Uri.of("shop"), Identity.ofUser("joe", "test"), "denied");
        var call = new ManagementCall(caller, caller.realm(), Map.of("a", 1L), Map.of("b", true));
        return Map.of(
                "request",
                frame(true, NodeCalls.toRequest("bondy.some.get", call)),
                "response",
                frame(false, Map.of("args", List.of(1L), "kwargs", Map.of())));
    }

    private static byte[] frame(boolean isRequest, Object message) {
        byte[] json = Json.canonical(message);
        return new CallFrame(isRequest, 7, "shop", 0, json.length, ByteBuffer.wrap(json)).encode();
    }

    @Override
    protected Optional<byte[]> reencode(byte[] message, Consumer<UnknownData> onSkipped) {
        return UnknownData.decode(ByteBuffer.wrap(message), CallFrame::read, onSkipped)
                .map(CallFrame::encode);
    }
}
