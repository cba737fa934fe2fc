package io.patchbay.bridge.config;

import io.patchbay.spi.store.Store;
import io.patchbay.support.reload.FileOwnership;
import io.patchbay.support.spec.DeclaredSpecs;
import io.patchbay.support.spec.SpecRepository;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * The links and mappings of one file, by {@link SpecRepository#key}. They are known before the
 * store is, and are submitted to it later. Thread-safe.
 */
final class DeclarationFile {

    private final String kind;
    private final List<SpecRepository<?>> repositories;

    private Map<String, Object> submitted = Map.of();
    private Map<String, Object> declared = Map.of();

    /** The name of the file, while it is valid and its declarations have yet to be submitted. */
    private @Nullable String dueFile;

    /** The name of the file, or null while it is missing or invalid. */
    private @Nullable String file;

    private @Nullable Store store;
    private @Nullable FileOwnership ownership;
    private boolean isClosed;

    DeclarationFile(String kind, List<SpecRepository<?>> repositories) {
        this.kind = kind;
        this.repositories = repositories;
    }

    String kind() {
        return kind;
    }

    /** Sets the declarations that were submitted before the restart. */
    synchronized void restore(Map<String, Object> declarations) {
        submitted = declarations;
        declared = declarations;
    }

    synchronized Map<String, Object> submitted() {
        return submitted;
    }

    synchronized Map<String, Object> declared() {
        return declared;
    }

    synchronized void declare(String name, Map<String, Object> declarations) {
        file = name;
        dueFile = name;
        declared = declarations;
    }

    /** Drops the pending plan and keeps the declarations. */
    synchronized void withdraw() {
        file = null;
        dueFile = null;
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
            ownership = new FileOwnership(current, kind);
            dueFile = file;
        }
        if (dueFile == null) {
            ownership.poll();
        } else {
            ownership.submit(dueFile, new DeclaredSpecs(current, repositories, declared));
            submitted = declared;
            dueFile = null;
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
