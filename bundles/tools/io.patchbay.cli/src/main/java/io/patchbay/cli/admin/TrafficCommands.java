package io.patchbay.cli.admin;

import static io.patchbay.cli.admin.AdminRequest.adminCommand;

import io.patchbay.api.internal.MasterRealm;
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
import io.patchbay.support.http.PercentEncoding;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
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
                    "FIELD",
                    "Field of --json to sort by, largest first. Default: rate_in for sessions, rate for URIs.");
    private static final Option ONCE =
            Option.flag("--once", "Print once, as is done without a terminal.");
    private static final Option KIND =
            Option.of(
                    "--kind",
                    "KIND",
                    "Show only connection, login, denial, disconnect or goodbye, which is otherwise omitted.");

    private static final Table FAILURES =
            Table.of(
                    "time", "kind", "count", "node", "realm", "authid", "session", "address", "uri",
                    "reason");

    /**
     * @param path what follows {@code /traffic}, with the start of the query
     * @param member the member of the result that has the rows
     */
    private record View(String path, String member, TopLayout layout) {
        static View named(String name) {
            return switch (name) {
                case "sessions" -> new View("/sessions?", name, TopLayout.SESSIONS);
                case "uris" -> new View("/uris?", name, TopLayout.URIS);
                case "procedures" -> new View("/uris?kind=procedure&", "uris", TopLayout.URIS);
                case "topics" -> new View("/uris?kind=topic&", "uris", TopLayout.URIS);
                case "realms" -> new View("", name, TopLayout.totalsBy("realm"));
                case "nodes" -> new View("", name, TopLayout.totalsBy("node"));
                default ->
                        throw CommandException.usage(
                                "VIEW is '" + name + "', expected " + VIEW.description());
            };
        }
    }

    private TrafficCommands() {}

    public static Command top() {
        return adminCommand(
                Command.of(
                                "top",
                                "Show the busiest or slowest sessions, procedures and topics of all nodes.")
                        .details(
                                "On a terminal, the view is refreshed until you press q. Rates are per second, and 'in' is the direction from the client. See docs/guides/troubleshooting.md.")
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
        String sort = invocation.find(SORT).orElse(view.layout.defaultSort());
        if (!isLive) {
            print(
                    invocation,
                    view.layout.table(sort),
                    JsonValues.get(client.get(path), view.member));
            return;
        }
        try (var screen = new Screen(terminal)) {
            do {
                Object result = client.get(path);
                Object totals = view.path.isEmpty() ? result : client.get(totalsPath);
                List<?> items = JsonValues.asArray(JsonValues.get(result, view.member));
                screen.show(view.layout.render(items, totals, sort, screen.size()));
                warnIfIncomplete(terminal, result);
            } while (!terminal.isOutputClosed() && !screen.awaitQuit(REFRESH_INTERVAL));
        }
    }

    private static void showFailures(Invocation invocation) throws IOException {
        var connection = new Connection(invocation);
        String path =
                basePath(invocation, connection)
                        + "/failures?"
                        + query(invocation, KIND, SEARCH, LIMIT, Nodes.ALL);
        Object result = new AdminClient(invocation, connection).get(path);
        print(invocation, FAILURES, JsonValues.get(result, "failures"));
    }

    private static String basePath(Invocation invocation, Connection connection) {
        return invocation
                        .find(REALM)
                        .or(() -> connection.find(Connection.ADMIN_REALM))
                        .map(MasterRealm::resolveAlias)
                        .map(realm -> "/realms/" + PercentEncoding.encode(realm))
                        .orElse("")
                + "/traffic";
    }

    /** Returns the options that have a value as query parameters of the same names. */
    private static String query(Invocation invocation, Option... options) {
        var query = new StringJoiner("&");
        for (Option option : options) {
            String key = option.name().substring("--".length()) + "=";
            invocation.find(option).ifPresent(it -> query.add(key + PercentEncoding.encode(it)));
        }
        return query.toString();
    }

    private static void print(Invocation invocation, Table table, @Nullable Object rows) {
        Terminal terminal = invocation.terminal();
        if (!terminal.isInteractive() && !invocation.has(Option.JSON)) {
            // Columns of numbers need names, which must not disturb a script that reads the rows.
            terminal.err().println(String.join("\t", table.titles()));
            terminal.err().flush();
        }
        table.print(invocation, JsonValues.asArray(rows));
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
