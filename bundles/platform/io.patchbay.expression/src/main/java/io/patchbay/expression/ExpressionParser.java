package io.patchbay.expression;

import io.patchbay.expression.ExpressionNode.Constant;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A recursive-descent parser for one string that contains expression tags. */
final class ExpressionParser {
    /** The maximum nesting depth of tags and lists in operator arguments. */
    private static final int MAX_DEPTH = 16;

    /** The maximum number of operators in one string. Each adds a level to the syntax tree. */
    private static final int MAX_OPERATORS = 256;

    private static final String OPEN = "{{";
    private static final String CLOSE = "}}";
    private static final String PIPE = "|>";
    private static final String DELIMITERS = " \t\r\n|(){}[],'\"";

    private final String text;
    private final PathResolver resolver;
    private int position;
    private int depth;
    private int operators;

    /** Resolves a dotted path to a node. */
    @FunctionalInterface
    interface PathResolver {
        ExpressionNode resolve(String path) throws CompileException;
    }

    /** Thrown when a string is not a valid expression. */
    static final class CompileException extends Exception {
        private static final long serialVersionUID = 1;

        CompileException(String message) {
            super(message, null, false, false);
        }
    }

    ExpressionParser(String text, PathResolver resolver) {
        this.text = text;
        this.resolver = resolver;
    }

    static boolean hasTags(String text) {
        return text.contains(OPEN);
    }

    /**
     * Parses the string. A single tag evaluates to its value with its type preserved. Tags with
     * surrounding text, optionally in double quotes, evaluate to a string.
     */
    ExpressionNode parse() throws CompileException {
        String stripped = text.strip();
        if (stripped.startsWith(OPEN)) {
            position = text.indexOf(OPEN);
            ExpressionNode tag = tag();
            if (text.substring(position).isBlank()) {
                return tag;
            }
        }
        boolean quoted = stripped.startsWith("\"") && stripped.endsWith("\"");
        return quoted
                ? interpolation(text.indexOf('"') + 1, text.lastIndexOf('"'))
                : interpolation(0, text.length());
    }

    private ExpressionNode interpolation(int start, int end) throws CompileException {
        var parts = new ArrayList<ExpressionNode>();
        position = start;
        while (text.indexOf(OPEN, position) >= 0) {
            int next = text.indexOf(OPEN, position);
            parts.add(new Constant(text.substring(position, next), 1));
            position = next;
            parts.add(tag());
        }
        parts.add(new Constant(text.substring(position, end), 1));
        return foldConstants(new ExpressionNode.Interpolation(parts), parts);
    }

    private ExpressionNode tag() throws CompileException {
        descend();
        expect(OPEN);
        ExpressionNode value = source();
        while (accept(PIPE)) {
            value = operatorCall(value);
        }
        expect(CLOSE);
        depth--;
        return value;
    }

    private void descend() throws CompileException {
        if (++depth > MAX_DEPTH) {
            throw syntaxError("tags and lists are nested more than " + MAX_DEPTH + " levels deep");
        }
    }

    private ExpressionNode source() throws CompileException {
        if (accept("'")) {
            return quoted();
        }
        int start = position;
        String path = word("a path such as request.body");
        try {
            return resolver.resolve(path);
        } catch (CompileException e) {
            position = start;
            throw syntaxError(String.valueOf(e.getMessage()));
        }
    }

    private ExpressionNode operatorCall(ExpressionNode source) throws CompileException {
        skipSpace();
        if (++operators > MAX_OPERATORS) {
            throw syntaxError("the string has more than " + MAX_OPERATORS + " operators");
        }
        int start = position;
        String name = word("an operator");
        Operator operator = BuiltInOperators.named(name);
        List<ExpressionNode> arguments = accept("(") ? list(")") : List.of();
        if (operator == null) {
            position = start;
            throw syntaxError(
                    "unknown operator '" + name + "', expected one of " + BuiltInOperators.names());
        }

        if (arguments.size() < operator.minArgs() || arguments.size() > operator.maxArgs()) {
            position = start;
            throw syntaxError(
                    "%s takes %s arguments, got %d"
                            .formatted(name, operator.arity(), arguments.size()));
        }
        var parts = new ArrayList<>(arguments);
        parts.add(source);
        ExpressionNode call;
        try {
            call = callNode(source, operator, arguments);
        } catch (Operator.InvalidOperandException e) {
            position = start;
            throw syntaxError("invalid argument of " + name + ": " + e.getMessage());
        }
        return operator.pure() ? foldConstants(call, parts) : call;
    }

    /** Creates the node of a call. {@code if} and {@code default} evaluate arguments lazily. */
    private static ExpressionNode callNode(
            ExpressionNode source, Operator operator, List<ExpressionNode> arguments) {
        if (operator.equals(BuiltInOperators.IF)) {
            var condition = new ExpressionNode.OperatorCall(source, operator, List.of());
            return new ExpressionNode.Conditional(
                    condition, arguments.getFirst(), arguments.getLast());
        }
        if (operator.equals(BuiltInOperators.DEFAULT)) {
            return new ExpressionNode.Fallback(source, arguments.getFirst());
        }
        var parsed = new ArrayList<ExpressionNode>();
        for (ExpressionNode argument : arguments) {
            parsed.add(
                    argument instanceof Constant constant
                            ? new Constant(
                                    operator.parseArgument(parsed.size(), constant.value()),
                                    constant.cost())
                            : argument);
        }
        return new ExpressionNode.OperatorCall(source, operator, parsed);
    }

    private List<ExpressionNode> list(String close) throws CompileException {
        var items = new ArrayList<ExpressionNode>();
        if (accept(close)) {
            return items;
        }
        do {
            items.add(argument());
        } while (accept(","));
        expect(close);
        return items;
    }

    /**
     * Parses an operator argument. All literals are strings; operators convert them to numbers as
     * needed.
     */
    private ExpressionNode argument() throws CompileException {
        skipSpace();
        if (text.startsWith(OPEN, position)) {
            return tag();
        }
        if (accept("'")) {
            return quoted();
        }
        if (accept("[")) {
            descend();
            List<ExpressionNode> items = list("]");
            depth--;
            return foldConstants(new ExpressionNode.ListLiteral(items), items);
        }
        return new Constant(word("an argument"), 1);
    }

    private ExpressionNode quoted() throws CompileException {
        int end = text.indexOf('\'', position);
        if (end < 0) {
            throw syntaxError("unterminated string literal");
        }
        String literal = text.substring(position, end);
        position = end + 1;
        return new Constant(literal, 1);
    }

    private String word(String expected) throws CompileException {
        skipSpace();
        int start = position;
        while (position < text.length() && DELIMITERS.indexOf(text.charAt(position)) < 0) {
            position++;
        }
        if (position == start) {
            throw syntaxError("expected " + expected);
        }
        return text.substring(start, position);
    }

    private boolean accept(String token) {
        skipSpace();
        boolean matches = text.startsWith(token, position);
        position += matches ? token.length() : 0;
        return matches;
    }

    private void expect(String token) throws CompileException {
        if (!accept(token)) {
            throw syntaxError("expected " + token);
        }
    }

    private void skipSpace() {
        while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
            position++;
        }
    }

    private CompileException syntaxError(String message) {
        return new CompileException("at character " + (position + 1) + ": " + message);
    }

    /** Evaluates a node at compile time if all its operands are constants. */
    static ExpressionNode foldConstants(ExpressionNode node, Iterable<ExpressionNode> parts)
            throws CompileException {
        for (ExpressionNode part : parts) {
            if (!(part instanceof Constant)) {
                return node;
            }
        }
        try {
            var evaluation = new EvaluationContext(Map.of());
            return new Constant(node.evaluate(evaluation), evaluation.totalCost());
        } catch (EvaluationException e) {
            throw new CompileException(String.valueOf(e.getMessage()));
        }
    }
}
