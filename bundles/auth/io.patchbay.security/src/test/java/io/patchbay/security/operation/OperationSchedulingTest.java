package io.patchbay.security.operation;

import static io.patchbay.spi.realm.RealmDirectory.MASTER;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.WampException;
import io.patchbay.security.operation.OperationExecutor.Requester;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.StoreException;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

class OperationSchedulingTest {
    private static final Uri REALM = Uri.of("com.realm");

    private final MemoryStore memory = new MemoryStore();
    private final Store store =
            (Store)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {Store.class},
                            this::refuseFullRealm);
    private final OperationExecutor executor = new OperationExecutor(new SecurityRepository(store));
    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private final List<String> order = new CopyOnWriteArrayList<>();

    private Object refuseFullRealm(Object proxy, Method method, Object[] args)
            throws ReflectiveOperationException {
        boolean isRefused =
                method.getName().equals("compareAndCommit")
                        && ((List<?>) args[1])
                                .stream()
                                        .anyMatch(
                                                write ->
                                                        ((Change) write)
                                                                .key()
                                                                .startsWith("com.full"));
        return isRefused
                ? CompletableFuture.failedStage(
                        new StoreException(StoreException.Reason.QUOTA_EXCEEDED, "full", null))
                : method.invoke(memory, args);
    }

    /** Occupies the thread after a commit, so that the next operations share a new batch. */
    @BeforeEach
    void blockExecutor() {
        var blocked = new CompletableFuture<Void>();
        executor.addListener(
                event -> {
                    blocked.complete(null);
                    gate.join();
                });
        new RealmOperations(executor, null).create(Map.of("uri", "com.realm"));
        blocked.join();
    }

    @AfterEach
    void stop() {
        gate.complete(null);
        executor.close();
    }

    private CompletableFuture<Void> submit(Uri realm, String user) {
        return executor.execute(
                        new Requester(realm, user), (transaction, events) -> order.add(user))
                .toCompletableFuture();
    }

    private CompletableFuture<Void> manage(Uri callerRealm, String name) {
        return OperationExecutor.onBehalfOf(
                        callerRealm,
                        () -> executor.execute((transaction, events) -> order.add(name)))
                .toCompletableFuture();
    }

    @Test
    void servesAdministratorsAndOtherRealmsWhileOneUserFillsTheQueue() {
        List<CompletableFuture<Void>> flood =
                Stream.generate(() -> submit(REALM, "eve")).limit(10_001).toList();
        var others =
                CompletableFuture.allOf(
                        manage(REALM, "tenant"),
                        submit(Uri.of("com.other"), "bob"),
                        manage(MASTER, "master"));

        gate.complete(null);
        others.join();

        assertThat(List.copyOf(order)).startsWith("master", "eve", "bob", "tenant");
        assertThatThrownBy(flood.getLast()::join)
                .cause()
                .isInstanceOfSatisfying(
                        WampException.class,
                        full ->
                                assertThat(full.payload().args().getFirst())
                                        .asString()
                                        .contains("queue is full"));
    }

    @Test
    void failsOnlyTheOperationThatExceedsTheQuota() {
        var realms = new RealmOperations(executor, null);
        var refused = realms.create(Map.of("uri", "com.full")).toCompletableFuture();
        var accepted = realms.create(Map.of("uri", "com.other")).toCompletableFuture();

        gate.complete(null);

        assertThat(accepted.join()).containsEntry("uri", "com.other");
        assertThatThrownBy(refused::join).hasCauseInstanceOf(StoreException.class);
    }
}
