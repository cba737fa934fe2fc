package io.patchbay.expression;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * An operator that is applied to a piped value.
 *
 * @param minArgs the minimum number of arguments
 * @param maxArgs the maximum number of arguments
 * @param pure whether the operator is deterministic, which allows constant folding
 * @param acceptsEmpty whether the operator is applied to an empty string. Otherwise, as in Bondy,
 *     an empty string passes through unchanged
 * @param parsers the parsers of the leading arguments; further arguments are passed as they are
 */
record Operator(
        String name,
        int minArgs,
        int maxArgs,
        boolean pure,
        boolean acceptsEmpty,
        List<ArgumentParser> parsers,
        ChargingFunction function) {

    /** Creates a pure operator that skips empty strings. */
    static Operator of(
            String name, int minArgs, int maxArgs, Function function, ArgumentParser... parsers) {
        return new Operator(
                name,
                minArgs,
                maxArgs,
                true,
                false,
                List.of(parsers),
                (input, arguments, evaluation) -> function.apply(input, arguments));
    }

    /** Like {@link #of}, for an operator without arguments that charges for its own memory. */
    static Operator charging(String name, ChargingFunction function) {
        return new Operator(name, 0, 0, true, false, List.of(), function);
    }

    Operator acceptingEmpty() {
        return new Operator(name, minArgs, maxArgs, pure, true, parsers, function);
    }

    Operator impure() {
        return new Operator(name, minArgs, maxArgs, false, acceptsEmpty, parsers, function);
    }

    /** Formats the allowed argument count for error messages. */
    String arity() {
        return minArgs == maxArgs ? String.valueOf(minArgs) : minArgs + " to " + maxArgs;
    }

    /**
     * Checks and converts an argument.
     *
     * @throws InvalidOperandException if the argument is invalid
     */
    @Nullable Object parseArgument(int index, @Nullable Object value) {
        return index < parsers.size() ? parsers.get(index).parse(value) : value;
    }

    /** The implementation of an operator. Must not modify its operands. */
    @FunctionalInterface
    interface Function {
        /**
         * @param arguments the arguments as returned by their parsers
         * @throws InvalidOperandException if the input or an argument is invalid
         */
        @Nullable Object apply(@Nullable Object input, List<@Nullable Object> arguments);
    }

    /** A {@link Function} with access to the budget of the evaluation. */
    @FunctionalInterface
    interface ChargingFunction {
        @Nullable Object apply(
                @Nullable Object input,
                List<@Nullable Object> arguments,
                EvaluationContext evaluation);
    }

    /**
     * Checks an argument and converts it to an immutable value. Runs at compile time if the
     * argument is constant, so that a mistake rejects the document.
     */
    @FunctionalInterface
    interface ArgumentParser {
        Object parse(@Nullable Object argument);
    }

    /** Thrown when an operand has an invalid type or value. */
    static final class InvalidOperandException extends RuntimeException {
        private static final long serialVersionUID = 1;

        InvalidOperandException(String message) {
            super(message, null, false, false);
        }
    }
}
