package io.patchbay.expression;

import io.patchbay.expression.ExpressionNode.Constant;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A compiled document. Immutable and thread-safe. */
public final class Template {
    private final ExpressionNode root;

    Template(ExpressionNode root) {
        this.root = root;
    }

    /**
     * Returns the document with each expression replaced by its value. The result must not be
     * modified, because its constant parts are shared between evaluations.
     *
     * @param context the variables by top-level name, as maps, lists and scalars
     * @throws EvaluationException if an expression cannot be evaluated in this context
     */
    public @Nullable Object evaluate(Map<String, ?> context) {
        return root instanceof Constant constant
                ? constant.value()
                : root.evaluate(new EvaluationContext(context));
    }

    /**
     * Like {@link #evaluate(Map)}, for a context that a peer controls. Charges the values that it
     * creates.
     *
     * @throws DecodeLimitException if the budget is exceeded
     */
    public @Nullable Object evaluate(Map<String, ?> context, DecodeBudget budget) {
        return root instanceof Constant constant
                ? constant.value()
                : root.evaluate(new EvaluationContext(context, budget));
    }

    /**
     * A piece of the text that a template produces.
     *
     * @param sources the context paths from which the text derives; empty if the template itself
     *     supplies it
     */
    public record Part(String text, Set<String> sources) {
        public boolean isLiteral() {
            return sources.isEmpty();
        }
    }

    /**
     * Evaluates a text template, and returns its pieces in order so that the caller can escape
     * those from the context. Escaping the context instead would not cover what operators produce.
     *
     * @throws EvaluationException as {@link #evaluate(Map)} does
     * @throws DecodeLimitException if the budget is exceeded
     */
    public List<Part> evaluateParts(Map<String, ?> context, DecodeBudget budget) {
        var parts = new ArrayList<Part>();
        root.addParts(new EvaluationContext(context, budget), parts);
        return parts;
    }

    /**
     * Returns the context paths, such as {@code request.body.name}, on which a field of the
     * document depends. Callers can use them to distinguish invalid input from a faulty expression.
     *
     * @param fieldPath the names of the enclosing objects, followed by the field name. If an
     *     enclosing object is produced by an expression, the paths of that expression are returned
     */
    public Set<String> referencedPaths(List<String> fieldPath) {
        ExpressionNode node = root;
        for (String name : fieldPath) {
            if (node instanceof ExpressionNode.MapLiteral map && map.nodes().containsKey(name)) {
                node = map.nodes().get(name);
            }
        }
        var paths = new HashSet<String>();
        node.collectPaths(paths);
        return paths;
    }

    /** Returns whether the result is independent of the context. */
    public boolean isConstant() {
        return root instanceof Constant;
    }
}
