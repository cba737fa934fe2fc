package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.BufferedReader;
import java.util.List;

@ExtendWith(InteropFixture.Extension.class)
class ShutdownIT {
    private static final int CLIENTS = 4;

    @Test
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void javaScriptClientsRetryAfterShutdown(InteropFixture fixture) throws Exception {
        String node = Runtimes.node();
        try (var router = fixture.start("router-that-ends")) {
            Process clients =
                    new ProcessBuilder(
                                    node,
                                    "src/test/js/reconnect.mjs",
                                    router.url(Transport.WEBSOCKET),
                                    router.url(Transport.LONG_POLL),
                                    Integer.toString(router.port("rawsocket-default")))
                            .redirectErrorStream(true)
                            .start();
            try (BufferedReader output = clients.inputReader()) {
                assertThat(nextEvents(output))
                        .hasSize(CLIENTS)
                        .allMatch(line -> line.endsWith("joined"));

                router.terminate();

                assertThat(nextEvents(output))
                        .hasSize(CLIENTS)
                        .allMatch(line -> line.endsWith("retries"));
                assertThat(router.exitCode()).isZero();
            } finally {
                clients.destroyForcibly();
            }
        }
    }

    private static List<String> nextEvents(BufferedReader output) {
        return output.lines().filter(line -> line.startsWith("client ")).limit(CLIENTS).toList();
    }
}
