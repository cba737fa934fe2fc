package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Runs the example in {@code docs/concepts/security.md}. */
class SecurityExampleIT {
    private static final Path PAGE = Path.of("../distribution/docs/concepts/security.md");

    @TempDir private Path folder;

    @Test
    void documentedExampleEnforcesRolePermissions() throws Exception {
        try (var router = RouterProcess.in(folder)) {
            Files.writeString(router.etc("realms.json"), block("json"));
            router.start();
            int port = router.port("rawsocket-default");
            try (Client ann = join(port, "ann", "change me soon")) {
                assertThat(call(ann, 1, "com.example.shop.order.place"))
                        .isEqualTo("wamp.error.no_such_procedure");

                run(block("sh"), router);

                ann.expect(Wamp.GOODBYE);
            }
            try (Client ann = join(port, "ann", "a much better one");
                    Client bob = join(port, "bob", "another secret")) {
                assertThat(call(ann, 1, "com.example.shop.close"))
                        .isEqualTo("wamp.error.not_authorized");
                assertThat(call(ann, 2, "com.example.shop.order.place"))
                        .isEqualTo("wamp.error.no_such_procedure");
                assertThat(call(bob, 1, "com.example.shop.close"))
                        .isEqualTo("wamp.error.no_such_procedure");
            }
        }
    }

    /** Returns the page's only code block in the given language. */
    private static String block(String language) throws IOException {
        var blocks =
                Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                        .matcher(Files.readString(PAGE))
                        .results()
                        .toList();
        assertThat(blocks).as("%s code blocks", language).hasSize(1);
        return blocks.getFirst().group(1);
    }

    private void run(String commands, RouterProcess router)
            throws IOException, InterruptedException {
        Path output = folder.resolve("printed.txt");
        var shell =
                router.script("")
                        .command("bash", "-e", "-c", commands)
                        .directory(Path.of(System.getProperty("patchbay.distribution")).toFile())
                        .redirectOutput(output.toFile());
        Process process = shell.start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    private static Client join(int port, String authid, String password) throws IOException {
        Client client =
                Client.wrap(RawSocketClientConnection.connect(port, Format.JSON), Format.JSON);
        client.send(
                Wamp.HELLO,
                "com.example.shop",
                Map.of(
                        "roles",
                        Map.of("caller", Map.of()),
                        "authmethods",
                        List.of("password"),
                        "authid",
                        authid));
        client.expect(Wamp.CHALLENGE);
        client.send(Wamp.AUTHENTICATE, password, Map.of());
        client.expect(Wamp.WELCOME);
        return client;
    }

    private static Object call(Client client, int request, String procedure) throws IOException {
        client.send(Wamp.CALL, request, Map.of(), procedure);
        return client.expect(Wamp.ERROR).get(4);
    }
}
