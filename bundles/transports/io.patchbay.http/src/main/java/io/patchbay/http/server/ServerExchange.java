package io.patchbay.http.server;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.http.message.RequestHead;
import io.patchbay.http.stream.RequestMemoryAccount;
import io.patchbay.net.ChannelMemoryAccount;
import io.patchbay.net.http.IncomingBody;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.support.memory.RealmMemory;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The listener's {@link HttpExchange} for one request. */
final class ServerExchange implements HttpExchange {
    private static final Logger LOG = LoggerFactory.getLogger(ServerExchange.class);

    private enum State {
        OPEN,
        COMPLETED,
        ABORTED
    }

    private final EventLoopExecutor loop;
    private final boolean isHead;
    private final String requestId;
    private final RouteTable routeTable;
    private final boolean wasDeploying;
    private final RequestMemoryAccount memory;
    private final ChannelMemoryAccount channelMemory;
    private Consumer<CompletableFuture<byte[]>> bodyReader;
    private final List<Runnable> abortCallbacks = new ArrayList<>(0);
    private final List<Runnable> endCallbacks = new ArrayList<>(0);
    private final AtomicLong written = new AtomicLong();
    private State state = State.OPEN;
    private volatile @Nullable IncomingBody stream;

    ServerExchange(
            EventLoopExecutor loop,
            RequestHead head,
            RouteTable routeTable,
            RequestMemoryAccount memory,
            ChannelMemoryAccount channelMemory,
            Consumer<CompletableFuture<byte[]>> bodyReader) {
        this.memory = memory;
        this.channelMemory = channelMemory;
        this.bodyReader = bodyReader;
        this.loop = loop;
        this.isHead = head.isHead();
        this.requestId = head.resolveRequestId();
        this.routeTable = routeTable;
        this.wasDeploying = routeTable.isDeploying();
    }

    /** Sets the stream that {@link #body} returns. */
    void setBodyStream(IncomingBody incoming) {
        stream = incoming;
    }

    @Override
    public Flow.Publisher<ByteBuffer> body() {
        IncomingBody incoming = stream;
        if (incoming != null) {
            return incoming;
        }
        var empty = new BodyWriter(0);
        empty.end();
        return empty;
    }

    @Override
    public CompletionStage<byte[]> readBody() {
        if (stream == null) {
            return HttpExchange.super.readBody();
        }
        var body = new CompletableFuture<byte[]>();
        loop.execute(() -> bodyReader.accept(body));
        return body;
    }

    @Override
    public void markAuthenticated(Uri realm) {
        RealmMemory budget = NodeMemory.SHARED.realm(realm);
        memory.markAuthenticated(budget.input());
        if (loop.inLoop()) {
            chargeChannelTo(budget);
        } else {
            loop.execute(() -> chargeChannelTo(budget));
        }
    }

    /** After the request has ended, the channel may belong to another protocol. */
    private void chargeChannelTo(RealmMemory budget) {
        if (isOpen()) {
            channelMemory.chargeTo(budget);
        }
    }

    private synchronized boolean isOpen() {
        return state == State.OPEN;
    }

    @Override
    public boolean reserveMemory(long bytes) {
        return memory.reserve(bytes);
    }

    @Override
    public DecodeBudget openDecodeBudget() {
        return memory.openDecodeBudget();
    }

    @Override
    public String requestId() {
        return requestId;
    }

    @Override
    public synchronized boolean isAborted() {
        return state == State.ABORTED;
    }

    @Override
    public boolean isHead() {
        return isHead;
    }

    @Override
    public boolean isDuringDeployment() {
        return wasDeploying || routeTable.isDeploying();
    }

    @Override
    public long writtenBytes() {
        return written.get();
    }

    void written(int bytes) {
        written.addAndGet(bytes);
    }

    @Override
    public Optional<EventLoopExecutor> loop() {
        return Optional.of(loop);
    }

    @Override
    public void onAbort(Runnable task) {
        synchronized (this) {
            if (state == State.OPEN) {
                abortCallbacks.add(task);
                return;
            }
            if (state == State.COMPLETED) {
                return;
            }
        }
        loop.execute(() -> run(task));
    }

    @Override
    public void onEnd(Runnable task) {
        synchronized (this) {
            if (state == State.OPEN) {
                endCallbacks.add(task);
                return;
            }
        }
        loop.execute(() -> run(task));
    }

    /** Marks the response as sent. Must be called on the event loop. */
    void complete() {
        end(State.COMPLETED);
    }

    /** Reports a client disconnect or an abandoned request. Must be called on the event loop. */
    void abort() {
        end(State.ABORTED);
    }

    private void end(State outcome) {
        List<Runnable> callbacks;
        synchronized (this) {
            if (state != State.OPEN) {
                return;
            }
            state = outcome;
            bodyReader = ServerExchange::failRead;
            if (outcome == State.ABORTED) {
                endCallbacks.addAll(0, abortCallbacks);
            }
            callbacks = List.copyOf(endCallbacks);
            abortCallbacks.clear();
            endCallbacks.clear();
        }
        callbacks.forEach(ServerExchange::run);
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            PluginGuard.logFailure(
                    LOG,
                    "A route's callback failed after its HTTP request had ended; ignoring it",
                    task,
                    e);
        }
    }

    /** Replaces the body reader, so that an ended exchange does not retain its request. */
    private static void failRead(CompletableFuture<byte[]> body) {
        body.completeExceptionally(new IOException("Cannot read the body of a finished request"));
    }
}
