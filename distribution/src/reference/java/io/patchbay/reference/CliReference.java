package io.patchbay.reference;

import static io.patchbay.reference.ReferenceEntry.code;
import static io.patchbay.reference.ReferenceEntry.row;
import static io.patchbay.reference.ReferenceEntry.tableHeader;

import io.patchbay.cli.Main;
import io.patchbay.cli.command.Command;

import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the command reference from the picocli model that also prints {@code --help}. */
final class CliReference {
    private static final String OPTIONS = tableHeader("Option", "Description");

    /** The number of commands from which an option that they share is described only once. */
    private static final int COMMON_OPTION_USES = 5;

    private CliReference() {}

    static List<ReferenceEntry> entries() throws ReflectiveOperationException {
        var commands = Main.class.getDeclaredMethod("commands");
        commands.setAccessible(true);
        var tree = (Command) commands.invoke(null);
        CommandLine root = tree.toCommandLine(List.of());
        var entries = new ArrayList<ReferenceEntry>();
        root.getCommandSpec()
                .usageMessage()
                .exitCodeList()
                .forEach(
                        (code, meaning) ->
                                entries.add(
                                        new ReferenceEntry(
                                                "exit codes",
                                                tableHeader("Exit code", "Meaning"),
                                                row(code, meaning))));
        String index = tableHeader("Command", "Description");
        root.getSubcommands()
                .forEach(
                        (name, command) ->
                                entries.add(
                                        new ReferenceEntry(
                                                "index",
                                                index,
                                                row(
                                                        "[`%s`](#patchbay-%s)"
                                                                .formatted(name, name),
                                                        command.getCommandSpec()
                                                                .usageMessage()
                                                                .description()[0]))));
        descendants(root)
                .flatMap(command -> command.options().stream())
                .filter(option -> option.group() != null)
                .map(CliReference::optionRow)
                .distinct()
                .forEach(
                        row -> entries.add(new ReferenceEntry("connection options", OPTIONS, row)));
        List<String> common = commonOptionRows(root);
        common.forEach(row -> entries.add(new ReferenceEntry("common options", OPTIONS, row)));
        descendants(root)
                .map(command -> section(command, common))
                .forEach(section -> entries.add(new ReferenceEntry("commands", "", section)));
        return entries;
    }

    /** Returns one row per name, so an option with several meanings gets its most frequent one. */
    private static List<String> commonOptionRows(CommandLine root) {
        var usesByName = new LinkedHashMap<String, Map<String, Integer>>();
        for (CommandSpec command : descendants(root).toList()) {
            for (ArgSpec argument : ownArguments(command)) {
                if (argument instanceof OptionSpec option) {
                    usesByName
                            .computeIfAbsent(option.longestName(), name -> new LinkedHashMap<>())
                            .merge(optionRow(option), 1, Integer::sum);
                }
            }
        }
        return usesByName.values().stream()
                .flatMap(
                        uses -> uses.entrySet().stream().max(Map.Entry.comparingByValue()).stream())
                .filter(uses -> uses.getValue() >= COMMON_OPTION_USES)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the arguments of a command, except the connection options and {@code --help}. */
    private static List<ArgSpec> ownArguments(CommandSpec command) {
        return command.args().stream()
                .filter(argument -> argument.group() == null)
                .filter(argument -> !(argument instanceof OptionSpec option && option.usageHelp()))
                .toList();
    }

    private static Stream<CommandSpec> descendants(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .flatMap(
                        child ->
                                Stream.concat(
                                        Stream.of(child.getCommandSpec()), descendants(child)));
    }

    private static String section(CommandSpec command, List<String> commonRows) {
        String name = command.qualifiedName();
        var blocks = new ArrayList<String>();
        blocks.add("#".repeat(Math.min(name.split(" ").length + 1, 4)) + " " + name + "\n");
        blocks.add(text(command.usageMessage().description()) + "\n");
        if (command.subcommands().isEmpty()) {
            String parameters =
                    command.positionalParameters().stream()
                            .map(parameter -> " " + syntax(parameter))
                            .collect(Collectors.joining());
            var usage = new StringBuilder(name);
            var rows = new StringBuilder();
            for (ArgSpec argument : ownArguments(command)) {
                String row = optionRow(argument);
                if (argument instanceof OptionSpec option && commonRows.contains(row)) {
                    usage.append(" [").append(syntax(option).replaceFirst("^-., ", "")).append(']');
                } else {
                    rows.append(row);
                }
            }
            blocks.add("Usage: " + code(usage + " [OPTIONS]" + parameters) + "\n");
            if (!rows.isEmpty()) {
                blocks.add(tableHeader("Argument", "Description") + rows);
            }
            blocks.add(
                    "```sh\n"
                            + String.join("\n", command.usageMessage().footer()).stripIndent()
                            + "\n```\n");
        }
        return String.join("\n", blocks) + "\n";
    }

    private static String optionRow(ArgSpec argument) {
        return row(code(syntax(argument)), text(argument.description()));
    }

    private static String syntax(ArgSpec argument) {
        String value = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names())
                    + (option.arity().max() > 0 ? " " + value : "");
        }
        return argument.arity().min() > 0 ? value : "[" + value + "]";
    }

    /** Converts plain help text to one line of Markdown. */
    private static String text(String[] lines) {
        return String.join(" ", lines)
                .replace("%n", " ")
                .replaceAll("\\s+", " ")
                .replace("<", "&lt;")
                .replace("*", "\\*")
                .replaceAll("(?<![\\w-])--[a-z][a-z-]*", "`$0`");
    }
}
