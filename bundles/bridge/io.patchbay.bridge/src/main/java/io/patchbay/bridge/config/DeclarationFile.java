package io.patchbay.bridge.config;

import io.patchbay.spi.store.Store;
import io.patchbay.support.reload.FileOwnership;
import io.patchbay.support.spec.Declaration;
import io.patchbay.support.spec.DeclaredSpecs;
import io.patchbay.support.spec.SpecRepository;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The links and mappings of the bridge file, by {@link SpecRepository#key}. They are known before
 * the store is, and are submitted to it later. Thread-safe.
 */
final class DeclarationFile {
    /** The key of the file's entries in the store and in the cache. */
    static final String KIND = "bridges";

    private final List<SpecRepository<?>> repositories;

    /** The stored forms of the declarations that were last submitted. */
    private Map<String, Object> submitted = Map.of();

    private @Nullable Map<String, Declaration> declarations;

    /** Whether the declarations have yet to be submitted. */
    private volatile boolean isDue;

    /** The name of the file, or null while it is missing or invalid. */
    private @Nullable String file;

    private @Nullable Store store;
    private @Nullable FileOwnership ownership;
    private boolean isClosed;

    DeclarationFile(List<SpecRepository<?>> repositories) {
        this.repositories = repositories;
    }

    /** Sets the declarations that were submitted before the restart. */
    synchronized void restore(Map<String, Object> documents) {
        submitted = documents;
    }

    synchronized Map<String, Object> submitted() {
        return submitted;
    }

    /** Returns the latest valid declarations, which after a restart are the submitted ones. */
    synchronized Map<String, Object> declared() {
        if (declarations == null) {
            return submitted;
        }
        var documents = new HashMap<String, Object>();
        declarations.forEach((key, declaration) -> documents.put(key, declaration.written()));
        return documents;
    }

    synchronized void declare(String name, Map<String, Declaration> byKey) {
        file = name;
        isDue = true;
        declarations = byKey;
        repositories.forEach(repository -> repository.resolveWith(byKey));
    }

    /** Makes the next {@link #submit} take the stored forms again. Does not block. */
    void resubmit() {
        isDue = true;
    }

    /** Drops the pending plan and keeps the declarations. */
    synchronized void withdraw() {
        file = null;
        if (ownership != null) {
            ownership.withdraw();
        }
    }

    /** Applies the declarations by the rule of {@link FileOwnership}. Blocks on the store. */
    synchronized void submit(Store current) {
        if (isClosed) {
            return;
        }
        if (ownership == null || store != current) {
            detach();
            store = current;
            ownership = new FileOwnership(current, KIND);
            isDue = true;
        }
        if (isDue && file != null && declarations != null) {
            isDue = false;
            DeclaredSpecs specs = DeclaredSpecs.of(current, repositories, declarations);
            ownership.submit(file, specs);
            submitted = specs.declarations();
        } else {
            ownership.poll();
        }
    }

    private void detach() {
        if (ownership != null) {
            ownership.close();
        }
    }

    synchronized void close() {
        isClosed = true;
        detach();
    }
}
