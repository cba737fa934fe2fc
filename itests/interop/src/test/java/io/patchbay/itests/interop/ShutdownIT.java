package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.opentest4j.TestAbortedException;

import java.util.ArrayList;
import java.util.List;

@ExtendWith(InteropFixture.Extension.class)
class ShutdownIT {

    @Test
    void sendsGoodbyeToAllClientsOnShutdown(InteropFixture fixture) {
        try (var router = fixture.start("router-that-ends")) {
            List<Client> clients = joinAll(fixture, router);

            router.terminate();

            for (Client client : clients) {
                String expected =
                        client.variant().library().exposesCloseReason()
                                ? "wamp.close.system_shutdown"
                                : "";
                assertThat(client.awaitCloseReason())
                        .as("%s", client.variant())
                        .isEqualTo(expected);
            }
            assertThat(router.exitCode()).isZero();
        }
    }

    private static List<Client> joinAll(InteropFixture fixture, RunningRouter router) {
        var clients = new ArrayList<Client>();
        for (ClientVariant variant : ClientVariant.all().toList()) {
            try {
                clients.add(fixture.join(variant, router, "realm1"));
            } catch (TestAbortedException e) {
                System.err.println("Skipping " + variant + ": " + e.getMessage());
            }
        }
        return clients;
    }
}
