package io.patchbay.core;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.core.connection.HandshakeService;
import io.patchbay.core.connection.WampConnectionHandler;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.support.concurrent.Handover;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.WampError;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Accepts client connections from the transports and closes them on shutdown. Thread-safe. */
final class ClientConnections implements ConnectionAcceptor {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnections.class);

    private final RouterContext context;
    private final HandshakeService handshakeService;
    private final Set<WampConnectionHandler> handlers = ConcurrentHashMap.newKeySet();

    // Shared by all connections, which would otherwise each hold an instance.
    private final Consumer<WampConnectionHandler> onClosed = this::onClosed;
    private final BooleanSupplier sendsGoodbyeOnShutdown;

    ClientConnections(RouterContext context, HandshakeService handshakeService) {
        this.context = context;
        this.handshakeService = handshakeService;
        this.sendsGoodbyeOnShutdown = () -> context.settings().sendsGoodbyeOnShutdown();
    }

    @Override
    public Collection<Serializer> serializers() {
        return context.serializers();
    }

    @Override
    public synchronized Optional<ConnectionHandler> open(
            Connection connection, Serializer serializer) {
        if (context.isDraining()
                || isFull()
                || context.serializer(serializer.name()) != serializer) {
            return Optional.empty();
        }
        LoopState state = context.acquireLoop(connection.loop());
        try {
            var handler =
                    new WampConnectionHandler(
                            connection,
                            serializer,
                            state,
                            context,
                            handshakeService,
                            sendsGoodbyeOnShutdown,
                            onClosed);
            handlers.add(handler);
            return Optional.of(handler);
        } catch (RuntimeException | Error e) {
            context.releaseLoop(state);
            PluginGuard.logFailure(
                    LOG, "Failed to create a codec; refusing the connection", serializer, e);
            return Optional.empty();
        }
    }

    private boolean isFull() {
        int max = context.limits().maxConnections();
        return max > 0 && handlers.size() >= max;
    }

    private void onClosed(WampConnectionHandler handler) {
        handlers.remove(handler);
        context.releaseLoop(handler.loopState());
    }

    int count() {
        return handlers.size();
    }

    /** Blocks until no call is in flight, or the timeout expires. */
    void awaitCalls(Duration timeout) {
        if (!await(() -> context.counters().openCalls() == 0, timeout)) {
            LOG.warn("Stopping with {} calls still in flight", context.counters().openCalls());
        }
    }

    /**
     * Closes connections, and blocks until their last events have reached the links to other nodes,
     * and their testaments are stored.
     */
    void handOver(Runnable close, Duration timeout) {
        long start = System.nanoTime();
        List<LoopState> loops = context.loops().all(); // omits a loop once it has no connections
        close.run();
        Handover.await(
                () -> CompletableFuture.completedStage(describeRemainder(loops)),
                () -> true,
                timeout.minusNanos(System.nanoTime() - start));
    }

    private List<String> describeRemainder(List<LoopState> loops) {
        long sessions = context.counters().sessionsWithTestaments.sum();
        long tasks = loops.stream().mapToLong(LoopState::queuedTasks).sum();
        return sessions + tasks == 0
                ? List.of()
                : List.of(
                        "the testaments of %d sessions, which their backup nodes publish if they have one, and %d queued messages"
                                .formatted(sessions, tasks));
    }

    /**
     * Ends the matching sessions and blocks until their connections close, or until they have made
     * no progress for the GOODBYE timeout plus one second.
     */
    void close(Predicate<WampConnectionHandler> filter) {
        shutDown(filter, context.limits().goodbyeTimeout().plusSeconds(1));
    }

    /** Ends all sessions, and stops waiting for their clients after the timeout. */
    void closeAll(Duration timeout) {
        shutDown(handler -> true, timeout);
        IncrementalTaskQueue.forEachOnItsLoop(
                handlers.iterator(),
                handler -> handler.loopState().controlExecutor(),
                WampConnectionHandler::closed);
        await(handlers::isEmpty, timeout);
    }

    private void shutDown(Predicate<WampConnectionHandler> filter, Duration timeout) {
        Iterator<WampConnectionHandler> all;
        synchronized (this) { // includes a connection that is being accepted
            all = handlers.iterator();
        }
        var closing = new ArrayList<WampConnectionHandler>();
        all.forEachRemaining(closing::add);
        closing.removeIf(filter.negate());
        IncrementalTaskQueue.forEachOnItsLoop(
                closing.iterator(),
                handler -> handler.loopState().controlExecutor(),
                handler -> handler.shutDownInTurn(WampError.SYSTEM_SHUTDOWN));
        // The sessions end in this order, so the timeout restarts for each batch.
        int batchSize = IncrementalTaskQueue.BATCH_SIZE;
        for (int start = 0; start < closing.size(); start += batchSize) {
            var batch = closing.subList(start, Math.min(start + batchSize, closing.size()));
            if (!await(() -> batch.stream().noneMatch(handlers::contains), timeout)) {
                LOG.warn(
                        "Timed out waiting for {} connections to close",
                        closing.stream().filter(handlers::contains).count());
                return;
            }
        }
    }

    /** Returns whether the condition became true before the timeout. */
    private static boolean await(BooleanSupplier condition, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(2_000_000);
        }
        return condition.getAsBoolean();
    }
}
