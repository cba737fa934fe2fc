package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.BufferedReader;
import java.util.List;

/** Verifies the signature of a webhook with the npm package {@code standardwebhooks}. */
@ExtendWith(InteropFixture.Extension.class)
class WebhooksIT {
    private static final String SECRET = "whsec_c2lnbmluZyBrZXkgb2YgdGhlIHdlYmhvb2sgdGVzdA==";

    @Test
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void libraryAcceptsRequestOnlyWithItsId(InteropFixture fixture) throws Exception {
        RunningRouter router = fixture.router();
        Process receiver =
                new ProcessBuilder(Runtimes.node(), "src/test/js/webhook-receiver.mjs", SECRET)
                        .redirectErrorStream(true)
                        .start();
        try {
            BufferedReader output = receiver.inputReader(UTF_8);
            String url = "http://127.0.0.1:" + output.readLine();
            patchbay(
                    router,
                    "bridge link add signed --connector http --set url="
                            + url
                            + " --set secret="
                            + SECRET);
            patchbay(
                    router,
                    "bridge add signed --link signed --realm realm1 --topic com.example.signed --set action.value={{event.kwargs}}");
            patchbay(router, "publish com.example.signed --realm realm1 -k customer=ada");

            assertThat(output.readLine()).isEqualTo("{\"customer\":\"ada\"}");
            assertThat(output.readLine()).isEqualTo("No matching signature found");
        } finally {
            receiver.destroyForcibly();
        }
    }

    private static void patchbay(RunningRouter router, String command) throws Exception {
        List<String> words = List.of(command.split(" "));
        ProcessBuilder builder = router.script(words.getFirst()).redirectErrorStream(true);
        builder.command().addAll(words.subList(1, words.size()));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
