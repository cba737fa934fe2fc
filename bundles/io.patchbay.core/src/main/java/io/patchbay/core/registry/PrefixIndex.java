package io.patchbay.core.registry;

import io.patchbay.wamp.Fingerprint;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * An index of prefix patterns, which need not end at a component boundary. Matching takes one hash
 * lookup per distinct prefix length, so its cost is bounded by the length of the URI regardless of
 * the number of patterns.
 */
final class PrefixIndex<E> {
    private final FingerprintTable<E> entries = new FingerprintTable<>();
    private final PatternShapeSet lengths = new PatternShapeSet();

    @Nullable E find(Uri prefix) {
        return entries.get(prefix.fingerprint());
    }

    @Nullable E longest(byte[] text) {
        long[] activeLengths = lengths.snapshot();
        E longest = null;
        if (activeLengths.length > 0) {
            var reader = new Fingerprint.Hasher(text);
            for (int i = 0; i < activeLengths.length && activeLengths[i] <= text.length; i++) {
                E entry = entries.get(reader.upTo((int) activeLengths[i]));
                longest = entry == null ? longest : entry;
            }
        }
        return longest;
    }

    void forEachMatch(byte[] text, Consumer<? super E> consumer) {
        long[] activeLengths = lengths.snapshot();
        if (activeLengths.length > 0) {
            var reader = new Fingerprint.Hasher(text);
            for (int i = 0; i < activeLengths.length && activeLengths[i] <= text.length; i++) {
                E entry = entries.get(reader.upTo((int) activeLengths[i]));
                if (entry != null) {
                    consumer.accept(entry);
                }
            }
        }
    }

    @Nullable E compute(Uri prefix, UnaryOperator<@Nullable E> remapping) {
        long length = prefix.toBytes().length;
        return entries.compute(
                prefix.fingerprint(),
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
