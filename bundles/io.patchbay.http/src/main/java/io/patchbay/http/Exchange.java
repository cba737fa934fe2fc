package io.patchbay.http;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.transport.Loop;
import io.patchbay.transport.netty.ChannelMemory;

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

/** What a route sees of a request that it answers. */
final class Exchange implements HttpExchange {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    private enum State {
        OPEN,
        ANSWERED,
        GONE
    }

    private final Loop loop;
    private final boolean isHead;
    private final RequestMemory memory;
    private final ChannelMemory channelMemory;
    private Consumer<CompletableFuture<byte[]>> bodyReader;
    private final List<Runnable> tasks = new ArrayList<>(0);
    private final AtomicLong written = new AtomicLong();
    private State state = State.OPEN;
    private volatile @Nullable IncomingBody stream;

    Exchange(
            Loop loop,
            boolean isHead,
            RequestMemory memory,
            ChannelMemory channelMemory,
            Consumer<CompletableFuture<byte[]>> bodyReader) {
        this.memory = memory;
        this.channelMemory = channelMemory;
        this.bodyReader = bodyReader;
        this.loop = loop;
        this.isHead = isHead;
    }

    /** The body is read by {@link #body}. */
    void stream(IncomingBody incoming) {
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
    public void trust() {
        memory.trust();
        if (loop.inLoop()) {
            trustChannel();
        } else {
            loop.execute(this::trustChannel);
        }
    }

    /** After the request has ended, the channel may belong to another protocol. */
    private void trustChannel() {
        if (isOpen()) {
            channelMemory.trust();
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
    public boolean isHead() {
        return isHead;
    }

    @Override
    public long writtenBytes() {
        return written.get();
    }

    void written(int bytes) {
        written.addAndGet(bytes);
    }

    @Override
    public Optional<Loop> loop() {
        return Optional.of(loop);
    }

    @Override
    public void onGone(Runnable task) {
        synchronized (this) {
            if (state == State.OPEN) {
                tasks.add(task);
                return;
            }
            if (state == State.ANSWERED) {
                return;
            }
        }
        loop.execute(() -> run(task));
    }

    /** The client has its answer. */
    synchronized void answered() {
        state = State.ANSWERED;
        bodyReader = Exchange::failRead;
        tasks.clear();
    }

    /** The client has left, or was given up. On the loop. */
    void gone() {
        List<Runnable> due;
        synchronized (this) {
            if (state != State.OPEN) {
                return;
            }
            state = State.GONE;
            bodyReader = Exchange::failRead;
            due = List.copyOf(tasks);
            tasks.clear();
        }
        due.forEach(Exchange::run);
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | LinkageError e) {
            LOG.error("A task that ends the work for a client that left failed", e);
        }
    }

    /** Replaces the body reader, so that an ended exchange does not retain its request. */
    private static void failRead(CompletableFuture<byte[]> body) {
        body.completeExceptionally(new IOException("the request has ended"));
    }
}
