package io.patchbay.cli.admin;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Terminal;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.Connection;
import io.patchbay.json.JsonValues;
import io.patchbay.support.http.PercentEncoding;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command {@code trace}, which starts a trace on all nodes and polls its steps. */
public final class TraceCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private static final Option URI =
            Option.parameter("URI", "Procedure, topic or pattern; '*' for all.").optional();
    private static final Option USER =
            Option.of("-u --user", "NAME", "Trace what this user sends and receives.");
    private static final Option SESSION =
            Option.of("--session", "ID", "Trace what this session sends and receives.");
    private static final Option DURATION =
            Option.of("--duration", "DURATION", "Time after which the trace ends, at most 10m.")
                    .withDefault("60s");
    private static final Option PAYLOADS =
            Option.flag(
                    "--payloads",
                    "Also show arguments. Requires the permission patchbay.read_payloads.");
    private static final Option COUNT =
            Option.of("-n --count", "N", "Exit after this many steps; 0 for no limit.")
                    .withDefault("0");

    private final Invocation invocation;
    private final Terminal terminal;
    private final AdminClient client;
    private final String realm;
    private boolean isStopped;

    private TraceCommand(Invocation invocation) throws IOException {
        var connection = new Connection(invocation);
        this.invocation = invocation;
        this.terminal = invocation.terminal();
        this.client = new AdminClient(invocation, connection);
        this.realm = connection.realm();
    }

    public static Command command() {
        return AdminRequest.adminCommand(
                Command.of(
                                "trace",
                                "Follow the messages of a user, session or URI through all nodes.")
                        .details(
                                "Prints each step: received, allowed or denied and by which rule, intercepted, routed, filtered, unmatched, bridged, answered or dropped. With --json, each step is one line.")
                        .example(
                                "com.example. --realm com.example.shop",
                                "--user alice --duration 5m --payloads")
                        .options(
                                URI,
                                USER,
                                SESSION,
                                SecurityCommands.MATCH,
                                DURATION,
                                PAYLOADS,
                                COUNT,
                                Connection.REALM)
                        .runs(invocation -> new TraceCommand(invocation).run()));
    }

    private void run() throws IOException, InterruptedException {
        String traces = "/realms/" + PercentEncoding.encode(realm) + "/traces";
        long count = invocation.getLong(COUNT);
        Object started = client.send("POST", traces, request());
        String path = traces + "/" + Values.text(started, "id");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(path)));
        try {
            terminal.info(
                    "Tracing in realm %s for %s (press Ctrl-C to stop)"
                            .formatted(realm, invocation.get(DURATION)));
            follow(path, count == 0 ? Long.MAX_VALUE : count);
        } finally {
            stop(path);
        }
    }

    private Map<String, Object> request() {
        if (Stream.of(URI, USER, SESSION).noneMatch(invocation::has)) {
            throw CommandException.usage(
                    "expected a URI, --user or --session; '*' traces everything");
        }
        var request = new HashMap<String, Object>();
        invocation.find(URI).ifPresent(uri -> request.put("uri", uri));
        invocation.find(SecurityCommands.MATCH).ifPresent(match -> request.put("match", match));
        invocation.find(USER).ifPresent(user -> request.put("authid", user));
        if (invocation.has(SESSION)) {
            request.put("session", invocation.getLong(SESSION));
        }
        request.put("duration", invocation.getDuration(DURATION).toSeconds());
        if (invocation.has(PAYLOADS)) {
            request.put("payloads", true);
        }
        return request;
    }

    private void follow(String path, long count) throws IOException, InterruptedException {
        long remaining = count;
        Object previous = Map.of("cursor", "", "skipped", 0L, "running", true);
        while (Boolean.TRUE.equals(JsonValues.get(previous, "running"))
                && remaining > 0
                && !terminal.isOutputClosed()) {
            Thread.sleep(POLL_INTERVAL);
            Object page =
                    client.get(
                            path
                                    + "?after="
                                    + PercentEncoding.encode(Values.text(previous, "cursor")));
            List<?> steps = JsonValues.asArray(JsonValues.get(page, "steps"));
            steps.stream().limit(remaining).forEach(this::print);
            remaining -= steps.size();
            if (differs(previous, page, "skipped")) {
                terminal.info(
                        "Warning: "
                                + Values.text(page, "skipped")
                                + " steps were skipped so far; narrow the filter.");
            }
            if (differs(previous, page, "unanswered_nodes")) {
                TrafficCommands.warnIfIncomplete(terminal, page);
            }
            previous = page;
        }
    }

    private static boolean differs(@Nullable Object before, @Nullable Object after, String member) {
        return !Values.text(before, member).equals(Values.text(after, member));
    }

    private void print(Object step) {
        if (invocation.has(Option.JSON)) {
            terminal.println(Values.json(step));
            return;
        }
        Instant time = Instant.ofEpochMilli(Long.parseLong(Values.text(step, "time")));
        Stream<String> parts =
                Stream.of(
                        "%1$tT.%1$tL".formatted(time.atZone(ZoneId.systemDefault())),
                        Values.text(step, "node"),
                        "%-8s".formatted(Values.text(step, "step")),
                        Values.text(step, "authid") + "/" + Values.text(step, "session"),
                        (Values.text(step, "action") + " " + Values.text(step, "uri")).strip(),
                        peer(step),
                        Values.text(step, "detail"),
                        Values.text(step, "payload"));
        terminal.println(
                Terminal.escape(
                        parts.filter(part -> !part.isEmpty()).collect(Collectors.joining("  "))));
    }

    private static String peer(Object step) {
        String direction = Values.text(step, "step").equals("answered") ? "<- " : "-> ";
        if (JsonValues.get(step, "peer_node") != null) {
            return direction + "node " + Values.text(step, "peer_node");
        }
        return JsonValues.get(step, "peer_session") == null
                ? ""
                : direction
                        + Values.text(step, "peer_authid")
                        + "/"
                        + Values.text(step, "peer_session");
    }

    /** Runs when the command ends or the process gets a signal, whichever is first. */
    private synchronized void stop(String path) {
        if (isStopped) {
            return;
        }
        isStopped = true;
        try {
            client.send("DELETE", path, null);
        } catch (IOException | CommandException e) {
            terminal.info(
                    "Warning: the trace could not be stopped and ends by itself: "
                            + e.getMessage());
        }
    }
}
