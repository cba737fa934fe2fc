package io.patchbay.core.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Message;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests that each node applies quotas only to its own clients. */
class ClusterQuotaTest {
    @Test
    void doesNotChargeForwardedTrafficOrRemoteRoutes() {
        List<ManualLoop> loops = ManualLoop.group(2);
        try (var first = new RouterKit(loops.subList(0, 1), "n1");
                var second = new RouterKit(loops.subList(1, 2), "n2")) {
            String realms =
                    QuotaFixture.realmWith(
                            "'quotas': {'sessions_max': 1, 'subscriptions_max': 1, 'messages_per_s': 5}");
            first.realms(realms);
            second.realms(realms);
            first.link(second);
            TestClient sender = first.join();
            TestClient receiver = second.join();
            sender.subscribe("other");
            receiver.subscribe("topic");
            receiver.register("procedure");

            sender.publish("topic");
            receiver.next(Message.Event.class);
            for (int i = 0; i < 3; i++) {
                sender.call("procedure");
                receiver.yield(receiver.next(Message.Invocation.class).request());
                sender.next(Message.Result.class);
            }

            assertThat(first.realm().quotas().report().toString()).contains("messages_total=5,");
            assertThat(second.realm().quotas().report().toString()).contains("messages_total=2,");
            sender.disconnect();
            receiver.disconnect();
            first.unlink();
        }
    }
}
