package io.patchbay.contracts;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.store.RealmDocuments;
import io.patchbay.wamp.Uri;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Holds one collection of the realms {@code a} and {@code b}. */
final class MemoryDocuments implements RealmDocuments {
    private final Map<Uri, Map<String, Map<String, Object>>> realms = new HashMap<>();
    private final List<Consumer<Uri>> listeners = new CopyOnWriteArrayList<>();

    /** The threads that have read documents, and thus compiled them. */
    final List<Thread> readers = new CopyOnWriteArrayList<>();

    @Override
    public boolean hasRealm(Uri realm) {
        return realms().contains(realm);
    }

    @Override
    public Set<Uri> realms() {
        return Set.of(Uri.of("a"), Uri.of("b"));
    }

    @Override
    public synchronized Set<Uri> realms(String collection) {
        return Set.copyOf(realms.keySet());
    }

    @Override
    public synchronized Map<String, Map<String, Object>> read(String collection, Uri realm) {
        readers.add(Thread.currentThread());
        return new TreeMap<>(realms.getOrDefault(realm, Map.of()));
    }

    @Override
    public synchronized CompletionStage<Void> commit(String collection, List<Change> changes) {
        for (Change change : changes) {
            realms.computeIfAbsent(change.realm(), realm -> new HashMap<>())
                    .compute(change.name(), (name, previous) -> change.document());
            listeners.forEach(listener -> listener.accept(change.realm()));
        }
        return CompletableFuture.completedStage(null);
    }

    /** Stores a document of which the listeners have not been told yet. */
    synchronized void putUnannounced(Uri realm, String name, Map<String, Object> document) {
        realms.computeIfAbsent(realm, key -> new HashMap<>()).put(name, document);
    }

    @Override
    public ListenerRegistration listen(String collection, Consumer<Uri> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }
}
