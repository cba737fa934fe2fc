package io.patchbay.cli.command;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Declares a command or a group of commands, and translates it into picocli's model. */
public final class Command {
    private static final String PROGRAM = "patchbay";
    private static final int HELP_WIDTH = 100;

    /** The commands that a verb selects in a group that has no command of that name. */
    private static final Map<String, List<String>> SYNONYMS =
            Map.of(
                    "create",
                    List.of("add"),
                    "delete",
                    List.of("revoke"),
                    "remove",
                    List.of("delete", "revoke"));

    private final String name;
    private final String summary;
    private final List<String> details = new ArrayList<>();
    private final List<String> examples = new ArrayList<>();
    private final List<Option> options = new ArrayList<>();
    private final List<Option> connectionOptions = new ArrayList<>();
    private final Map<String, Command> subcommands = new LinkedHashMap<>();
    private final Map<String, List<Command>> sections = new LinkedHashMap<>();
    private final Map<Option, ArgSpec> specs = new HashMap<>();
    private @Nullable Action action;

    /** The implementation of a command. It reports failures with {@link CommandException}. */
    @FunctionalInterface
    public interface Action {
        void run(Invocation invocation) throws IOException, InterruptedException;
    }

    private Command(String name, String summary) {
        this.name = name;
        this.summary = summary;
    }

    /**
     * @param summary one sentence for the list of commands
     */
    public static Command of(String name, String summary) {
        return new Command(name, summary);
    }

    /** Returns a command that only has subcommands. */
    public static Command group(String name, String summary, Command... subcommands) {
        return new Command(name, summary).subcommands(List.of(subcommands));
    }

    public Command subcommands(List<Command> added) {
        added.forEach(command -> subcommands.put(command.name, command));
        return this;
    }

    /** Adds subcommands that the help lists under a heading. All or none must have a heading. */
    public Command section(String heading, Command... added) {
        sections.put(heading, List.of(added));
        return subcommands(List.of(added));
    }

    /** Adds a paragraph to the help. */
    public Command details(String paragraph) {
        details.add(paragraph);
        return this;
    }

    /** Adds examples, each of which is the text that follows the name of this command. */
    public Command example(String... arguments) {
        examples.addAll(List.of(arguments));
        return this;
    }

    /** Starts with the examples of the first two subcommands. The default has no arguments. */
    private List<String> examples() {
        var all = new ArrayList<String>();
        subcommands.values().stream()
                .limit(2)
                .forEach(command -> all.add(command.name + " " + command.examples().getFirst()));
        all.addAll(examples);
        return all.isEmpty() ? List.of("") : all;
    }

    public Command options(Option... added) {
        options.addAll(List.of(added));
        return this;
    }

    /** Adds options that the help lists in a separate section. */
    public Command connectionOptions(List<Option> added) {
        connectionOptions.addAll(added);
        return this;
    }

    public Command runs(Action implementation) {
        action = implementation;
        return this;
    }

    /** Parses the arguments, runs the selected command and returns its exit code. */
    public int execute(Environment environment, String... line) {
        String[] arguments = replaceSynonyms(line);
        Terminal terminal = environment.terminal();
        CommandLine parser =
                toCommandLine(List.of(arguments)).setOut(terminal.out()).setErr(terminal.err());
        if (!terminal.isInteractive()) {
            parser.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
        }
        try {
            ParseResult result = parser.parseArgs(arguments);
            return CommandLine.printHelpIfRequested(result) ? 0 : run(environment, result);
        } catch (ParameterException e) {
            terminal.info("patchbay: " + usageError(e));
            suggestion(e).ifPresent(name -> terminal.info("Did you mean '" + name + "'?"));
            terminal.info(
                    "See '" + e.getCommandLine().getCommandSpec().qualifiedName() + " --help'.");
            return ExitCode.USAGE.value();
        } catch (CommandException e) {
            terminal.error(e);
            return e.exitCode().value();
        } catch (ConfigException e) {
            terminal.error(CommandException.failure(e.getMessage()));
        } catch (IOException e) {
            terminal.error(CommandException.failure(describe(e)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            terminal.out().flush();
            terminal.err().flush();
        }
        return ExitCode.FAILURE.value();
    }

    private String[] replaceSynonyms(String[] line) {
        String[] arguments = line.clone();
        Command group = this;
        for (int i = 0; i < arguments.length && group != null; i++) {
            Map<String, Command> commands = group.subcommands;
            if (!commands.containsKey(arguments[i])) {
                arguments[i] =
                        SYNONYMS.getOrDefault(arguments[i], List.of()).stream()
                                .filter(commands::containsKey)
                                .findFirst()
                                .orElse(arguments[i]);
            }
            group = commands.get(arguments[i]);
        }
        return arguments;
    }

    /** Omits the value of an unknown option, which may be a password. */
    private static String usageError(ParameterException failure) {
        return unknownOption(failure)
                .map(option -> "Unknown option: '" + option + "'")
                .orElse(String.valueOf(failure.getMessage()));
    }

    private static Optional<String> unknownOption(ParameterException failure) {
        return failure instanceof UnmatchedArgumentException unmatched
                ? unmatched.getUnmatched().stream()
                        .filter(argument -> argument.startsWith("-"))
                        .map(argument -> argument.split("=", 2)[0])
                        .findFirst()
                : Optional.empty();
    }

    /** Uses the edit distance, because picocli's suggestions miss transposed letters. */
    private static Optional<String> suggestion(ParameterException failure) {
        if (!(failure instanceof UnmatchedArgumentException unmatched)
                || unmatched.getUnmatched().isEmpty()) {
            return Optional.empty();
        }
        CommandSpec spec = failure.getCommandLine().getCommandSpec();
        var names = new TreeSet<>(spec.subcommands().keySet());
        names.addAll(spec.optionsMap().keySet());
        return ConfigReader.nearMiss(unmatched.getUnmatched().getFirst(), names);
    }

    private static String describe(IOException failure) {
        return switch (failure) {
            case NoSuchFileException missing -> missing.getFile() + ": no such file";
            case AccessDeniedException denied -> denied.getFile() + ": permission denied";
            default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        };
    }

    private int run(Environment environment, ParseResult result)
            throws IOException, InterruptedException {
        if (result.hasSubcommand()) {
            ParseResult next = result.subcommand();
            return Objects.requireNonNull(subcommands.get(next.commandSpec().name()))
                    .run(environment, next);
        }
        if (action == null) {
            CommandLine group = result.commandSpec().commandLine();
            group.usage(environment.terminal().err(), group.getColorScheme());
            return ExitCode.USAGE.value();
        }
        var invocation = new Invocation(environment, specs);
        try {
            action.run(invocation);
        } catch (CommandException e) {
            throw new CommandException(
                    e.exitCode(), invocation.advise(e.getMessage()), invocation.advise(e.hint()));
        }
        return invocation.exitCode();
    }

    /**
     * Builds the picocli model. Building all of it would take longer than most commands, so it has
     * only the subcommands that the arguments select.
     *
     * @param arguments the arguments that follow this command's name; empty for the whole model
     */
    public CommandLine toCommandLine(List<String> arguments) {
        return new CommandLine(toSpec(name, arguments)).setExpandAtFiles(false);
    }

    private CommandSpec toSpec(String qualifiedName, List<String> arguments) {
        CommandSpec spec = CommandSpec.create().name(name);
        describe(spec, qualifiedName);
        int position = 0;
        for (Option option : options) {
            specs.put(option, option.toSpec(position));
            spec.add(specs.get(option));
            position += option.names().isEmpty() ? 1 : 0;
        }
        spec.addOption(
                OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Print this help.")
                        .build());
        if (!connectionOptions.isEmpty()) {
            var section =
                    ArgGroupSpec.builder()
                            .heading("%nConnection options:%n")
                            .validate(false)
                            .exclusive(false);
            connectionOptions.forEach(
                    option -> section.addArg(specs.compute(option, (key, old) -> key.toSpec(0))));
            spec.addArgGroup(section.build());
        }
        Command selected = arguments.isEmpty() ? null : subcommands.get(arguments.getFirst());
        List<String> remaining =
                selected == null ? List.of() : arguments.subList(1, arguments.size());
        for (Command command : selected == null ? subcommands.values() : List.of(selected)) {
            spec.addSubcommand(
                    command.name, command.toSpec(qualifiedName + " " + command.name, remaining));
        }
        return spec;
    }

    private String listSections() {
        int width = subcommands.keySet().stream().mapToInt(String::length).max().orElse(0);
        var text = new StringBuilder();
        sections.forEach(
                (heading, commands) -> {
                    text.append("%n%s:%n".formatted(heading));
                    for (Command command : commands) {
                        String padding = " ".repeat(width - command.name.length());
                        text.append(
                                "  %s%s  %s%n".formatted(command.name, padding, command.summary));
                    }
                });
        return text.toString();
    }

    private void describe(CommandSpec spec, String qualifiedName) {
        spec.usageMessage()
                .width(HELP_WIDTH)
                .abbreviateSynopsis(true)
                .sortOptions(false)
                .synopsisSubcommandLabel("COMMAND")
                .description(
                        Stream.concat(Stream.of(summary), details.stream().map(text -> "%n" + text))
                                .toArray(String[]::new))
                .descriptionHeading("%n")
                .parameterListHeading("%nArguments:%n")
                .optionListHeading("%nOptions:%n")
                .commandListHeading("%nCommands:%n")
                .footerHeading("%nExamples:%n")
                .footer(
                        examples().stream()
                                .map(
                                        example ->
                                                ("  " + qualifiedName + " " + example)
                                                        .stripTrailing())
                                .toArray(String[]::new));
        if (!sections.isEmpty()) {
            spec.usageMessage()
                    .commandListHeading("")
                    .sectionMap()
                    .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> listSections());
        }
        if (name.equals(PROGRAM)) {
            var exitCodes = new LinkedHashMap<String, String>();
            Stream.of(ExitCode.values())
                    .forEach(
                            code ->
                                    exitCodes.put(
                                            Integer.toString(code.value()), code.description()));
            spec.usageMessage().exitCodeListHeading("%nExit codes:%n").exitCodeList(exitCodes);
        }
    }
}
