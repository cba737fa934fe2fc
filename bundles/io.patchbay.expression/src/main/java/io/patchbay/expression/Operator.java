package io.patchbay.expression;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * An operator that is applied to a piped value.
 *
 * @param minArgs the minimum number of arguments
 * @param maxArgs the maximum number of arguments
 * @param pure whether the operator is deterministic, which allows constant folding
 */
record Operator(String name, int minArgs, int maxArgs, boolean pure, Function function) {

    /** Formats the allowed argument count for error messages. */
    String arity() {
        return minArgs == maxArgs ? String.valueOf(minArgs) : minArgs + " to " + maxArgs;
    }

    /** The implementation of an operator. Must not modify its operands. */
    @FunctionalInterface
    interface Function {
        /**
         * @throws InvalidOperandException if the input or an argument is invalid
         */
        @Nullable Object apply(@Nullable Object input, List<@Nullable Object> arguments);
    }

    /** Thrown when an operand has an invalid type or value. */
    static final class InvalidOperandException extends RuntimeException {
        private static final long serialVersionUID = 1;

        InvalidOperandException(String message) {
            super(message, null, false, false);
        }
    }
}
