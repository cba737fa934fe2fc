package io.patchbay.support.spec;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.reload.DeclaredRecords;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The specifications that one version of a file declares.
 *
 * @param declarations the JSON documents by {@link SpecRepository#key}
 */
public record DeclaredSpecs(
        Store store, List<SpecRepository<?>> repositories, Map<String, Object> declarations)
        implements DeclaredRecords {

    /** Takes the stored form of each declaration. */
    public static DeclaredSpecs of(
            Store store, List<SpecRepository<?>> repositories, Map<String, Declaration> byKey) {
        var documents = new HashMap<String, Object>();
        byKey.forEach((key, declaration) -> documents.put(key, declaration.storedForm()));
        return new DeclaredSpecs(store, repositories, documents);
    }

    private SpecRepository<?> repositoryOf(String key) {
        return repositories.stream().filter(each -> each.hasKey(key)).findFirst().orElseThrow();
    }

    @Override
    public @Nullable Object stored(String key) {
        SpecRepository<?> repository = repositoryOf(key);
        return repository.readDocument(store, repository.nameOf(key));
    }

    @Override
    public Set<String> corruptKeys() {
        return repositories.stream()
                .flatMap(each -> each.corruptNames(store).stream().map(each::key))
                .collect(Collectors.toSet());
    }

    @Override
    public String describe(String key) {
        return key;
    }

    @Override
    public void commit(Set<String> writes, Set<String> removals, List<Change> bookkeeping) {
        var changes = new ArrayList<>(bookkeeping);
        for (String key : writes) {
            SpecRepository<?> repository = repositoryOf(key);
            Object json = Objects.requireNonNull(declarations.get(key));
            changes.add(repository.putChange(repository.nameOf(key), json));
        }
        for (String key : removals) {
            SpecRepository<?> repository = repositoryOf(key);
            changes.addAll(repository.removalChanges(repository.nameOf(key)));
        }
        store.commit(changes, WriteOrigin.FILE).toCompletableFuture().join();
    }
}
