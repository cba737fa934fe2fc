package io.patchbay.cli.command;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

import java.util.List;

/**
 * An option or a positional parameter. Commands use the same instance to declare it and to read its
 * value.
 *
 * @param names the option's names, of which the last is canonical; empty for a positional parameter
 * @param label the placeholder of the value; empty for a flag
 * @param defaultValue the value if the option is absent; {@code null} for none
 */
public record Option(
        List<String> names,
        String label,
        String description,
        boolean isRequired,
        boolean isRepeatable,
        @Nullable String defaultValue) {

    /** Selects JSON output. */
    public static final Option JSON = flag("--json", "Print JSON.");

    /**
     * @param names the names, separated by spaces
     */
    public static Option of(String names, String label, String description) {
        return new Option(List.of(names.split(" ")), label, description, false, false, null);
    }

    public static Option flag(String names, String description) {
        return of(names, "", description);
    }

    /** Returns a required positional parameter. */
    public static Option parameter(String label, String description) {
        return new Option(List.of(), label, description, true, false, null);
    }

    public Option required() {
        return new Option(names, label, description, true, isRepeatable, defaultValue);
    }

    public Option optional() {
        return new Option(names, label, description, false, isRepeatable, defaultValue);
    }

    public Option repeatable() {
        return new Option(names, label, description, isRequired, true, defaultValue);
    }

    public Option withDefault(String value) {
        return new Option(names, label, description, false, isRepeatable, value);
    }

    /** Returns the canonical name of an option, or the label of a positional parameter. */
    public String name() {
        return names.isEmpty() ? label : names.getLast();
    }

    /**
     * @param position the index of a positional parameter
     */
    ArgSpec toSpec(int position) {
        String help =
                description
                        + (isRepeatable && !names.isEmpty() ? " Repeatable." : "")
                        + (defaultValue == null ? "" : " Default: " + defaultValue + ".");
        Class<?> type =
                label.isEmpty() ? boolean.class : isRepeatable ? String[].class : String.class;
        if (names.isEmpty()) {
            String arity = (isRequired ? "1.." : "0..") + (isRepeatable ? "*" : "1");
            return PositionalParamSpec.builder()
                    .paramLabel(label)
                    .description(help)
                    .type(type)
                    .index(position + (isRepeatable ? "..*" : ""))
                    .arity(arity)
                    .required(isRequired)
                    .build();
        }
        OptionSpec.Builder option =
                OptionSpec.builder(names.toArray(String[]::new))
                        .description(help)
                        .type(type)
                        .required(isRequired);
        return (label.isEmpty() ? option : option.paramLabel(label)).build();
    }
}
