package io.patchbay.cli.connection;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Table;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The {@code context} commands. */
public final class ContextCommands {
    private static final Option NAME = Option.parameter("NAME", "Name of the context.");
    private static final Option SELECT = Option.flag("--select", "Also make it the default.");
    private static final List<Option> SAVED =
            Stream.of(List.of(Connection.REALM), Connection.WAMP_OPTIONS, Connection.ADMIN_OPTIONS)
                    .flatMap(List::stream)
                    .distinct()
                    .filter(option -> !option.equals(Connection.CONTEXT))
                    .toList();

    private ContextCommands() {}

    public static Command context() {
        return Command.group(
                "context",
                "Save connection options for remote routers.",
                Command.of("add", "Save or replace a context.")
                        .details("A context stores the paths of secret files, never the secrets.")
                        .example(
                                "prod --admin-url https://router:18081 --admin-user admin --select")
                        .options(NAME, SELECT)
                        .connectionOptions(SAVED)
                        .runs(ContextCommands::add),
                Command.of("list", "List the contexts.")
                        .options(Option.JSON)
                        .runs(ContextCommands::list),
                Command.of("select", "Set the default context; 'local' is the router on this host.")
                        .example("local")
                        .options(NAME)
                        .runs(
                                invocation ->
                                        new Contexts(invocation.environment())
                                                .select(invocation.get(NAME))),
                Command.of("delete", "Delete a context.")
                        .example("prod")
                        .options(NAME)
                        .runs(
                                invocation ->
                                        new Contexts(invocation.environment())
                                                .remove(invocation.get(NAME))));
    }

    private static void add(Invocation invocation) throws IOException {
        var options = new TreeMap<String, String>();
        for (Option option : SAVED) {
            for (String value : invocation.all(option)) {
                boolean isPath = option.label().equals("FILE") && !value.equals("-");
                if (option.label().equals("URL")) {
                    Connection.parseUrl(option, value);
                }
                options.put(
                        Connection.key(option),
                        isPath ? Path.of(value).toAbsolutePath().toString() : value);
            }
        }
        var contexts = new Contexts(invocation.environment());
        contexts.put(invocation.get(NAME), options);
        if (invocation.has(SELECT)) {
            contexts.select(invocation.get(NAME));
        }
        invocation.terminal().info("Saved context " + invocation.get(NAME) + ".");
    }

    private static void list(Invocation invocation) throws IOException {
        var contexts = new Contexts(invocation.environment());
        var rows = new ArrayList<Object>();
        for (String name : contexts.names()) {
            Map<String, @Nullable Object> row = contexts.get(name);
            row.put("name", name);
            row.put("selected", name.equals(contexts.selected()));
            rows.add(row);
        }
        Table.of("name", "selected", "url", "realm", "user", "admin-url", "admin-user")
                .print(invocation, rows);
    }
}
