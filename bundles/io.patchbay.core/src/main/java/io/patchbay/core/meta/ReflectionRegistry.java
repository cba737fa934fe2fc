package io.patchbay.core.meta;

import io.patchbay.core.session.RouterSession;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The reflection definitions of a realm on this node. A definition lasts until its session ends,
 * and the most recent one for a URI takes precedence. Thread-safe.
 */
final class ReflectionRegistry {
    private static final int MAX_ENTRIES = 10_000;
    private static final int MAX_ENTRIES_PER_SESSION = 1000;

    private final Map<String, List<ReflectionEntry>> byUri = new HashMap<>();
    private final Map<RouterSession, Set<String>> byAuthor = new HashMap<>();
    private final MetaEvents events;
    private int count;

    ReflectionRegistry(MetaEvents events) {
        this.events = events;
    }

    /**
     * Adds or replaces a definition. Runs on the author's event loop.
     *
     * @return {@code false} if a limit has been reached
     */
    synchronized boolean put(ReflectionEntry entry) {
        RouterSession author = entry.author();
        Set<String> authorUris = byAuthor.getOrDefault(author, Set.of());
        if (!authorUris.contains(entry.uri())
                && (authorUris.size() >= MAX_ENTRIES_PER_SESSION || count >= MAX_ENTRIES)) {
            return false;
        }
        if (!author.tryChargeState(entry.heapSize())) {
            return false;
        }
        if (!byAuthor.containsKey(author)) {
            author.addCloseListener(() -> removeAll(author));
        }
        ReflectionEntry previous = get(entry.uri());
        drop(author, entry.uri());
        byUri.computeIfAbsent(entry.uri(), uri -> new ArrayList<>(1)).add(entry);
        byAuthor.computeIfAbsent(author, session -> new HashSet<>()).add(entry.uri());
        count++;
        if (previous == null || !previous.content().equals(entry.content())) {
            events.definitionChanged(author, entry, true);
        }
        return true;
    }

    /** Returns the most recent definition for a URI, or {@code null}. */
    synchronized @Nullable ReflectionEntry get(String uri) {
        List<ReflectionEntry> entries = byUri.get(uri);
        return entries == null ? null : entries.get(entries.size() - 1);
    }

    synchronized List<String> uris(ReflectionKind kind) {
        return byUri.values().stream()
                .map(entries -> entries.get(entries.size() - 1))
                .filter(entry -> entry.kind() == kind)
                .map(ReflectionEntry::uri)
                .toList();
    }

    /** Removes a session's definition for a URI. Runs on the session's event loop. */
    synchronized void remove(RouterSession author, String uri) {
        ReflectionEntry last = get(uri);
        if (drop(author, uri) && last != null && get(uri) == null) {
            events.definitionChanged(author, last, false);
        }
    }

    private synchronized void removeAll(RouterSession author) {
        List.copyOf(byAuthor.getOrDefault(author, Set.of())).forEach(uri -> remove(author, uri));
        byAuthor.remove(author);
    }

    private boolean drop(RouterSession author, String uri) {
        Set<String> authorUris = byAuthor.get(author);
        if (authorUris == null || !authorUris.remove(uri)) {
            return false;
        }
        List<ReflectionEntry> entries = byUri.getOrDefault(uri, List.of());
        entries.stream()
                .filter(entry -> entry.author() == author)
                .forEach(entry -> author.memory().release(entry.heapSize()));
        entries.removeIf(entry -> entry.author() == author);
        if (entries.isEmpty()) {
            byUri.remove(uri);
        }
        count--;
        return true;
    }
}
