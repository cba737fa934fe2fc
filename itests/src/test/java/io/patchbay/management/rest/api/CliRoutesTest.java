package io.patchbay.management.rest.api;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.cli.Main;
import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.Terminal;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.commons.support.ReflectionSupport;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that each admin command sends only requests that a declared route accepts. */
@Tag("slow")
class CliRoutesTest {
    private static final Pattern ARGUMENT = Pattern.compile("'([^']*)'|\\S+");
    private static final String GROUPS =
            "patchbay (realm|user|group|grant|source|session|contract|api|bridge|cluster|backup|bundle|feature|log) .*";
    private static final String ACCEPTED = "accepted";

    @TempDir private Path base;
    private final List<String> outcomes = new CopyOnWriteArrayList<>();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/", this::bind);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void bind(HttpExchange exchange) throws IOException {
        String line = exchange.getRequestMethod() + " " + exchange.getRequestURI();
        String type = exchange.getRequestHeaders().getFirst("content-type");
        var request =
                ManagementOperationsTest.request(
                        line, type, new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        try {
            if (line.equals("POST " + GenericCallRequest.PATH)) {
                assertThat(ManagementOperationsTest.uris())
                        .contains(GenericCallRequest.of(request).procedure().toString());
            } else {
                ManagementOperationsTest.bind(request);
            }
            outcomes.add(ACCEPTED);
        } catch (RuntimeException | AssertionError e) {
            outcomes.add(line + ": " + e);
        }
        exchange.sendResponseHeaders(204, -1);
        exchange.close();
    }

    /** Returns the first example of each command, with files replaced by the standard input. */
    static Stream<String> examples() throws NoSuchMethodException {
        var tree =
                (Command)
                        ReflectionSupport.invokeMethod(
                                Main.class.getDeclaredMethod("commands"), null);
        return leaves(tree.toCommandLine(List.of()))
                .filter(command -> command.qualifiedName().matches(GROUPS))
                .filter(command -> command.findOption("--admin-url") != null)
                .map(CliRoutesTest::example);
    }

    private static String example(CommandSpec command) {
        String example =
                command.usageMessage()
                        .footer()[0]
                        .replace(" --watch", "")
                        .replaceAll("\\S+\\.(json|jar)\\b", "-")
                        .strip();
        return command.findOption("--password-file") == null
                ? example
                : example + " --password-file -";
    }

    private static Stream<CommandSpec> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec())
                : command.getSubcommands().values().stream().flatMap(CliRoutesTest::leaves);
    }

    @ParameterizedTest
    @MethodSource("examples")
    void sendsRequestsThatRoutesAccept(String example) {
        String line = example + " --admin-url http://127.0.0.1:" + server.getAddress().getPort();
        String[] arguments =
                ARGUMENT.matcher(line)
                        .results()
                        .skip(1)
                        .map(match -> match.group(match.group(1) == null ? 0 : 1))
                        .toArray(String[]::new);
        var output = new StringWriter();
        var writer = new PrintWriter(output);
        var terminal =
                new Terminal(new ByteArrayInputStream("{}".getBytes(UTF_8)), writer, writer, false);

        Main.execute(
                new Environment(base, base, Map.of("HOME", base.toString()), terminal), arguments);

        assertThat(outcomes).as("%s: %s", example, output).containsOnly(ACCEPTED);
    }
}
