package io.patchbay.core.registry;

import io.patchbay.wamp.Ids;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The subscriptions or registrations of a realm, indexed by URI and pattern. Without patterns,
 * matching is a single hash lookup. Thread-safe; matching does not block and updates are serialized
 * per match policy.
 */
public class UriRegistry<E> {
    public static final String PATTERN_LIMIT_MESSAGE =
            "wildcard limit exceeded: at most 57 components per pattern, and 256"
                    + " distinct wildcard layouts per component count in a realm";

    private final Uri realm;
    private final UriTable<E> exact = new UriTable<>();
    private final PrefixIndex<E> prefixes = new PrefixIndex<>();
    private final WildcardIndex<E> wildcards = new WildcardIndex<>();
    private final IdBPlusTree<E> ids = new IdBPlusTree<>();

    public UriRegistry(Uri realm) {
        this.realm = realm;
    }

    /** Returns the entry with exactly this match policy and URI, or {@code null}. */
    public @Nullable E find(MatchPolicy match, Uri uri) {
        return switch (match) {
            case EXACT -> exact.get(uri.toString());
            case PREFIX -> prefixes.find(uri);
            case WILDCARD -> wildcards.find(uri);
        };
    }

    /** Returns the entry with the given ID, or {@code null}. */
    public @Nullable E get(long id) {
        return ids.get(id);
    }

    /**
     * Returns the best match, or {@code null}: the exact entry, then the longest prefix, then the
     * wildcard pattern with the most components before its first wildcard, its second, and so on.
     *
     * <p>Specification: Advanced Profile, "Pattern-based Registrations".
     */
    public @Nullable E bestMatch(Uri uri) {
        String text = uri.toString();
        E found = exact.get(text);
        if (found == null) {
            found = prefixes.longest(text);
        }
        return found == null ? wildcards.bestMatch(text) : found;
    }

    /**
     * Visits all matching entries: the exact entry, prefixes from shortest to longest, then
     * wildcards.
     */
    public void forEachMatch(Uri uri, Consumer<? super E> consumer) {
        String text = uri.toString();
        E found = exact.get(text);
        if (found != null) {
            consumer.accept(found);
        }
        prefixes.forEachMatch(text, consumer);
        wildcards.forEachMatch(text, consumer);
    }

    /**
     * Returns a weakly consistent iterator in ascending ID order, starting at the given ID. It can
     * be suspended and resumed at any time.
     */
    public Iterator<E> from(long id) {
        return ids.from(id);
    }

    /** Returns all entries, like {@link #from}. */
    public Iterator<E> entries() {
        return from(Ids.MIN);
    }

    /** Returns a weakly consistent stream in ascending ID order, starting at the given ID. */
    public Stream<E> streamFrom(long id) {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(from(id), Spliterator.ORDERED), false);
    }

    /** Returns all entries, like {@link #streamFrom}. */
    public Stream<E> stream() {
        return streamFrom(Ids.MIN);
    }

    public int size() {
        return exact.size() + prefixes.size() + wildcards.size();
    }

    /**
     * Returns whether the pattern is within the wildcard limits. Existing patterns are always
     * accepted.
     */
    public boolean accepts(MatchPolicy match, Uri uri) {
        return match != MatchPolicy.WILDCARD || wildcards.accepts(uri);
    }

    /**
     * Atomically updates the entry for a URI. The function runs under the <em>registry entry
     * lock</em>, which blocks other updates of the entry.
     *
     * @param remapping maps the current entry, or {@code null} if absent, to the new entry, or
     *     {@code null} to remove it
     */
    public @Nullable E compute(
            MatchPolicy match, Uri uri, BiFunction<@Nullable E, IdSource, @Nullable E> remapping) {
        var source = new IdSource(match, uri);
        return switch (match) {
            case EXACT -> exact.compute(uri.toString(), entry -> remapping.apply(entry, source));
            case PREFIX -> prefixes.compute(uri, entry -> remapping.apply(entry, source));
            case WILDCARD -> wildcards.compute(uri, entry -> remapping.apply(entry, source));
        };
    }

    /** Returns the ID that an entry has on every node, unless it collides with another. */
    public long idOf(MatchPolicy match, Uri uri) {
        return hash(realm.toString(), " ", match.wireName(), " ", uri.toString());
    }

    /** Allocates and releases entry IDs. */
    public final class IdSource {
        private final MatchPolicy match;
        private final Uri uri;

        private IdSource(MatchPolicy match, Uri uri) {
            this.match = match;
            this.uri = uri;
        }

        /**
         * Creates an entry with a unique ID. The ID is a hash of realm, match policy and URI, so
         * all nodes derive it without coordination. On a collision within the realm, the next free
         * ID is used.
         */
        public E create(LongFunction<E> factory) {
            long id = idOf(match, uri);
            E created = factory.apply(id);
            while (!ids.add(id, created)) {
                id = Ids.next(id);
                created = factory.apply(id);
            }
            return created;
        }

        public void release(long id) {
            ids.remove(id);
        }
    }

    private static long hash(String... pieces) {
        long hash = 0xcbf29ce484222325L;
        for (String piece : pieces) {
            for (int i = 0; i < piece.length(); i++) {
                hash = (hash ^ piece.charAt(i)) * 0x100000001b3L;
            }
        }
        hash = (hash ^ hash >>> 32) * 0xd6e8feb86659fd93L;
        return ((hash ^ hash >>> 32) & Ids.MAX - 1) + 1;
    }
}
