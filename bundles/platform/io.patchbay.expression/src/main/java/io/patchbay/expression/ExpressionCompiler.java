package io.patchbay.expression;

import io.patchbay.expression.ExpressionNode.Constant;
import io.patchbay.expression.ExpressionParser.CompileException;
import io.patchbay.json.JsonPointer;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compiles documents whose strings may contain expressions. Constant subexpressions are folded, so
 * only the context-dependent parts are evaluated at run time. Not thread-safe.
 *
 * <pre>{@code
 * var compiler = new ExpressionCompiler(Map.of("topics", topics), Set.of("event"));
 * Template action = compiler.compile(document, "/subscriptions/0/action");
 * Object value = action.evaluate(Map.of("event", event));
 * }</pre>
 */
public final class ExpressionCompiler {
    /** The maximum length of a chain of references between constants. */
    private static final int MAX_REFERENCE_DEPTH = 64;

    /** The built-in variable for the current time. Other variables of this name hide it. */
    private static final String NOW = "now";

    private final Map<String, ?> constants;
    private final Set<String> runtimeNames;
    private final Map<String, ExpressionNode> resolved = new HashMap<>();
    private final Set<String> resolving = new LinkedHashSet<>();
    private final Set<String> runtimePaths = new HashSet<>();
    private boolean acceptsAnyVariable;

    /**
     * @param constants the compile-time variables by top-level name; must not be modified
     *     afterwards. They may contain expressions, which are compiled when first referenced
     * @param runtimeNames the top-level names of the variables that the evaluation context supplies
     */
    public ExpressionCompiler(Map<String, ?> constants, Set<String> runtimeNames) {
        this.constants = constants;
        this.runtimeNames = Set.copyOf(runtimeNames);
    }

    /**
     * Compiles a tree of maps, lists and scalars, or a single string.
     *
     * @param document a value as returned by {@code Json.read}; must not be modified afterwards
     * @param pointer its JSON Pointer (RFC 6901) in the enclosing document, for error messages
     * @throws InvalidExpressionException at the first expression that is malformed or refers to an
     *     undefined variable
     */
    public Template compile(@Nullable Object document, String pointer)
            throws InvalidExpressionException {
        return new Template(compileValue(document, pointer));
    }

    /** Like {@link #compile}, but only checks a document whose variables are not known yet. */
    public static void checkSyntax(@Nullable Object document, String pointer)
            throws InvalidExpressionException {
        var compiler = new ExpressionCompiler(Map.of(), Set.of());
        compiler.acceptsAnyVariable = true;
        compiler.compileValue(document, pointer);
    }

    /**
     * Returns the context paths, such as {@code event.args}, referenced by all documents compiled
     * so far.
     */
    public Set<String> referencedPaths() {
        return Set.copyOf(runtimePaths);
    }

    private ExpressionNode compileValue(@Nullable Object value, String pointer)
            throws InvalidExpressionException {
        return switch (value) {
            case String text when ExpressionParser.hasTags(text) ->
                    compileExpression(text, pointer);
            case String text -> new Constant(text, 1 + text.length() / 16);
            case Map<?, ?> map -> compileMap(map, pointer);
            case List<?> list -> compileList(list, pointer);
            case null, default -> new Constant(value, 1);
        };
    }

    private ExpressionNode compileExpression(String text, String pointer)
            throws InvalidExpressionException {
        try {
            ExpressionNode node = new ExpressionParser(text, this::resolve).parse();
            return node instanceof Constant ? node : new ExpressionNode.Located(pointer, node);
        } catch (CompileException e) {
            throw new InvalidExpressionException(pointer, text, String.valueOf(e.getMessage()));
        }
    }

    private ExpressionNode compileMap(Map<?, ?> map, String pointer)
            throws InvalidExpressionException {
        var nodes = new LinkedHashMap<String, ExpressionNode>();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            String name = String.valueOf(entry.getKey());
            nodes.put(name, compileValue(entry.getValue(), JsonPointer.member(pointer, name)));
        }
        return foldConstants(new ExpressionNode.MapLiteral(nodes), nodes.values(), pointer);
    }

    private ExpressionNode compileList(List<?> list, String pointer)
            throws InvalidExpressionException {
        var nodes = new ArrayList<ExpressionNode>();
        for (Object item : list) {
            nodes.add(compileValue(item, JsonPointer.item(pointer, nodes.size())));
        }
        return foldConstants(new ExpressionNode.ListLiteral(nodes), nodes, pointer);
    }

    private static ExpressionNode foldConstants(
            ExpressionNode node, Iterable<ExpressionNode> parts, String pointer)
            throws InvalidExpressionException {
        try {
            return ExpressionParser.foldConstants(node, parts);
        } catch (CompileException e) {
            throw new InvalidExpressionException(pointer, "…", String.valueOf(e.getMessage()));
        }
    }

    private ExpressionNode resolve(String path) throws CompileException {
        List<String> names = List.of(path.split("\\.", -1));
        if (names.contains("")) {
            throw new CompileException("path '" + path + "' has an empty segment");
        }
        String first = names.getFirst();
        if (acceptsAnyVariable || runtimeNames.contains(first)) {
            runtimePaths.add(path);
            return new ExpressionNode.ContextLookup(path, first, names.subList(1, names.size()));
        }
        if (path.equals(NOW) && !constants.containsKey(NOW)) {
            return new ExpressionNode.CurrentTime();
        }
        ExpressionNode node = resolved.get(path);
        if (node == null) {
            node = resolveConstant(path, names);
            resolved.put(path, node);
        }
        return node;
    }

    private ExpressionNode resolveConstant(String path, List<String> names)
            throws CompileException {
        if (!resolving.add(path)) {
            throw new CompileException(
                    "circular reference: " + String.join(" -> ", resolving) + " -> " + path);
        }
        if (resolving.size() > MAX_REFERENCE_DEPTH) {
            throw new CompileException(
                    "references are nested more than " + MAX_REFERENCE_DEPTH + " levels deep");
        }
        try {
            return lookUpConstant(path, names);
        } catch (InvalidExpressionException e) {
            throw new CompileException("in " + path + ", " + e.getMessage());
        } finally {
            resolving.remove(path);
        }
    }

    private ExpressionNode lookUpConstant(String path, List<String> names)
            throws CompileException, InvalidExpressionException {
        Object value = constants;
        int depth = 0;
        while (depth < names.size() && value instanceof Map<?, ?> map) {
            String name = names.get(depth);
            if (!map.containsKey(name)) {
                throw unknownName(names.subList(0, depth + 1), map);
            }
            value = map.get(name);
            depth++;
        }
        ExpressionNode node = compileValue(value, "");
        if (depth == names.size()) {
            return node;
        }
        var field = new ExpressionNode.FieldAccess(node, names.subList(depth, names.size()), path);
        return ExpressionParser.foldConstants(field, List.of(node));
    }

    private CompileException unknownName(List<String> names, Map<?, ?> scope) {
        var expected = new TreeSet<String>();
        scope.keySet().forEach(name -> expected.add(String.valueOf(name)));
        if (names.size() == 1) {
            expected.addAll(runtimeNames);
        }
        return new CompileException(
                "'" + String.join(".", names) + "' is undefined, expected one of " + expected);
    }
}
