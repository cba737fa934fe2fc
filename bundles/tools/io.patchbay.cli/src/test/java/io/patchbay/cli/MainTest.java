package io.patchbay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.Terminal;
import io.patchbay.support.health.ProblemKind;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

class MainTest {
    private static final Path PAGE = Path.of("../../../distribution/docs/reference/cli.md");
    private static final Pattern ARGUMENT = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");

    @TempDir private Path base;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int execute(boolean isInteractive, String line) {
        var terminal =
                new Terminal(
                        InputStream.nullInputStream(),
                        new PrintWriter(out),
                        new PrintWriter(err),
                        isInteractive);
        return Main.execute(
                new Environment(base, base, Map.of("HOME", base.toString()), terminal),
                line.split(" "));
    }

    private static Stream<CommandSpec> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec())
                : command.getSubcommands().values().stream().flatMap(MainTest::leaves);
    }

    private static Stream<CommandSpec> commands() {
        return leaves(Main.commands().toCommandLine(List.of()));
    }

    /** Throws if the line, up to a redirection or comment, is not a complete command. */
    private static void parse(String line) {
        List<String> arguments =
                ARGUMENT.matcher(line)
                        .results()
                        .map(match -> match.group())
                        .skip(1)
                        .takeWhile(word -> !word.matches("[>|#&]"))
                        .toList();
        Main.commands().toCommandLine(arguments).parseArgs(arguments.toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource({
        "realm create, realm add",
        "user create, user add",
        "bundle remove, bundle delete",
        "grant delete, grant revoke",
        "bridge link remove, bridge link delete",
        "backup create, backup create"
    })
    void acceptsSynonymsOfVerbs(String typed, String command) {
        assertThat(execute(false, typed + " --help")).isZero();
        assertThat(out.toString()).contains("Usage: patchbay " + command);
    }

    @ParameterizedTest
    @CsvSource({"user add ann --password s3cret", "user add ann --password=s3cret"})
    void omitsValueOfUnknownOption(String line) {
        assertThat(execute(false, line)).isEqualTo(2);
        assertThat(err.toString()).contains("'--password'").doesNotContain("s3cret");
    }

    @Test
    void everyCommandHasValidExample() {
        assertThat(commands())
                .allSatisfy(
                        command ->
                                assertThat(command.usageMessage().footer())
                                        .isNotEmpty()
                                        .allSatisfy(
                                                example -> {
                                                    assertThat(example.strip())
                                                            .startsWith(command.qualifiedName());
                                                    parse(example);
                                                }));
    }

    @Test
    void commandsInTheFixesOfProblemsAreValid() {
        Pattern command = Pattern.compile("'(patchbay [^']+)'");
        assertThat(
                        Stream.of(ProblemKind.values())
                                .flatMap(kind -> command.matcher(kind.fix()).results()))
                .isNotEmpty()
                .allSatisfy(match -> parse(match.group(1)));
    }

    @Test
    void documentedCommandsAreValid() throws Exception {
        assertThat(Files.readAllLines(PAGE).stream().filter(line -> line.startsWith("patchbay ")))
                .isNotEmpty()
                .allSatisfy(MainTest::parse);
    }

    @ParameterizedTest
    @CsvSource({
        "help, 0, Exit codes:",
        "run --help, 0, --port-offset",
        "help user add, 0, patchbay user add alice",
        "completion, 0, _picocli_patchbay_bridge_deadletter_replay",
        "status, 3, is not running",
        "relam list, 2, Did you mean 'realm'?",
        "user, 2, Commands:",
        "plugin new --help, 0, Usage: patchbay plugin new",
        "plugin new connector, 2, Missing required parameter",
        "grant check alice, 2, Missing required parameters",
        "user list, 3, no router is running",
        "user list --name ../other, 2, expected letters",
        "user list --context nowhere, 5, no such context",
        "user list --admin-url http://admin:secret@host, 2, without credentials",
        "user list --admin-url http://127.0.0.1 --admin-user admin, 2, --admin-password-file",
        "user list --admin-url http://127.0.0.1 --timeout 5, 2, expected a duration",
        "user add alice --admin-url http://127.0.0.1 --set meta={broken, 2, expected JSON",
        "api load missing.json --admin-url http://127.0.0.1, 1, missing.json: no such file"
    })
    void reportsOutcome(String line, int exitCode, String text) {
        assertThat(execute(false, line)).isEqualTo(exitCode);
        assertThat(out.toString() + err).contains(text).doesNotContain("Exception");
    }

    @Test
    void suggestsNoNodeThatIsStopped() throws Exception {
        Files.createDirectories(base.resolve("nodes/n1"));

        assertThat(execute(false, "cluster status")).isEqualTo(3);
        assertThat(err.toString())
                .contains("no router is running")
                .doesNotContain("n1 with --name");
    }

    @Test
    void printsTableOnTerminalAndTabsInPipe() {
        execute(false, "context add staging --url ws://staging/ws --select");

        execute(true, "context list");
        execute(false, "context list");

        assertThat(out.toString().lines())
                .containsExactly(
                        "NAME     SELECTED  URL              REALM  USER  ADMIN-URL  ADMIN-USER",
                        "local    false",
                        "staging  true      ws://staging/ws",
                        "local\tfalse\t\t\t\t\t",
                        "staging\ttrue\tws://staging/ws\t\t\t\t");
    }
}
