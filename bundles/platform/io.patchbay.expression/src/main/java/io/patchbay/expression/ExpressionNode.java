package io.patchbay.expression;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A node in the syntax tree of a compiled document. Immutable. */
sealed interface ExpressionNode {
    /**
     * Evaluates this node.
     *
     * @throws EvaluationException if evaluation fails in the given context
     */
    @Nullable Object evaluate(EvaluationContext evaluation);

    /** Returns the path of this node's input for error messages, or an empty string. */
    default String path() {
        return "";
    }

    /** Adds all context paths that this node references to the set. */
    default void collectPaths(Set<String> paths) {}

    /** Evaluates this node as text; see {@link Template#evaluateParts}. */
    default void addParts(EvaluationContext evaluation, List<Template.Part> parts) {
        String text = evaluation.toText(evaluate(evaluation));

        evaluation.chargeCharacters(3L * text.length()); // callers percent-encode it
        var sources = new HashSet<String>();
        collectSources(sources);
        parts.add(new Template.Part(text, sources));
    }

    /** Adds the context paths whose values can appear in the result of this node. */
    default void collectSources(Set<String> sources) {
        collectPaths(sources);
    }

    /** A compile-time constant and the cost of computing it. */
    record Constant(@Nullable Object value, int cost) implements ExpressionNode {
        @Override
        public @Nullable Object evaluate(EvaluationContext evaluation) {
            evaluation.charge(cost);
            return value;
        }
    }

    /** Looks up a path in the evaluation context. */
    record ContextLookup(String path, String root, List<String> keys) implements ExpressionNode {
        @Override
        public @Nullable Object evaluate(EvaluationContext evaluation) {
            evaluation.charge(1);
            return walk(field(evaluation.context(), root, root), keys, path);
        }

        @Override
        public void collectPaths(Set<String> paths) {
            paths.add(path);
        }
    }

    /** Looks up a path in the result of another node. */
    record FieldAccess(ExpressionNode source, List<String> keys, String path)
            implements ExpressionNode {
        @Override
        public @Nullable Object evaluate(EvaluationContext evaluation) {
            return walk(source.evaluate(evaluation), keys, path);
        }

        @Override
        public void collectPaths(Set<String> paths) {
            source.collectPaths(paths);
        }
    }

    private static @Nullable Object walk(@Nullable Object from, List<String> keys, String path) {
        Object value = from;
        for (String key : keys) {
            value = field(value, key, path);
        }
        return value;
    }

    private static @Nullable Object field(@Nullable Object container, String key, String path) {
        if (container instanceof Map<?, ?> map) {
            Object value = map.get(key);
            if (value != null || map.containsKey(key)) {
                return value;
            }
        }
        throw EvaluationException.missingField(path);
    }

    /** The current time in milliseconds since the epoch. */
    record CurrentTime() implements ExpressionNode {
        @Override
        public Object evaluate(EvaluationContext evaluation) {
            evaluation.charge(1);
            return evaluation.nowMillis();
        }
    }

    /** Evaluates one of two branches. The condition yields a {@code Boolean}. */
    record Conditional(ExpressionNode condition, ExpressionNode whenTrue, ExpressionNode whenFalse)
            implements ExpressionNode {
        @Override
        public @Nullable Object evaluate(EvaluationContext evaluation) {
            return branch(evaluation).evaluate(evaluation);
        }

        @Override
        public void addParts(EvaluationContext evaluation, List<Template.Part> parts) {
            branch(evaluation).addParts(evaluation, parts);
        }

        private ExpressionNode branch(EvaluationContext evaluation) {
            return Boolean.TRUE.equals(condition.evaluate(evaluation)) ? whenTrue : whenFalse;
        }

        @Override
        public String path() {
            return whenTrue.path().isEmpty() ? whenFalse.path() : whenTrue.path();
        }

        @Override
        public void collectPaths(Set<String> paths) {
            condition.collectPaths(paths);
            whenTrue.collectPaths(paths);
            whenFalse.collectPaths(paths);
        }
    }

    /**
     * Evaluates the fallback if the source reads a missing field, is null or is an empty string.
     */
    record Fallback(ExpressionNode source, ExpressionNode fallback) implements ExpressionNode {
        @Override
        public @Nullable Object evaluate(EvaluationContext evaluation) {
            Object value = sourceValue(evaluation);
            return BuiltInOperators.isAbsent(value) ? fallback.evaluate(evaluation) : value;
        }

        @Override
        public void addParts(EvaluationContext evaluation, List<Template.Part> parts) {
            boolean isAbsent = BuiltInOperators.isAbsent(sourceValue(evaluation));
            (isAbsent ? fallback : source).addParts(evaluation, parts);
        }

        private @Nullable Object sourceValue(EvaluationContext evaluation) {
            try {
                return source.evaluate(evaluation);
            } catch (EvaluationException e) {
                if (!e.isMissingField()) {
                    throw e;
                }
                return null;
            }
        }

        @Override
        public String path() {
            return source.path();
        }

        @Override
        public void collectPaths(Set<String> paths) {
            source.collectPaths(paths);
            fallback.collectPaths(paths);
        }
    }

    /** Applies an operator to a piped value. Constant arguments have already been parsed. */
    record OperatorCall(ExpressionNode source, Operator operator, List<ExpressionNode> arguments)
            implements ExpressionNode {
        @Override
        public @Nullable Object evaluate(EvaluationContext evaluation) {
            Object input = source.evaluate(evaluation);
            if ("".equals(input) && !operator.acceptsEmpty()) {
                return input;
            }
            var values = new ArrayList<@Nullable Object>(arguments.size());
            try {
                for (ExpressionNode argument : arguments) {
                    Object value = argument.evaluate(evaluation);
                    values.add(
                            argument instanceof Constant
                                    ? value
                                    : operator.parseArgument(values.size(), value));
                }
                TextOperators.chargeAhead(operator, input, values, evaluation);
                Object result = operator.function().apply(input, values, evaluation);
                evaluation.chargeFor(result);
                return result;
            } catch (Operator.InvalidOperandException e) {
                String subject = path().isEmpty() ? "the value" : path();
                throw new EvaluationException(
                        path(), subject + " |> " + operator.name() + ": " + e.getMessage());
            }
        }

        @Override
        public String path() {
            return source.path();
        }

        @Override
        public void collectPaths(Set<String> paths) {
            source.collectPaths(paths);
            arguments.forEach(argument -> argument.collectPaths(paths));
        }

        /** Omits the key of a lookup, which only selects a value. */
        @Override
        public void collectSources(Set<String> sources) {
            source.collectSources(sources);
            int keys = operator.name().equals("get") ? 1 : 0;
            arguments.stream().skip(keys).forEach(argument -> argument.collectSources(sources));
        }
    }

    /** A string with interpolated values. */
    record Interpolation(List<ExpressionNode> parts) implements ExpressionNode {
        @Override
        public Object evaluate(EvaluationContext evaluation) {
            var text = new StringBuilder();
            for (ExpressionNode part : parts) {
                String next = evaluation.toText(part.evaluate(evaluation));

                text.append(next);
            }
            return text.toString();
        }

        @Override
        public void addParts(EvaluationContext evaluation, List<Template.Part> result) {
            parts.forEach(part -> part.addParts(evaluation, result));
        }

        @Override
        public void collectPaths(Set<String> paths) {
            parts.forEach(part -> part.collectPaths(paths));
        }
    }

    /** An object that contains expressions. */
    record MapLiteral(Map<String, ExpressionNode> nodes) implements ExpressionNode {
        @Override
        @SuppressWarnings("NullAway") // JSON values may be null.
        public Object evaluate(EvaluationContext evaluation) {
            evaluation.charge(1);
            var map = LinkedHashMap.<String, Object>newLinkedHashMap(nodes.size());
            nodes.forEach((name, node) -> map.put(name, node.evaluate(evaluation)));
            return map;
        }

        @Override
        public void collectPaths(Set<String> paths) {
            nodes.values().forEach(node -> node.collectPaths(paths));
        }
    }

    /** A list that contains expressions. */
    record ListLiteral(List<ExpressionNode> nodes) implements ExpressionNode {
        @Override
        public Object evaluate(EvaluationContext evaluation) {
            evaluation.charge(1);
            var list = new ArrayList<@Nullable Object>(nodes.size());
            for (ExpressionNode node : nodes) {
                list.add(node.evaluate(evaluation));
            }
            return list;
        }

        @Override
        public void collectPaths(Set<String> paths) {
            nodes.forEach(node -> node.collectPaths(paths));
        }
    }

    /** Adds the JSON Pointer of an expression to its evaluation errors. */
    record Located(String pointer, ExpressionNode node) implements ExpressionNode {
        @Override
        public @Nullable Object evaluate(EvaluationContext evaluation) {
            try {
                return node.evaluate(evaluation);
            } catch (EvaluationException e) {
                throw e.withPointer(pointer);
            }
        }

        @Override
        public void addParts(EvaluationContext evaluation, List<Template.Part> parts) {
            try {
                node.addParts(evaluation, parts);
            } catch (EvaluationException e) {
                throw e.withPointer(pointer);
            }
        }

        @Override
        public String path() {
            return node.path();
        }

        @Override
        public void collectPaths(Set<String> paths) {
            node.collectPaths(paths);
        }
    }
}
