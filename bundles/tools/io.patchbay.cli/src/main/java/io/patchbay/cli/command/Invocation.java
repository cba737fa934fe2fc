package io.patchbay.cli.command;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

import picocli.CommandLine.Model.ArgSpec;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One execution of a command, with the values of its options. */
public final class Invocation {
    private static final Pattern ADVISED_COMMAND =
            Pattern.compile("(?m)(?<=')patchbay [^'\\n]+(?=')|(?<=: |^  )patchbay .+$");

    /** The advised commands that have no {@code --context}. */
    private static final Pattern LOCAL_COMMAND = Pattern.compile("^patchbay (doctor|start|status)");

    private final Environment environment;
    private final Map<Option, ArgSpec> specs;
    private int exitCode;
    private String unansweredNodes = "";

    Invocation(Environment environment, Map<Option, ArgSpec> specs) {
        this.environment = environment;
        this.specs = specs;
    }

    public Environment environment() {
        return environment;
    }

    public Terminal terminal() {
        return environment.terminal();
    }

    /** Returns whether the option is on the command line. */
    public boolean has(Option option) {
        return !all(option).isEmpty();
    }

    /** Returns the values on the command line. */
    public List<String> all(Option option) {
        ArgSpec spec = specs.get(option);
        return spec == null ? List.of() : spec.stringValues();
    }

    /** Returns the value on the command line, or else the default. */
    public Optional<String> find(Option option) {
        return all(option).stream()
                .findFirst()
                .or(() -> Optional.ofNullable(option.defaultValue()));
    }

    /** Returns the value of an option that is required or has a default. */
    public String get(Option option) {
        return find(option)
                .orElseThrow(() -> CommandException.usage(option.name() + " is required"));
    }

    /** Returns a value that must be a non-negative integer. */
    public long getLong(Option option) {
        String value = get(option);
        if (!value.matches("\\d{1,18}")) {
            throw CommandException.usage(
                    "%s %s: expected a non-negative integer".formatted(option.name(), value));
        }
        return Long.parseLong(value);
    }

    /** Returns a value that must be a duration with a unit, such as {@code 5s}. */
    public Duration getDuration(Option option) {
        try {
            ConfigReader reader = ConfigReader.of(Map.of(option.name(), get(option)));
            reader.requireDurationUnit(option.name());
            return reader.getDuration(option.name(), Duration.ZERO);
        } catch (ConfigException e) {
            throw CommandException.usage(
                    "%s %s: expected a duration such as 500ms or 5s"
                            .formatted(option.name(), get(option)));
        }
    }

    /**
     * Adds this command's {@code --context} and {@code --name} to the commands that a text advises,
     * so that they reach the same router. Such a command is quoted, or ends its line after a colon
     * or an indentation.
     */
    public String advise(String text) {
        return ADVISED_COMMAND
                .matcher(text)
                .replaceAll(
                        command -> {
                            boolean isLocal = LOCAL_COMMAND.matcher(command.group()).find();
                            String context = isLocal ? "" : asTyped("--context");
                            return "$0" + Matcher.quoteReplacement(context + asTyped("--name"));
                        });
    }

    private String asTyped(String name) {
        return specs.keySet().stream()
                .filter(option -> option.name().equals(name) && has(option))
                .map(option -> " " + name + " " + get(option))
                .findFirst()
                .orElse("");
    }

    /** Sets the exit code for a command that reports its outcome without an error message. */
    public void setExitCode(int code) {
        exitCode = code;
    }

    /** Makes the command fail after it has printed an incomplete result. Names the nodes once. */
    public void reportUnanswered(String nodes) {
        exitCode = ExitCode.FAILURE.value();
        if (!nodes.equals(unansweredNodes)) {
            unansweredNodes = nodes;
            String advice = advise(". See 'patchbay cluster status', or use --node for the cause.");
            terminal()
                    .info(
                            "The result is incomplete; no answer from: "
                                    + Terminal.escape(nodes)
                                    + advice);
        }
    }

    int exitCode() {
        return exitCode;
    }
}
