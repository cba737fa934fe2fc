package io.patchbay.core.registry;

import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * An index of prefix patterns, which need not end at a component boundary. Matching takes one hash
 * lookup per distinct prefix length, so its cost is bounded by the URI length limit regardless of
 * the number of patterns.
 */
final class PrefixIndex<E> {
    private final UriTable<E> entries = new UriTable<>();
    private final PatternShapeSet lengths = new PatternShapeSet();

    @Nullable E find(Uri prefix) {
        return entries.get(prefix.toString());
    }

    @Nullable E longest(String text) {
        long[] activeLengths = lengths.snapshot();
        E entry = null;
        for (int i = activeLengths.length - 1; i >= 0 && entry == null; i--) {
            entry = match(text, activeLengths[i]);
        }
        return entry;
    }

    void forEachMatch(String text, Consumer<? super E> consumer) {
        for (long length : lengths.snapshot()) {
            E entry = match(text, length);
            if (entry != null) {
                consumer.accept(entry);
            }
        }
    }

    private @Nullable E match(String text, long length) {
        return length > text.length() ? null : entries.get(text.substring(0, (int) length));
    }

    @Nullable E compute(Uri prefix, UnaryOperator<@Nullable E> remapping) {
        long length = prefix.toString().length();
        return entries.compute(
                prefix.toString(),
                before -> {
                    E after = remapping.apply(before);
                    lengths.update(length, before != null, after != null);
                    return after;
                });
    }

    int size() {
        return entries.size();
    }
}
