package io.patchbay.cli.admin;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Screen;
import io.patchbay.cli.command.Table;
import io.patchbay.cli.command.Terminal;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.Connection;
import io.patchbay.json.JsonValues;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.http.PercentEncoding;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands that show the busiest sessions and URIs, and recent failures. */
public final class TrafficCommands {
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(2);

    private static final Option REALM =
            Option.of(
                    "-r --realm",
                    "REALM",
                    "Show only this realm. Default: all realms, or that of --admin-realm.");
    private static final Option SEARCH =
            Option.of("--search", "TEXT", "Show only the entries that contain this text.");
    private static final Option LIMIT =
            Option.of("--limit", "N", "Maximum number of entries.").withDefault("20");
    private static final Option VIEW =
            Option.parameter("VIEW", "sessions, uris, procedures, topics, realms or nodes.")
                    .withDefault("sessions");
    private static final Option SORT =
            Option.of(
                    "-s --sort",
                    "COLUMN",
                    "Column to sort by, largest first. Default: rate_in for sessions, rate for URIs.");
    private static final Option ONCE =
            Option.flag("--once", "Print once, as is done without a terminal.");
    private static final Option KIND =
            Option.of(
                    "--kind",
                    "KIND",
                    "Show only connection, login, denial, disconnect or goodbye, which is otherwise omitted.");

    private static final Table SESSIONS =
            Table.of(
                    "session",
                    "realm",
                    "authid",
                    "node",
                    "rate_in",
                    "rate_out",
                    "byte_rate_in",
                    "byte_rate_out",
                    "queue_bytes",
                    "dropped",
                    "pending_calls",
                    "pending_invocations",
                    "age");
    private static final Table URIS =
            Table.of(
                    "realm",
                    "kind",
                    "uri",
                    "rate",
                    "byte_rate",
                    "error_rate",
                    "mean_ms",
                    "max_ms",
                    "count",
                    "errors",
                    "last_error");
    private static final Table FAILURES =
            Table.of(
                    "time", "kind", "count", "node", "realm", "authid", "session", "address", "uri",
                    "reason");
    private static final List<String> TOTALS =
            List.of(
                    "sessions",
                    "calls",
                    "call_errors",
                    "publications",
                    "task_ms",
                    "payload_bytes",
                    "dropped",
                    "denials",
                    "failed_logins",
                    "disconnects");

    /**
     * @param path what follows {@code /traffic}, with the start of the query
     * @param member the member of the result that has the rows
     */
    private record View(String path, String member, Table table) {
        static View named(String name) {
            return switch (name) {
                case "sessions" -> new View("/sessions?", name, SESSIONS);
                case "uris" -> new View("/uris?", name, URIS);
                case "procedures" -> new View("/uris?kind=procedure&", "uris", URIS);
                case "topics" -> new View("/uris?kind=topic&", "uris", URIS);
                case "realms" -> new View("", name, totalsBy("realm"));
                case "nodes" -> new View("", name, totalsBy("node"));
                default ->
                        throw CommandException.usage(
                                "VIEW is '" + name + "', expected " + VIEW.description());
            };
        }

        String defaultSort() {
            return switch (member) {
                case "sessions" -> "rate_in";
                case "uris" -> "rate";
                default -> "publications";
            };
        }

        TopLayout layout() {
            return switch (member) {
                case "sessions" -> TopLayout.SESSIONS;
                case "uris" -> TopLayout.URIS;
                default -> TopLayout.totalsBy(table.columns().getFirst());
            };
        }

        private static Table totalsBy(String column) {
            return new Table(Stream.concat(Stream.of(column), TOTALS.stream()).toList());
        }
    }

    private TrafficCommands() {}

    public static Command top() {
        return adminCommand(
                Command.of(
                                "top",
                                "Show the busiest or slowest sessions, procedures and topics of all nodes.")
                        .details(
                                "On a terminal, the view is refreshed until you press q. Rates are per second, and 'in' is the direction from the client. See docs/guides/traffic.md.")
                        .example(
                                "",
                                "--sort queue_bytes",
                                "procedures --sort mean_ms",
                                "procedures --sort error_rate --realm com.example.shop")
                        .options(VIEW, SORT, SEARCH, LIMIT, ONCE, REALM, Nodes.ALL)
                        .runs(TrafficCommands::showTop));
    }

    public static Command failures() {
        return adminCommand(
                Command.of(
                                "failures",
                                "List the recent failed logins, denials and disconnects of all nodes.")
                        .details("The newest is first. Equal failures are merged and counted.")
                        .example("--search alice", "--kind denial --realm com.example.shop")
                        .options(KIND, SEARCH, LIMIT, REALM, Nodes.ALL)
                        .runs(TrafficCommands::showFailures));
    }

    static Command adminCommand(Command command) {
        return command.options(Option.JSON)
                .connectionOptions(Connection.ADMIN_OPTIONS)
                .connectionOptions(List.of(Connection.TIMEOUT));
    }

    private static void showTop(Invocation invocation) throws IOException, InterruptedException {
        View view = View.named(invocation.get(VIEW));
        if (view.path.isEmpty() && Stream.of(SORT, SEARCH, LIMIT).anyMatch(invocation::has)) {
            throw CommandException.usage(
                    "--sort, --search and --limit do not apply to " + view.member);
        }
        var connection = new Connection(invocation);
        String base = basePath(invocation, connection);
        String totalsPath = base + "?" + query(invocation, Nodes.ALL);
        String path =
                view.path.isEmpty()
                        ? totalsPath
                        : base + view.path + query(invocation, SORT, SEARCH, LIMIT, Nodes.ALL);
        Terminal terminal = invocation.terminal();
        boolean isLive =
                terminal.isInteractive() && !invocation.has(ONCE) && !invocation.has(Option.JSON);
        var client = new AdminClient(invocation, connection);
        if (!isLive) {
            print(invocation, view, client.get(path));
            return;
        }
        String sort = invocation.find(SORT).orElse(view.defaultSort());
        try (var screen = new Screen(terminal)) {
            do {
                Object result = client.get(path);
                Object totals = view.path.isEmpty() ? result : client.get(totalsPath);
                List<?> items = JsonValues.asArray(JsonValues.get(result, view.member));
                screen.show(view.layout().render(items, totals, sort, screen.size()));
                warnIfIncomplete(terminal, result);
            } while (!terminal.isOutputClosed() && !screen.awaitQuit(REFRESH_INTERVAL));
        }
    }

    private static void showFailures(Invocation invocation) throws IOException {
        var connection = new Connection(invocation);
        var view = new View("/failures?", "failures", FAILURES);
        String path =
                basePath(invocation, connection)
                        + view.path
                        + query(invocation, KIND, SEARCH, LIMIT, Nodes.ALL);
        print(invocation, view, new AdminClient(invocation, connection).get(path));
    }

    private static String basePath(Invocation invocation, Connection connection) {
        return invocation
                        .find(REALM)
                        .or(() -> connection.find(Connection.ADMIN_REALM))
                        .map(RealmDirectory::resolveAlias)
                        .map(realm -> "/realms/" + PercentEncoding.encode(realm))
                        .orElse("")
                + "/traffic";
    }

    /** Returns the options that have a value as query parameters of the same names. */
    private static String query(Invocation invocation, Option... options) {
        return Stream.of(options)
                .flatMap(
                        option ->
                                invocation
                                        .find(option)
                                        .map(
                                                value ->
                                                        option.name().substring("--".length())
                                                                + "="
                                                                + PercentEncoding.encode(value))
                                        .stream())
                .collect(Collectors.joining("&"));
    }

    private static void print(Invocation invocation, View view, @Nullable Object result) {
        Terminal terminal = invocation.terminal();
        if (!terminal.isInteractive() && !invocation.has(Option.JSON)) {
            // Columns of numbers need names, which must not disturb a script that reads the rows.
            terminal.err().println(String.join("\t", view.table.columns()));
            terminal.err().flush();
        }
        view.table.print(invocation, JsonValues.asArray(JsonValues.get(result, view.member)));
    }

    static void warnIfIncomplete(Terminal terminal, @Nullable Object result) {
        String nodes = Values.text(result, "unanswered_nodes");
        if (!nodes.isEmpty()) {
            terminal.info("Warning: the result lacks the nodes " + nodes + ".");
        }
    }

    /**
     * Returns a session with its traffic, or without if that is unavailable to this user or node.
     */
    static Object sessionWithTraffic(AdminRequest.Call call) throws IOException {
        Map<String, @Nullable Object> session = JsonValues.toMap(call.send("GET"));
        int start = call.path().lastIndexOf("/sessions/");
        try {
            String path =
                    call.path().substring(0, start) + "/traffic" + call.path().substring(start);
            JsonValues.toMap(call.client().get(path)).forEach(session::putIfAbsent);
            session.remove("unanswered_nodes");
        } catch (CommandException e) {
            call.invocation()
                    .terminal()
                    .info("Warning: the traffic is not shown: " + e.getMessage());
        }
        return session;
    }
}
