package io.patchbay.contracts;

import io.patchbay.api.contract.Contract;
import io.patchbay.api.contract.Contract.Kind;
import io.patchbay.contracts.CatalogEntry.Key;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The contracts of one realm. Immutable. */
final class RealmCatalog {
    static final RealmCatalog EMPTY = new RealmCatalog(new TreeMap<>());

    private final SortedMap<String, InterfaceDocument> documents;
    private final Map<Key, CatalogEntry> byKey = new HashMap<>();
    private final List<CatalogEntry> sorted;
    private final boolean isComplete;

    /** The entries that are not exact, by descending precedence. */
    private final List<CatalogEntry> patterns;

    /**
     * @param documents by ID. The first one owns a URI that nodes have concurrently given to two
     */
    RealmCatalog(SortedMap<String, InterfaceDocument> documents) {
        this.documents = documents;
        this.isComplete = documents.values().stream().allMatch(InterfaceDocument::isLoaded);
        for (InterfaceDocument document : documents.values()) {
            document.entries().forEach(entry -> byKey.putIfAbsent(entry.key(), entry));
        }
        sorted =
                byKey.values().stream()
                        .sorted(Comparator.comparing(CatalogEntry::key, Key.ORDER))
                        .toList();
        patterns =
                Stream.concat(
                                matching(MatchPolicy.PREFIX)
                                        .sorted(
                                                Comparator.comparing(
                                                        entry -> -text(entry).length())),
                                matching(MatchPolicy.WILDCARD)
                                        .sorted(Comparator.comparing(RealmCatalog::wildcardRank)))
                        .toList();
    }

    private Stream<CatalogEntry> matching(MatchPolicy match) {
        return sorted.stream().filter(entry -> entry.contract().match() == match);
    }

    private static String text(CatalogEntry entry) {
        return entry.contract().uri().toString();
    }

    /** Returns text that sorts a pattern first if its empty components come later. */
    private static String wildcardRank(CatalogEntry entry) {
        return Stream.of(text(entry).split("\\.", -1))
                .map(component -> component.isEmpty() ? "1" : "0")
                .collect(Collectors.joining());
    }

    /** Returns whether all documents were loaded. Otherwise any URI may have a contract. */
    boolean isComplete() {
        return isComplete;
    }

    Collection<InterfaceDocument> documents() {
        return documents.values();
    }

    @Nullable InterfaceDocument document(String id) {
        return documents.get(id);
    }

    /** Returns all entries, sorted by kind and URI. */
    List<CatalogEntry> entries() {
        return sorted;
    }

    List<Contract> contracts(Kind kind) {
        return sorted.stream()
                .map(CatalogEntry::contract)
                .filter(contract -> contract.kind() == kind)
                .toList();
    }

    @Nullable CatalogEntry get(Key key) {
        return byKey.get(key);
    }

    /** Returns the entry that applies to a concrete URI, or {@code null}. */
    @Nullable CatalogEntry find(Kind kind, Uri uri) {
        CatalogEntry exact = byKey.get(new Key(kind, uri, MatchPolicy.EXACT));
        if (exact != null) {
            return exact;
        }
        for (CatalogEntry entry : patterns) {
            Contract contract = entry.contract();
            if (contract.kind() == kind
                    && contract.uri().isReserved() == uri.isReserved()
                    && contract.match().matches(contract.uri(), uri)) {
                return entry;
            }
        }
        return null;
    }
}
