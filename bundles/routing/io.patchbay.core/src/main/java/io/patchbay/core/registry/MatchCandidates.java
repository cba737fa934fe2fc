package io.patchbay.core.registry;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The patterns that would match one URI. They are computed on demand and reused, because the {@link
 * FingerprintIndex} of each node usually has the same shapes. Not thread-safe.
 */
public final class MatchCandidates {
    private final String text;
    private @Nullable UriPattern exact;
    private long @Nullable [] shapes;
    private List<UriPattern> patterns = List.of();

    public MatchCandidates(Uri uri) {
        this.text = uri.toString();
    }

    UriPattern exact() {
        if (exact == null) {
            exact = UriPattern.of(MatchPolicy.EXACT, text, UriPattern.EXACT_SHAPE);
        }
        return exact;
    }

    /** Returns the prefixes and wildcard patterns of the sorted shapes, the best match first. */
    List<UriPattern> patterns(long[] sortedShapes) {
        if (sortedShapes.length == 0) {
            return List.of();
        }
        if (!Arrays.equals(shapes, sortedShapes)) {
            shapes = sortedShapes;
            patterns = new ArrayList<>();
            addPrefixes(sortedShapes);
            addWildcards(sortedShapes);
        }
        return patterns;
    }

    private void addPrefixes(long[] sortedShapes) {
        for (long shape : sortedShapes) {
            long length = UriPattern.EMPTY_PREFIX_SHAPE - shape;
            if (length < 0) {
                return;
            }
            if (length <= text.length()) {
                String prefix = text.substring(0, (int) length);
                patterns.add(UriPattern.of(MatchPolicy.PREFIX, prefix, shape));
            }
        }
    }

    private void addWildcards(long[] sortedShapes) {
        boolean hasWildcards =
                sortedShapes[sortedShapes.length - 1] > UriPattern.EMPTY_PREFIX_SHAPE;
        UriComponents components =
                hasWildcards && text.length() <= Uri.MAX_LENGTH ? UriComponents.of(text) : null;
        if (components == null) {
            return;
        }
        int end = WildcardIndex.end(sortedShapes, components);
        for (int i = WildcardIndex.start(sortedShapes, components); i < end; i++) {
            long shape = sortedShapes[i];
            patterns.add(UriPattern.of(MatchPolicy.WILDCARD, components.pattern(shape), shape));
        }
    }
}
