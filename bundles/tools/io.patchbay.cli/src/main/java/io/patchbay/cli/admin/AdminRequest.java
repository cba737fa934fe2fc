package io.patchbay.cli.admin;

import io.patchbay.api.internal.MasterRealm;
import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Table;
import io.patchbay.cli.command.Terminal;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.Connection;
import io.patchbay.json.Json;
import io.patchbay.json.JsonValues;
import io.patchbay.support.http.PercentEncoding;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Declares a command that is one request to the admin API. A {@code {realm}} in the path becomes
 * the option {@code --realm}, and every other placeholder a positional parameter.
 */
final class AdminRequest {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");
    private static final int PAGE_SIZE = 1000;
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);
    private static final Option FILE =
            Option.of(
                    "-f --file",
                    "FILE",
                    "JSON document with further fields; - for standard input.");
    private static final Option SET =
            Option.of(
                            "-s --set",
                            "KEY=VALUE",
                            "Set a field, or clear it with null. A text field takes VALUE as typed, and others as JSON. Dots in KEY separate nested fields.")
                    .repeatable();
    static final Option YES = Option.flag("-y --yes", "Do not ask for confirmation on a terminal.");
    private static final Option CLUSTER =
            Option.flag(
                    "--cluster",
                    "Change all nodes, one at a time, and undo the changes if one fails.");
    private static final Option WATCH =
            Option.flag("-w --watch", "Print the list again whenever it changes.");
    private static final Option LIMIT =
            Option.of("--limit", "N", "Maximum number of entries; 0 for all.").withDefault("0");

    private final Command command;
    private final String method;
    private final String path;
    private final Map<String, Option> placeholders = new LinkedHashMap<>();
    private final Map<String, Option> query = new LinkedHashMap<>();
    private final List<BodyStep> bodyEditors = new ArrayList<>();
    private boolean usesRealm;
    private boolean printsProgress;
    private @Nullable Table table;
    private @Nullable String pageKey;
    private @Nullable String question;
    private @Nullable String successMessage;
    private @Nullable String nextSteps;
    private @Nullable Exchange exchange;
    private @Nullable Renderer renderer;
    private Rollout.@Nullable Kind rollout;
    private @Nullable Option upload;

    /** The state of one execution. */
    record Call(Invocation invocation, AdminClient client, String path, @Nullable Object body) {
        /** Sends the declared body to the declared path, with the given method. */
        @Nullable Object send(String method) throws IOException {
            return client.send(method, path, body);
        }
    }

    /** Sets fields of the request body. */
    @FunctionalInterface
    interface BodyEditor {
        void edit(Invocation invocation, Connection connection, Map<String, @Nullable Object> body)
                throws IOException;
    }

    /** Like {@link BodyEditor}, but may query the router. */
    @FunctionalInterface
    private interface BodyStep {
        void edit(Call call, Connection connection, Map<String, @Nullable Object> body)
                throws IOException;
    }

    /** Produces the result of a command that needs more than one plain request. */
    @FunctionalInterface
    interface Exchange {
        @Nullable Object run(Call call) throws IOException, InterruptedException;
    }

    /** Prints a result, unless {@code --json} is given. */
    @FunctionalInterface
    interface Renderer {
        void print(Invocation invocation, @Nullable Object result);
    }

    private AdminRequest(String method, String name, String path, String summary) {
        this.command = Command.of(name, summary);
        this.method = method;
        this.path = path;
        for (String placeholder :
                PLACEHOLDER.matcher(path).results().map(match -> match.group(1)).toList()) {
            if (placeholder.equals("realm")) {
                usesRealm = true;
            } else {
                Option parameter =
                        Option.parameter(
                                placeholder.toUpperCase(Locale.ROOT), describe(placeholder, path));
                placeholders.put(placeholder, parameter);
                command.options(parameter);
            }
        }
    }

    static AdminRequest get(String name, String path, String summary) {
        return new AdminRequest("GET", name, path, summary);
    }

    static AdminRequest post(String name, String path, String summary) {
        return new AdminRequest("POST", name, path, summary);
    }

    static AdminRequest put(String name, String path, String summary) {
        return new AdminRequest("PUT", name, path, summary);
    }

    static AdminRequest delete(String name, String path, String summary) {
        return new AdminRequest("DELETE", name, path, summary);
    }

    private static String describe(String placeholder, String path) {
        return switch (placeholder) {
            case "uri" ->
                    path.contains("/history/")
                            ? "Topic or pattern of the rule."
                            : "URI of the realm.";
            case "id" -> "ID, as the list shows it.";
            case "session", "subscription", "api", "document" ->
                    "ID of the " + placeholder.replace("api", "API") + ".";
            case "topic" -> "Topic of the room.";
            case "revision" -> "Revision number.";
            default -> "Name of the " + placeholder + ".";
        };
    }

    AdminRequest details(String paragraph) {
        command.details(paragraph);
        return this;
    }

    AdminRequest example(String arguments) {
        command.example(arguments);
        return this;
    }

    AdminRequest options(Option... options) {
        command.options(options);
        return this;
    }

    /** Adds {@code --node} to a request that by default concerns the connected node. */
    AdminRequest onNode() {
        return query("node", Nodes.ONE);
    }

    /** Adds {@code --node} to a request that by default concerns all nodes. */
    AdminRequest onAllNodes() {
        return query("node", Nodes.ALL);
    }

    /** Adds {@code --node} and {@code --cluster} to a request that changes one node. */
    AdminRequest rollsOut(Rollout.Kind kind) {
        rollout = kind;
        return onNode().options(CLUSTER);
    }

    /** Sends the jar that a parameter names as the body. */
    AdminRequest uploads(Option file) {
        upload = file;
        return options(file);
    }

    /** Passes an option as a query parameter. */
    AdminRequest query(String parameter, Option option) {
        query.put(parameter, option);
        return options(option);
    }

    /**
     * Passes an option as the field at a dot-separated path of the body; a repeatable one as an
     * array.
     */
    AdminRequest field(String field, Option option) {
        return options(option)
                .body((invocation, connection, body) -> setField(invocation, option, field, body));
    }

    private static void setField(
            Invocation invocation,
            Option option,
            String field,
            Map<String, @Nullable Object> body) {
        if (invocation.has(option)) {
            String text = String.join(",", invocation.all(option));
            Values.put(body, field, option.isRepeatable() ? List.of(text.split(",")) : text);
        }
    }

    /** Passes a parameter as the field that names a new object, unless the document has it. */
    AdminRequest namedBy(String field, String label, String description) {
        return field(
                field, Option.parameter(label, description + "; optional with --file.").optional());
    }

    AdminRequest body(BodyEditor editor) {
        bodyEditors.add((call, connection, body) -> editor.edit(call.invocation, connection, body));
        return this;
    }

    /** Accepts a whole body with {@code --file}, and single fields with {@code --set}. */
    AdminRequest document() {
        bodyEditors.add((call, connection, body) -> applyAssignments(call, body));
        return options(FILE, SET);
    }

    /**
     * Like {@link #document}, for a request that replaces the whole object: without a file, the
     * current object is edited.
     */
    AdminRequest editsCurrentDocument() {
        return options(FILE, SET)
                .exchange(
                        call -> {
                            Map<String, @Nullable Object> body =
                                    call.invocation.has(FILE)
                                            ? readFile(call.invocation)
                                            : JsonValues.toMap(call.client.get(call.path));
                            applyAssignments(call, body);
                            return call.client.send(method, call.path, body);
                        });
    }

    /**
     * Makes {@code --set FIELD.KEY=VALUE} keep the other members of an object that the request
     * replaces as a whole. Requires {@link #document}.
     */
    AdminRequest keepsMembersOf(String field) {
        return exchange(
                call -> {
                    Map<String, @Nullable Object> body = JsonValues.toMap(call.body);
                    boolean setsMember =
                            call.invocation.all(SET).stream()
                                    .anyMatch(pair -> pair.startsWith(field + "."));
                    if (setsMember && !call.invocation.has(FILE)) {
                        String resource = call.path.split("\\?", 2)[0];
                        body.put(field, JsonValues.get(call.client.get(resource), field));
                        applyAssignments(call, body);
                    }
                    return call.client.send(method, call.path, body);
                });
    }

    private static Map<String, @Nullable Object> readFile(Invocation invocation)
            throws IOException {
        return Values.parseObject(
                invocation.get(FILE), invocation.terminal().read(invocation.get(FILE)));
    }

    private static void applyAssignments(Call call, Map<String, @Nullable Object> body)
            throws IOException {
        new Assignments(call.client, body).apply(call.invocation.all(SET));
    }

    /** Adds the option {@code --realm} to a request whose path has no realm. */
    AdminRequest inRealm() {
        usesRealm = true;
        return this;
    }

    /** Prints the result, an array, as a {@link Table}. */
    AdminRequest columns(String... columns) {
        table = Table.of(columns);
        return options(WATCH);
    }

    /**
     * Fetches the list in pages, each starting after the given member of the previous one's last
     * entry.
     */
    AdminRequest pagedBy(String key) {
        pageKey = key;
        return options(LIMIT);
    }

    /** Asks for confirmation on a terminal. The question may contain the path's placeholders. */
    AdminRequest confirm(String text) {
        question = text;
        return options(YES);
    }

    /**
     * Prints a message instead of the result. It may contain the path's placeholders, {@code
     * {result}} and members of the result.
     */
    AdminRequest done(String message) {
        successMessage = message;
        return this;
    }

    /**
     * Appends text to the message of {@link #done}, unless {@code --file} supplied the object,
     * which may then be complete.
     */
    AdminRequest nextSteps(String text) {
        nextSteps = text;
        return this;
    }

    AdminRequest exchange(Exchange custom) {
        exchange = custom;
        return this;
    }

    /** Omits the spinner, because the exchange prints its own progress. */
    AdminRequest printsProgress() {
        printsProgress = true;
        return this;
    }

    AdminRequest renderer(Renderer custom) {
        renderer = custom;
        return this;
    }

    private Command build() {
        if (usesRealm) {
            command.options(Connection.REALM);
        }
        return adminCommand(command).runs(this::run);
    }

    /** Adds the options of every command that uses the admin API. */
    static Command adminCommand(Command command) {
        return command.options(Option.JSON)
                .connectionOptions(Connection.ADMIN_OPTIONS)
                .connectionOptions(List.of(Connection.TIMEOUT));
    }

    private void run(Invocation invocation) throws IOException, InterruptedException {
        var connection = new Connection(invocation);
        if (invocation.has(WATCH)) {
            watch(invocation, connection);
            return;
        }
        Map<String, String> values = placeholderValues(invocation, connection);
        Call call = prepare(invocation, connection);
        if (question != null && !invocation.has(YES)) {
            String text = fill(question, values::get);
            invocation
                    .terminal()
                    .confirm(invocation.has(CLUSTER) ? text.replace("?", " on all nodes?") : text);
        }
        if (rollout != null && invocation.has(CLUSTER)) {
            rollOut(call, rollout, values.getOrDefault("bundle", ""));
            return;
        }
        Object result;
        try {
            Terminal.Task<Optional<Object>> request = () -> Optional.ofNullable(fetch(call));
            result =
                    printsProgress
                            ? fetch(call)
                            : invocation
                                    .terminal()
                                    .withProgress("Waiting for the router", request)
                                    .orElse(null);
            checkEffect(invocation, result);
        } catch (CommandException e) {
            // A realm in the body is only stored, so it does not explain an error.
            boolean usesDefaultRealm =
                    path.contains("{realm}") && !invocation.has(Connection.REALM);
            throw usesDefaultRealm ? withRealmHint(e, connection) : e;
        }
        if (successMessage == null || invocation.has(Option.JSON)) {
            print(invocation, result);
        } else {
            if (!(result instanceof Map<?, ?> members && members.containsKey("result"))) {
                values.put("result", Values.text(result));
            }
            String message =
                    nextSteps == null || invocation.has(FILE)
                            ? successMessage
                            : successMessage + " " + invocation.advise(nextSteps);
            String text = fill(message, key -> values.getOrDefault(key, Values.text(result, key)));
            invocation.terminal().println(MasterRealm.withAlias(text));
        }
    }

    private void rollOut(Call call, Rollout.Kind kind, String bundle) throws IOException {
        if (call.invocation.has(Nodes.ONE)) {
            throw CommandException.usage("--cluster and --node cannot be combined");
        }
        Terminal terminal = call.invocation.terminal();
        Map<String, @Nullable Object> results =
                new Rollout(call.client::send, kind, terminal::info)
                        .run(bundle, method, call.path, call.body);
        if (call.invocation.has(Option.JSON)) {
            terminal.println(Json.indented(results));
        } else if (results.isEmpty()) {
            terminal.println("All nodes already have this change.");
        } else {
            terminal.println("Completed on " + String.join(", ", results.keySet()) + ".");
        }
    }

    private Map<String, String> placeholderValues(Invocation invocation, Connection connection) {
        var values = new HashMap<>(Map.of("realm", connection.realm()));
        placeholders.forEach((name, parameter) -> values.put(name, invocation.get(parameter)));
        values.computeIfPresent("uri", (name, realm) -> MasterRealm.resolveAlias(realm));
        return values;
    }

    /** Names the realm that was used, because a forgotten option is a common cause of errors. */
    private static CommandException withRealmHint(CommandException error, Connection connection) {
        boolean mayBeWrongRealm =
                error.exitCode() == ExitCode.NOT_FOUND || error.exitCode() == ExitCode.FAILURE;
        return mayBeWrongRealm && error.hint().isEmpty()
                ? new CommandException(
                        error.exitCode(),
                        error.getMessage(),
                        "The realm was " + connection.realm() + "; select another with --realm.")
                : error;
    }

    /**
     * Fails if a request to remove access changed nothing, and warns if it had a partial effect.
     */
    private static void checkEffect(Invocation invocation, @Nullable Object result) {
        if (JsonValues.get(result, "changed") instanceof Boolean isChanged
                && JsonValues.get(result, "message") instanceof String message) {
            if (!isChanged) {
                throw new CommandException(ExitCode.NOT_FOUND, "nothing was changed: " + message);
            }
            invocation.terminal().info("Warning: " + message);
        }
    }

    private static String fill(String template, Function<String, String> values) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(match -> Matcher.quoteReplacement(values.apply(match.group(1))));
    }

    private Call prepare(Invocation invocation, Connection connection) throws IOException {
        var client = new AdminClient(invocation, connection);
        Map<String, String> values = placeholderValues(invocation, connection);
        var target =
                new StringBuilder(
                        fill(path, name -> PercentEncoding.encode(values.getOrDefault(name, ""))));
        for (var parameter : query.entrySet()) {
            invocation
                    .find(parameter.getValue())
                    .ifPresent(value -> appendQuery(target, parameter.getKey(), value));
        }
        if (upload != null) {
            byte[] jar = invocation.terminal().read(invocation.get(upload));
            return new Call(invocation, client, target.toString(), jar);
        }
        Map<String, @Nullable Object> body =
                invocation.has(FILE) && !bodyEditors.isEmpty()
                        ? readFile(invocation)
                        : new LinkedHashMap<>();
        var call =
                new Call(
                        invocation, client, target.toString(), bodyEditors.isEmpty() ? null : body);
        for (BodyStep editor : bodyEditors) {
            editor.edit(call, connection, body);
        }
        return call;
    }

    private static StringBuilder appendQuery(StringBuilder target, String parameter, String value) {
        return target.append(target.indexOf("?") < 0 ? '?' : '&')
                .append(parameter)
                .append('=')
                .append(PercentEncoding.encode(value));
    }

    private @Nullable Object fetch(Call call) throws IOException, InterruptedException {
        if (exchange != null) {
            return exchange.run(call);
        }
        return pageKey == null
                ? call.send(method)
                : fetchPages(call, pageKey, call.invocation.getLong(LIMIT));
    }

    /** Fetches up to {@code limit} entries, or all if it is 0. */
    static List<Object> fetchPages(Call call, String key, long limit) throws IOException {
        var items = new ArrayList<Object>();
        while (limit == 0 || items.size() < limit) {
            long size = limit == 0 ? PAGE_SIZE : Math.min(PAGE_SIZE, limit - items.size());
            StringBuilder target =
                    appendQuery(new StringBuilder(call.path), "limit", Long.toString(size));
            if (!items.isEmpty()) {
                appendQuery(target, "after", Values.text(items.getLast(), key));
            }
            List<?> page = JsonValues.asArray(call.client.get(target.toString()));
            items.addAll(page);
            // A page of large entries can be short without being the last.
            if (page.isEmpty()) {
                break;
            }
        }
        return items;
    }

    private void print(Invocation invocation, @Nullable Object result) {
        if (renderer != null && !invocation.has(Option.JSON)) {
            renderer.print(invocation, result);
        } else if (table != null) {
            table.print(invocation, JsonValues.asArray(result));
        } else if (result != null) {
            invocation.terminal().println(Json.indented(result));
        }
    }

    /**
     * Polls until the process ends, and survives a restart of the router after the first response.
     */
    private void watch(Invocation invocation, Connection connection)
            throws IOException, InterruptedException {
        Terminal terminal = invocation.terminal();
        Object shown = null;
        while (!terminal.isOutputClosed()) {
            String time = "%tT".formatted(LocalTime.now());
            try {
                Object result = fetch(prepare(invocation, connection));
                Object rows = Objects.requireNonNull(table).rows(JsonValues.asArray(result));
                if (!rows.equals(shown)) {
                    terminal.info((shown == null ? "" : "\n") + time);
                    print(invocation, result);
                }
                shown = rows;
            } catch (CommandException e) {
                if (shown == null) {
                    throw e;
                } else if (!e.getMessage().equals(shown)) {
                    terminal.info("\n" + time + " " + e.getMessage());
                }
                shown = e.getMessage();
            }
            Thread.sleep(WATCH_INTERVAL);
        }
    }

    /** Returns a group of commands. */
    static Command group(String name, String summary, AdminRequest... requests) {
        return Command.group(
                name,
                summary,
                Stream.of(requests).map(AdminRequest::build).toArray(Command[]::new));
    }
}
