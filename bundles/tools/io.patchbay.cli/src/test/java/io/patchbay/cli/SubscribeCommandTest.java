package io.patchbay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Terminal;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Runs {@code subscribe --from} against a scripted RawSocket router. */
@Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
class SubscribeCommandTest {
    private static final String WELCOME = "[2, 1, {'roles': {'dealer': {}}}]";
    private static final String PAGE =
            "[50, 1, {}, [{'position': '%1$s', 'events': [{'timestamp': '2026-01-31T12:00:00Z',"
                    + " 'topic': 't', 'args': ['%1$s'], 'kwargs': {}}]}]]";

    @TempDir private Path base;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void resumesAfterPrintedEventsUntilLoginIsRefused() throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            CompletableFuture<Integer> exitCode = subscribe(server.getLocalPort());

            serve(server, WELCOME, PAGE.formatted("a"), "[6, {}, 'wamp.close.system_shutdown']");
            serve(server, "[3, {}, 'wamp.error.unavailable']");
            List<String> received = serve(server, WELCOME, PAGE.formatted("b"));
            serve(server, "[3, {}, 'wamp.error.authentication_failed']");

            assertThat(exitCode.get()).as("%s", err).isEqualTo(ExitCode.DENIED.value());
            assertThat(received.getLast()).contains("\"after\":\"a\"");
            assertThat(out.toString().lines()).containsExactly("t\ta", "t\tb");
            assertThat(err.toString()).contains("--from b");
        }
    }

    private CompletableFuture<Integer> subscribe(int port) {
        var terminal =
                new Terminal(
                        InputStream.nullInputStream(),
                        new PrintWriter(out),
                        new PrintWriter(err),
                        false);
        var environment = new Environment(base, base, Map.of("HOME", base.toString()), terminal);
        String line = "subscribe t --from earliest --realm r --url rs://127.0.0.1:" + port;
        return CompletableFuture.supplyAsync(
                () -> Main.execute(environment, line.split(" ")), Thread::startVirtualThread);
    }

    /** Answers the first messages of one connection, disconnects, and returns those messages. */
    private static List<String> serve(ServerSocket server, String... responses) throws IOException {
        try (Socket socket = server.accept()) {
            var input = new DataInputStream(socket.getInputStream());
            var output = new DataOutputStream(socket.getOutputStream());
            output.writeInt(input.readInt());
            var received = new ArrayList<String>();
            for (String response : responses) {
                received.add(new String(input.readNBytes(input.readInt()), UTF_8));
                output.writeInt(response.length());
                output.writeBytes(response.replace('\'', '"'));
            }
            socket.shutdownOutput();
            input.readAllBytes(); // closing with unread data would reset the connection
            return received;
        }
    }
}
