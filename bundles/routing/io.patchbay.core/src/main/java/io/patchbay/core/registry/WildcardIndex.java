package io.patchbay.core.registry;

import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * An index of wildcard patterns. A pattern's shape is its component count and wildcard positions.
 * Matching takes one hash lookup per shape with the URI's component count, in order of precedence.
 * A trie would have to follow up to two branches per component.
 */
final class WildcardIndex<E> {
    /**
     * The limit per component count, which covers all possible patterns of up to eight components.
     */
    private static final int MAX_SHAPES = 256;

    private final UriTable<E> entries = new UriTable<>();
    private final PatternShapeSet shapes = new PatternShapeSet();

    @Nullable E find(Uri pattern) {
        return entries.get(pattern.toString());
    }

    /** Returns the matching entry with the highest precedence, or {@code null}. */
    @Nullable E bestMatch(String text) {
        return shapes.snapshot().length == 0 ? null : findMatch(text, entry -> true);
    }

    void forEachMatch(String text, Consumer<? super E> consumer) {
        if (shapes.snapshot().length > 0) {
            findMatch(
                    text,
                    entry -> {
                        consumer.accept(entry);
                        return false;
                    });
        }
    }

    /** Tests the matching entries in order of precedence, and returns the first that passes. */
    private @Nullable E findMatch(String text, Predicate<E> test) {
        // Each lookup copies the text, and meta procedures pass URIs that are too long to route.
        UriComponents components = text.length() > Uri.MAX_LENGTH ? null : UriComponents.of(text);
        if (components == null) {
            return null;
        }
        long[] activeShapes = shapes.snapshot();
        int end = end(activeShapes, components);
        for (int i = start(activeShapes, components); i < end; i++) {
            E entry = entries.get(components.pattern(activeShapes[i]));
            if (entry != null && test.test(entry)) {
                return entry;
            }
        }
        return null;
    }

    boolean accepts(Uri pattern) {
        var components = UriComponents.of(pattern.toString());
        if (components == null) {
            return false;
        }
        long[] activeShapes = shapes.snapshot();
        return Arrays.binarySearch(activeShapes, components.shape()) >= 0
                || end(activeShapes, components) - start(activeShapes, components) < MAX_SHAPES;
    }

    @Nullable E compute(Uri pattern, UnaryOperator<@Nullable E> remapping) {
        var components = UriComponents.of(pattern.toString());
        if (components == null) {
            throw new IllegalArgumentException(
                    "wildcard pattern '" + pattern + "' has too many components");
        }
        return entries.compute(
                pattern.toString(),
                before -> {
                    E after = remapping.apply(before);
                    shapes.update(components.shape(), before != null, after != null);
                    return after;
                });
    }

    int size() {
        return entries.size();
    }

    static int start(long[] activeShapes, UriComponents components) {
        return lowerBound(activeShapes, components.minShape());
    }

    static int end(long[] activeShapes, UriComponents components) {
        return lowerBound(activeShapes, components.maxShape() + 1);
    }

    /** Returns the index of the first shape greater than or equal to the given one. */
    private static int lowerBound(long[] activeShapes, long shape) {
        int found = Arrays.binarySearch(activeShapes, shape);
        return found >= 0 ? found : -found - 1;
    }
}
