package io.patchbay.contracts;

import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An interface document. Each realm stores it with only its own entries. Immutable.
 *
 * @param json the source
 * @param entries in the order of the source, or none if a stored document cannot be loaded
 * @param patternSizes the heap size in bytes of each compiled pattern
 */
record InterfaceDocument(
        String id,
        Map<String, Object> json,
        List<CatalogEntry> entries,
        Map<String, Long> patternSizes) {
    static final String ENTRIES = "entries";
    static final String UNCHECKED_PATTERNS = "unchecked_patterns";

    /** A valid document has at least one entry. */
    boolean isLoaded() {
        return !entries.isEmpty();
    }

    /** Returns the source that each realm stores. */
    Map<Uri, Map<String, Object>> splitByRealm() {
        List<?> sources = Schemas.list(json.get(ENTRIES));
        var byRealm = new LinkedHashMap<Uri, List<Object>>();
        for (int i = 0; i < entries.size(); i++) {
            byRealm.computeIfAbsent(entries.get(i).realm(), realm -> new ArrayList<>())
                    .add(sources.get(i));
        }
        var parts = new LinkedHashMap<Uri, Map<String, Object>>();
        byRealm.forEach((realm, own) -> parts.put(realm, withEntries(json, own)));
        return parts;
    }

    /** Combines the sources that two realms store of one document. */
    static Map<String, Object> join(Map<String, Object> first, Map<String, Object> second) {
        var all = new ArrayList<Object>(Schemas.list(first.get(ENTRIES)));
        all.addAll(Schemas.list(second.get(ENTRIES)));
        return withEntries(first, all);
    }

    private static Map<String, Object> withEntries(Map<String, Object> json, List<Object> entries) {
        var copy = new LinkedHashMap<>(json);
        copy.put(ENTRIES, entries);
        return copy;
    }
}
