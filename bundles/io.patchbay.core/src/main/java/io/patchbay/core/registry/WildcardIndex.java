package io.patchbay.core.registry;

import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.Consumer;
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
        MatchCursor cursor = cursor(text);
        return cursor == null ? null : cursor.next();
    }

    void forEachMatch(String text, Consumer<? super E> consumer) {
        MatchCursor cursor = cursor(text);
        if (cursor != null) {
            for (E entry = cursor.next(); entry != null; entry = cursor.next()) {
                consumer.accept(entry);
            }
        }
    }

    private @Nullable MatchCursor cursor(String text) {
        long[] activeShapes = shapes.snapshot();
        // Each lookup copies the text, and meta procedures pass URIs that are too long to route.
        if (activeShapes.length == 0 || text.length() > Uri.MAX_LENGTH) {
            return null;
        }
        var components = UriComponents.of(text);
        return components == null ? null : new MatchCursor(components, activeShapes);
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

    private static int start(long[] activeShapes, UriComponents components) {
        return lowerBound(activeShapes, components.minShape());
    }

    private static int end(long[] activeShapes, UriComponents components) {
        return lowerBound(activeShapes, components.maxShape() + 1);
    }

    /** Returns the index of the first shape greater than or equal to the given one. */
    private static int lowerBound(long[] activeShapes, long shape) {
        int found = Arrays.binarySearch(activeShapes, shape);
        return found >= 0 ? found : -found - 1;
    }

    /** Iterates over the entries matching a URI, in order of precedence. */
    private final class MatchCursor {
        private final UriComponents components;
        private final long[] activeShapes;
        private final int end;
        private int next;

        MatchCursor(UriComponents components, long[] activeShapes) {
            this.components = components;
            this.activeShapes = activeShapes;
            this.next = start(activeShapes, components);
            this.end = end(activeShapes, components);
        }

        /** Returns the next match, or {@code null} if there are no more. */
        @Nullable E next() {
            while (next < end) {
                E entry = entries.get(components.pattern(activeShapes[next++]));
                if (entry != null) {
                    return entry;
                }
            }
            return null;
        }
    }
}
