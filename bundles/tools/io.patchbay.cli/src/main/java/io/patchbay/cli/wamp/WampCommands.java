package io.patchbay.cli.wamp;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Terminal;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.Connection;
import io.patchbay.json.JsonValues;
import io.patchbay.spi.realm.UriPatterns;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The commands {@code call}, {@code publish}, {@code subscribe} and {@code register}. */
public final class WampCommands {
    private static final Option PROCEDURE = Option.parameter("PROCEDURE", "URI of the procedure.");
    private static final Option TOPIC = Option.parameter("TOPIC", "URI of the topic.");
    private static final Option ARGS =
            Option.parameter("ARG", "Positional argument: JSON, or else a string.")
                    .optional()
                    .repeatable();
    private static final Option KWARG =
            Option.of("-k --kwarg", "KEY=VALUE", "Keyword argument: JSON, or else a string.")
                    .repeatable();
    private static final Option FILE =
            Option.of(
                    "-f --file", "FILE", "JSON object with args and kwargs; - for standard input.");
    private static final Option OPTION =
            Option.of(
                            "-o --option",
                            "KEY=VALUE",
                            "WAMP option of the request, such as disclose_me=true.")
                    .repeatable();
    private static final Option MATCH =
            Option.of("-m --match", "POLICY", "How the URI matches: exact, prefix or wildcard.");
    private static final Option REPEAT =
            Option.of("-n --count", "N", "Number of requests; 0 for no limit.").withDefault("1");
    private static final Option INTERVAL =
            Option.of("--interval", "DURATION", "Pause between requests.").withDefault("0s");
    private static final Option LIMIT =
            Option.of("-n --count", "N", "Exit after this many messages; 0 for no limit.")
                    .withDefault("0");
    private static final Option REPLY =
            Option.of("--reply", "VALUE", "Return this value: JSON, or else a string.");
    private static final Option COMMAND =
            Option.of(
                    "--command",
                    "COMMAND",
                    "Run this shell command with the args and kwargs as JSON on its standard input, and return its output.");

    private WampCommands() {}

    /** The part of a command that uses the session. */
    @FunctionalInterface
    private interface SessionAction {
        void run(Invocation invocation, WampSession session)
                throws IOException, InterruptedException;
    }

    public static Command call() {
        return command(
                Command.of("call", "Call a procedure and print its result.")
                        .details(
                                "A single result is printed by itself. Progressive results are printed as they arrive.")
                        .example(
                                "com.example.add 2 3",
                                "com.example.order -k item=tea -k 'size={\"grams\": 250}' --user alice")
                        .options(PROCEDURE, ARGS, KWARG, FILE, REPEAT, INTERVAL),
                "call",
                PROCEDURE,
                WampCommands::call);
    }

    public static Command publish() {
        return command(
                Command.of("publish", "Publish an event and wait for the acknowledgement.")
                        .example(
                                "com.example.news hello",
                                "com.example.tick --count 10 --interval 1s -o retain=true")
                        .options(TOPIC, ARGS, KWARG, FILE, REPEAT, INTERVAL),
                "publish",
                TOPIC,
                WampCommands::publish);
    }

    public static Command subscribe() {
        return command(
                Command.of("subscribe", "Print the events of a topic.")
                        .details(
                                "With --from or --durable, the topic needs a history rule. The command then reconnects by itself, and prints every event or fails with wamp.error.history_gap; see docs/guides/resuming.md.")
                        .example(
                                "com.example. --match prefix",
                                "com.example.news --count 1 --json --url wss://router.example.com/ws",
                                "com.example.orders --from earliest",
                                "com.example.orders --durable billing --from latest --user alice")
                        .options(TOPIC, MATCH, LIMIT, HistoryReader.FROM, HistoryReader.DURABLE),
                "subscribe",
                TOPIC,
                WampCommands::subscribe);
    }

    public static Command register() {
        return command(
                Command.of(
                                "register",
                                "Provide a procedure that by default returns its arguments, and print its invocations.")
                        .example(
                                "com.example.echo",
                                "com.example.price --reply 42",
                                "com.example.add --command \"jq '.args | add'\"")
                        .options(PROCEDURE, REPLY, COMMAND, MATCH, LIMIT),
                "register",
                PROCEDURE,
                WampCommands::register);
    }

    private static Command command(
            Command command, String permission, Option uri, SessionAction action) {
        return command.options(OPTION, Connection.REALM, Option.JSON)
                .connectionOptions(Connection.WAMP_OPTIONS)
                .connectionOptions(List.of(Connection.TIMEOUT))
                .runs(
                        invocation ->
                                run(
                                        invocation,
                                        permission + " " + quote(invocation.get(uri)),
                                        action));
    }

    /**
     * @param request the permission and the URI, for a hint if they are denied
     */
    private static void run(Invocation invocation, String request, SessionAction action)
            throws IOException, InterruptedException {
        var connection = new Connection(invocation);
        URI url = connection.url(Connection.URL, "websocket", "rawsocket");
        try (var session = join(invocation, connection, url)) {
            action.run(invocation, session);
        } catch (WampErrorException e) {
            if (invocation.has(Option.JSON)) {
                Map<String, Object> error = e.arguments().toJson();
                error.put("error", e.uri());
                invocation.terminal().println(Values.json(error));
            }
            throw explain(e, invocation, connection, request);
        }
    }

    /** Maps an error to an exit code and suggests the command that helps to diagnose it. */
    private static CommandException explain(
            WampErrorException error, Invocation invocation, Connection connection, String action) {
        return switch (error.uri()) {
            case "wamp.error.authorization_failed", "wamp.error.authentication_failed" ->
                    new CommandException(
                            ExitCode.DENIED,
                            error.getMessage(),
                            "The router's log says why. On its host, run: patchbay doctor");
            case "wamp.error.not_authorized", "wamp.error.authorization_denied" -> {
                String check =
                        "grant check "
                                + quote(connection.find(Connection.USER).orElse("anonymous"))
                                + " "
                                + action
                                + invocation.find(MATCH).map(" --match "::concat).orElse("");
                String note =
                        HistoryReader.isRequested(invocation)
                                ? "Resuming also needs wamp.call on "
                                        + HistoryReader.PROCEDURE
                                        + ". "
                                : "";
                yield new CommandException(
                        ExitCode.DENIED,
                        error.getMessage(),
                        note + "To find out why, run: " + suggestion(check, connection));
            }
            case "wamp.error.history_unavailable" ->
                    new CommandException(
                            ExitCode.NOT_FOUND,
                            error.getMessage(),
                            "List the rules with: " + suggestion("history list", connection));
            case "wamp.error.history_gap" -> explainGap(error);
            case "wamp.error.no_such_procedure" ->
                    new CommandException(
                            ExitCode.NOT_FOUND,
                            error.getMessage(),
                            "List the procedures with: "
                                    + suggestion("session registrations", connection));
            default -> CommandException.failure(error.getMessage());
        };
    }

    private static CommandException explainGap(WampErrorException gap) {
        Map<?, ?> positions = gap.arguments().kwargs();
        return new CommandException(
                ExitCode.FAILURE,
                gap.uri() + ": " + Values.text(gap.arguments().args()),
                "To continue with the oldest retained event, use --from "
                        + Values.text(positions, "oldest")
                        + "\nTo continue with new events, use --from "
                        + Values.text(positions, "position"));
    }

    private static WampSession join(Invocation invocation, Connection connection, URI url)
            throws IOException, InterruptedException {
        try {
            return WampSession.open(
                    url,
                    connection.tls(url),
                    connection.realm(),
                    Credentials.of(connection),
                    invocation.getDuration(Connection.TIMEOUT));
        } catch (WampErrorException e) {
            throw explainAbort(e, connection.realm());
        }
    }

    /** Maps the reason of an ABORT to an exit code and a hint. */
    static CommandException explainAbort(WampErrorException abort, String realm) {
        String message = "cannot join realm " + realm + ": " + abort.getMessage();
        if (abort.uri().equals("wamp.error.no_such_realm")) {
            return new CommandException(
                    ExitCode.NOT_FOUND, message, "List the realms with: patchbay realm list");
        }
        if (abort.uri().equals("wamp.error.unavailable")) {
            return new CommandException(
                    ExitCode.FAILURE,
                    message,
                    "Try again later. On the router's host, run: patchbay doctor");
        }
        return new CommandException(
                abort.uri().matches(".*(auth|principal|role).*")
                        ? ExitCode.DENIED
                        : ExitCode.FAILURE,
                message,
                "The router's log says why. Check the credentials, and that a source allows the method and address: "
                        + "patchbay source list --realm "
                        + realm);
    }

    private static String quote(String uri) {
        return uri.matches("[\\w.-]+") ? uri : "'" + uri + "'";
    }

    private static String suggestion(String command, Connection connection) {
        return "patchbay " + command + " --realm " + connection.realm();
    }

    private static void call(Invocation invocation, WampSession session)
            throws IOException, InterruptedException {
        Terminal terminal = invocation.terminal();
        Arguments arguments = arguments(invocation);
        Map<String, @Nullable Object> options = options(invocation);
        options.putIfAbsent("receive_progress", true);
        Consumer<Arguments> printer =
                result -> {
                    String text =
                            invocation.has(Option.JSON)
                                    ? Values.json(result.toJson())
                                    : result.format(terminal.isInteractive());
                    if (!text.isEmpty()) {
                        terminal.println(text);
                    }
                };
        for (long i = 0; awaitTurn(invocation, i); i++) {
            printer.accept(session.call(invocation.get(PROCEDURE), options, arguments, printer));
        }
    }

    private static void publish(Invocation invocation, WampSession session)
            throws IOException, InterruptedException {
        Arguments arguments = arguments(invocation);
        String topic = invocation.get(TOPIC);
        for (long i = 0; awaitTurn(invocation, i); i++) {
            long publication = session.publish(topic, options(invocation), arguments);
            invocation
                    .terminal()
                    .println(
                            invocation.has(Option.JSON)
                                    ? Values.json(Map.of("publication", publication))
                                    : "Published event " + publication + " to " + topic + ".");
        }
    }

    /** Returns whether to send another request, after the pause that precedes it. */
    private static boolean awaitTurn(Invocation invocation, long sent) throws InterruptedException {
        long count = invocation.getLong(REPEAT);
        Duration interval = invocation.getDuration(INTERVAL);
        if ((count > 0 && sent >= count) || invocation.terminal().isOutputClosed()) {
            return false;
        }
        Thread.sleep(sent == 0 ? Duration.ZERO : interval);
        return true;
    }

    private static void subscribe(Invocation invocation, WampSession session)
            throws IOException, InterruptedException {
        String topic = checkPattern(invocation, TOPIC);
        if (HistoryReader.isRequested(invocation)) {
            if (invocation.has(OPTION)) {
                throw CommandException.usage(
                        "--option cannot be combined with --from or --durable");
            }
            new HistoryReader(invocation, session, topic, invocation.find(MATCH).orElse("exact"))
                    .run(invocation.getLong(LIMIT));
            return;
        }
        var done = new CompletableFuture<Boolean>();
        Runnable counter = counter(invocation, done);
        session.subscribe(
                topic,
                options(invocation),
                (details, arguments) -> {
                    if (!done.isDone()) {
                        printMessage(invocation, "topic", topic, details, arguments);
                        counter.run();
                    }
                });
        invocation.terminal().info("Subscribed to " + topic + " (press Ctrl-C to stop)");
        session.runUntil(done);
    }

    /** Refuses the wildcards of other protocols, unless the URI is declared to be exact. */
    private static String checkPattern(Invocation invocation, Option parameter) {
        String uri = invocation.get(parameter);
        Optional<String> expected = UriPatterns.findForeignWildcard(Uri.of(uri));
        if (expected.isPresent() && !invocation.find(MATCH).equals(Optional.of("exact"))) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "%s is \"%s\", expected %s".formatted(parameter.name(), uri, expected.get()),
                    "Pass the policy with --match; use --match exact for a URI that contains these characters.");
        }
        return uri;
    }

    private static void register(Invocation invocation, WampSession session)
            throws IOException, InterruptedException {
        if (invocation.has(REPLY) && invocation.has(COMMAND)) {
            throw CommandException.usage("--reply and --command are mutually exclusive");
        }
        String procedure = checkPattern(invocation, PROCEDURE);
        Optional<Arguments> reply =
                invocation.find(REPLY).map(text -> Arguments.of(Values.parse(text)));
        WampSession.Callee callee =
                invocation.has(COMMAND)
                        ? new ShellCallee(
                                invocation.get(COMMAND),
                                procedure,
                                invocation.getDuration(Connection.TIMEOUT))
                        : (details, arguments) -> reply.orElse(arguments);
        var done = new CompletableFuture<Boolean>();
        session.register(
                procedure,
                options(invocation),
                (details, arguments) -> {
                    printMessage(invocation, "procedure", procedure, details, arguments);
                    return callee.invoke(details, arguments);
                },
                counter(invocation, done));
        invocation.terminal().info("Registered " + procedure + " (press Ctrl-C to stop)");
        session.runUntil(done);
    }

    /**
     * Returns a task that counts a message, and completes the future at the limit or when the
     * output is closed.
     */
    private static Runnable counter(Invocation invocation, CompletableFuture<Boolean> done) {
        long limit = invocation.getLong(LIMIT);
        var count = new AtomicLong();
        return () -> {
            if (count.incrementAndGet() == limit || invocation.terminal().isOutputClosed()) {
                done.complete(true);
            }
        };
    }

    /**
     * Prints an event or invocation on one line. Its details have the actual URI if a pattern
     * matched.
     */
    private static void printMessage(
            Invocation invocation,
            String uriKey,
            String pattern,
            Map<?, ?> details,
            Arguments arguments) {
        String uri = details.get(uriKey) instanceof String actual ? actual : pattern;
        Terminal terminal = invocation.terminal();
        if (invocation.has(Option.JSON)) {
            Map<String, Object> message = arguments.toJson();
            message.put(uriKey, uri);
            message.put("details", details);
            terminal.println(Values.json(message));
        } else {
            arguments.printLine(terminal, Instant.now(), uri);
        }
    }

    private static Map<String, @Nullable Object> options(Invocation invocation) {
        Map<String, @Nullable Object> options = Values.parsePairs(invocation.all(OPTION));
        invocation.find(MATCH).ifPresent(policy -> options.put("match", policy));
        return options;
    }

    private static Arguments arguments(Invocation invocation) throws IOException {
        Map<String, @Nullable Object> file =
                invocation.has(FILE)
                        ? Values.parseObject(
                                invocation.get(FILE),
                                invocation.terminal().read(invocation.get(FILE)))
                        : Map.of();
        if (!Set.of("args", "kwargs").containsAll(file.keySet())
                || !(file.getOrDefault("args", List.of()) instanceof List)
                || !(file.getOrDefault("kwargs", Map.of()) instanceof Map)) {
            throw CommandException.usage(
                    "--file: expected an object with the array args, the object kwargs, or both");
        }
        var args = new ArrayList<@Nullable Object>(JsonValues.asArray(file.get("args")));
        invocation.all(ARGS).forEach(text -> args.add(Values.parse(text)));
        Map<String, @Nullable Object> kwargs = JsonValues.toMap(file.get("kwargs"));
        kwargs.putAll(Values.parsePairs(invocation.all(KWARG)));
        return new Arguments(args, kwargs);
    }
}
