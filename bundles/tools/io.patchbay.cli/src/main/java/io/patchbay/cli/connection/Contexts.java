package io.patchbay.cli.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Values;
import io.patchbay.json.Json;
import io.patchbay.json.JsonValues;
import io.patchbay.support.disk.PrivateFiles;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The saved contexts, which are named sets of connection options in a file that only its owner can
 * read.
 */
final class Contexts {
    /** The built-in context, which has no options and therefore selects the local router. */
    static final String LOCAL = "local";

    private final Path file;
    private final Map<String, @Nullable Object> contexts;
    private String selected;

    Contexts(Environment environment) throws IOException {
        Path home = Path.of(environment.variable("HOME").orElse(System.getProperty("user.home")));
        file =
                environment
                        .variable("XDG_CONFIG_HOME")
                        .map(Path::of)
                        .orElse(home.resolve(".config"))
                        .resolve("patchbay/contexts.json");
        Object document =
                Files.exists(file)
                        ? Values.parseObject(file.toString(), Files.readAllBytes(file))
                        : null;
        contexts = JsonValues.toMap(JsonValues.get(document, "contexts"));
        selected = JsonValues.get(document, "selected") instanceof String name ? name : LOCAL;
    }

    String selected() {
        return selected;
    }

    List<String> names() {
        return Stream.concat(Stream.of(LOCAL), contexts.keySet().stream().sorted()).toList();
    }

    /** Returns the options of a context by name, without the leading dashes. */
    Map<String, @Nullable Object> get(String name) {
        if (!name.equals(LOCAL) && !contexts.containsKey(name)) {
            throw new CommandException(
                    ExitCode.NOT_FOUND,
                    "no such context: " + name,
                    "The contexts are: " + String.join(", ", names()));
        }
        return JsonValues.toMap(contexts.get(name));
    }

    void put(String name, Map<String, String> options) throws IOException {
        requireSaved(name);
        contexts.put(name, options);
        save();
    }

    void select(String name) throws IOException {
        get(name);
        selected = name;
        save();
    }

    void remove(String name) throws IOException {
        requireSaved(name);
        get(name);
        contexts.remove(name);
        select(selected.equals(name) ? LOCAL : selected);
    }

    private static void requireSaved(String name) {
        if (name.equals(LOCAL)) {
            throw CommandException.usage("the context '" + LOCAL + "' is built in");
        }
    }

    private void save() throws IOException {
        String json =
                Json.indented(new TreeMap<>(Map.of("selected", selected, "contexts", contexts)));
        PrivateFiles.writeAtomically(file, (json + "\n").getBytes(UTF_8));
    }
}
