package io.patchbay.core.meta;

import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.spi.presence.PresenceContext;
import io.patchbay.spi.presence.RealmPresence;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Runs one presence service for one realm, until either is closed. */
final class PresenceHost implements PresenceContext {
    static final String NOT_RUNNING = "the presence bundle is not running";

    /** The size of what a query keeps reachable, apart from its arguments or result. */
    private static final int QUERY_BYTES = 3072;

    private static final int MAX_DECODED_PAGE_BYTES = 4 << 20;

    final PresenceBinding binding;
    final RealmPresence presence;

    /** Is charged for the lists that readers share, and for the reads of other nodes. */
    final MemoryAccount memory;

    private final Realm realm;
    private final EventLoopExecutor loop;
    private final IncrementalTaskQueue tasks;
    private final Set<CompletableFuture<Dict>> reads = ConcurrentHashMap.newKeySet();

    /** Confined to the service's loop. They would keep its state reachable after it has stopped. */
    private final Map<Object, EventLoopExecutor.Timer> timers = new LinkedHashMap<>();

    private volatile boolean isClosed;

    PresenceHost(Realm realm, PresenceBinding binding) {
        this.realm = realm;
        this.binding = binding;
        this.loop = binding.loopState().executorOf(realm.uri());
        this.tasks = binding.loopState().incrementalTasks();
        this.memory = realm.policy().memory().openUnsheddable("the member lists of presence");
        this.presence = binding.service().open(this);
    }

    /** Stops the service's tasks, and fails the waiting reads. Thread-safe. */
    void close() {
        isClosed = true;
        memory.close();
        post(
                () -> {
                    tasks.forEach(realm.uri(), reads.iterator(), PresenceHost::failRead);
                    tasks.forEach(
                            realm.uri(),
                            List.copyOf(timers.values()).iterator(),
                            EventLoopExecutor.Timer::cancel);
                    timers.clear();
                });
    }

    private static void failRead(CompletableFuture<Dict> page) {
        page.completeExceptionally(
                new WampException(WampError.UNAVAILABLE, Payload.of(NOT_RUNNING)));
    }

    /** Starts a read, which fails if this host closes first. Thread-safe. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback cannot fail
    void startRead(CompletableFuture<Dict> page, Runnable read) {
        reads.add(page);
        page.whenComplete((result, failure) -> reads.remove(page));
        post(
                () -> {
                    if (isClosed) {
                        failRead(page);
                    } else {
                        read.run();
                    }
                });
    }

    /** Like {@link #execute}, for a task that also runs after this host has closed. */
    void post(Runnable task) {

        if (loop.inLoop()) {
            enqueue(task);
        } else {
            loop.execute(() -> enqueue(task));
        }
    }

    private void enqueue(Runnable task) {
        tasks.add(
                realm.uri(),
                () -> {
                    task.run();
                    return false;
                });
    }

    @Override
    public void execute(Runnable task) {
        post(
                () -> {
                    if (!isClosed) {
                        task.run();
                    }
                });
    }

    @Override
    public EventLoopExecutor.Timer schedule(Runnable task, Duration delay) {
        Object key = new Object();
        Runnable onDue =
                () -> {
                    timers.remove(key);
                    execute(task);
                };
        EventLoopExecutor.Timer timer = loop.schedule(onDue, delay);
        timers.put(key, timer);
        return () -> {
            timers.remove(key);
            timer.cancel();
        };
    }

    @Override
    public <T> void forEach(Iterator<T> items, Consumer<T> action) {
        forEach(items, action, () -> {});
    }

    /** Runs the callback at the end, also if this host has closed meanwhile. */
    <T> void forEach(Iterator<T> items, Consumer<T> action, Runnable onComplete) {
        Consumer<T> whileOpen =
                item -> {
                    if (!isClosed) {
                        action.accept(item);
                    }
                };
        tasks.forEach(realm.uri(), items, whileOpen, onComplete);
    }

    @Override
    public boolean tryReserve(long bytes) {
        return memory.tryReserve(bytes, Use.STATE);
    }

    @Override
    public void release(long bytes) {
        memory.adjust(-bytes);
    }

    @Override
    public List<String> reachableNodes() {
        return Arrays.stream(realm.remoteRealms())
                .filter(RemoteRealm::isReachable)
                .map(RemoteRealm::node)
                .toList();
    }

    @Override
    public void query(String node, Uri topic, @Nullable String after, QueryHandler handler) {
        RemoteRealm peer =
                Arrays.stream(realm.remoteRealms())
                        .filter(it -> it.isReachable() && it.node().equals(node))
                        .findFirst()
                        .orElse(null);
        if (peer == null) {
            execute(handler::onAbsent);
            return;
        }
        Payload arguments =
                Payload.of(
                        List.of(topic.toString()),
                        after == null ? Map.of() : Map.of("after", after));
        var request = new Message.Call(1, Dict.EMPTY, PresenceAccess.READ_LOCAL, arguments);
        long bytes = QUERY_BYTES + request.heapSize();
        if (!tryReserve(bytes)) {
            execute(handler::onFailure);
            return;
        }
        peer.longPoll(
                request,
                response -> {
                    release(bytes);
                    onResponse(response, handler);
                });
    }

    private void onResponse(@Nullable Message response, QueryHandler handler) {
        if (response instanceof Message.Result result) {
            Payload page = result.payload();
            long bytes = QUERY_BYTES + page.heapSize();
            execute(tryReserve(bytes) ? () -> decode(page, bytes, handler) : handler::onFailure);
        } else if (response instanceof Message.Error error
                && !error.error().equals(WampError.NO_SUCH_PROCEDURE)) {
            execute(handler::onFailure);
        } else {
            execute(handler::onAbsent);
        }
    }

    private void decode(Payload page, long reservedBytes, QueryHandler handler) {
        try (DecodeBudget budget = memory.openDecodeBudget(MAX_DECODED_PAGE_BYTES)) {
            handler.onPage(Dict.copyOf((Map<?, ?>) page.decode(budget).args().getFirst()));
        } catch (DecodeLimitException e) {
            handler.onFailure();
        } finally {
            release(reservedBytes);
        }
    }
}
