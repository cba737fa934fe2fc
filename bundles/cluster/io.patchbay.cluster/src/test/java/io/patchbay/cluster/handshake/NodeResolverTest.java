package io.patchbay.cluster.handshake;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;

class NodeResolverTest {
    private static final String ADDRESS = "n2.test:1";
    private static final InetSocketAddress OLD =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    private static final InetSocketAddress MOVED =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 2);

    private final CompletableFuture<InetSocketAddress> answer = new CompletableFuture<>();
    private final NodeResolver resolver = new NodeResolver(address -> answer.join());

    @Test
    void fallsBackToLastAddressOfTheNodeIfLookupFails() {
        answer.complete(InetSocketAddress.createUnresolved("n2.test", 1));
        resolver.remember("n2", OLD);

        assertThat(resolver.resolve("n2", ADDRESS)).isEqualTo(OLD);
        assertThat(resolver.resolve("n3", ADDRESS).isUnresolved()).isTrue();
    }

    @Test
    void usesLateAnswerForNextAttempt() {
        resolver.remember("n2", OLD);
        assertThat(resolver.resolve("n2", ADDRESS)).isEqualTo(OLD);

        answer.complete(MOVED);

        await().until(() -> resolver.rememberIfUnknown("n2", OLD).equals(MOVED));
    }
}
