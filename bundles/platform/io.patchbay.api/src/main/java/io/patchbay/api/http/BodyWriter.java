package io.patchbay.api.http;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.IntConsumer;

/**
 * A push-style body for {@link HttpResponse#streamed}. Chunks that the client has not read yet are
 * buffered up to a limit. Thread-safe.
 */
public final class BodyWriter implements Flow.Publisher<ByteBuffer> {
    private final Queue<ByteBuffer> queue = new ArrayDeque<>();
    private final int limitBytes;
    private Flow.@Nullable Subscriber<? super ByteBuffer> downstream;
    private @Nullable Throwable failure;
    private @Nullable CompletableFuture<Void> drained;
    private volatile IntConsumer backlogListener = bytes -> {};
    private long demand;
    private int queuedBytes;
    private boolean isSubscribed;
    private boolean isEnded;
    private boolean isDone;
    private boolean isDraining;

    /**
     * @param limitBytes the maximum number of buffered bytes
     */
    public BodyWriter(int limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * Queues a chunk, which must not be modified afterwards.
     *
     * @return {@code false}, without queuing anything, if the chunk would exceed the buffer limit,
     *     the body has ended or the subscription was canceled
     */
    public boolean write(byte[] chunk) {
        synchronized (this) {
            if (isEnded || isDone || queuedBytes + chunk.length > limitBytes) {
                return false;
            }
            queue.add(ByteBuffer.wrap(chunk));
            queuedBytes += chunk.length;
        }
        drain();
        backlogListener.accept(waitingBytes());
        return true;
    }

    /**
     * Sets the listener that receives the {@link #waitingBytes} now and after each write, on the
     * writer's thread. The HTTP listener uses it to charge them to the request.
     */
    public void onBacklog(IntConsumer listener) {
        backlogListener = listener;
        listener.accept(waitingBytes());
    }

    /** Returns the bytes that were written but not yet passed to the subscriber. */
    public synchronized int waitingBytes() {
        return queuedBytes;
    }

    /**
     * Returns a stage that completes when all queued chunks have been emitted or the subscription
     * is canceled.
     */
    public synchronized CompletionStage<Void> whenDrained() {
        if (queue.isEmpty()) {
            return CompletableFuture.allOf();
        }
        if (drained == null) {
            drained = new CompletableFuture<>();
        }
        return drained;
    }

    private void notifyIfDrained() {
        CompletableFuture<Void> due;
        synchronized (this) {
            due = drained;
            if (due == null || !queue.isEmpty()) {
                return;
            }
            drained = null;
        }
        due.complete(null);
    }

    /** Completes the body after the queued chunks. */
    public void end() {
        end(null);
    }

    /**
     * Aborts the response after the queued chunks, so that the client can detect that it is
     * incomplete.
     */
    public void fail(Throwable cause) {
        end(cause);
    }

    private void end(@Nullable Throwable cause) {
        synchronized (this) {
            if (isEnded) {
                return;
            }
            isEnded = true;
            failure = cause;
        }
        drain();
    }

    /**
     * Attaches the only subscriber.
     *
     * @throws IllegalStateException if there already is one
     */
    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
        synchronized (this) {
            if (isSubscribed) {
                throw new IllegalStateException("the body already has a subscriber");
            }
            isSubscribed = true;
        }
        subscriber.onSubscribe(new BodySubscription());
        synchronized (this) {
            downstream = subscriber;
        }
        drain();
    }

    /**
     * Emits queued chunks. Only one thread drains at a time; it also emits the chunks that are
     * added concurrently.
     */
    private void drain() {
        synchronized (this) {
            if (isDraining || downstream == null) {
                return;
            }
            isDraining = true;
        }
        while (emitNext()) {
            // Each iteration emits one signal.
        }
    }

    private boolean emitNext() {
        ByteBuffer next = null;
        Flow.Subscriber<? super ByteBuffer> target;
        synchronized (this) {
            target = downstream;
            boolean isComplete = isEnded && queue.isEmpty();
            if (target == null || isDone || (!isComplete && (queue.isEmpty() || demand == 0))) {
                isDraining = false;
                return false;
            }
            if (isComplete) {
                isDone = true;
            } else {
                next = queue.remove();
                queuedBytes -= next.remaining();
                demand--;
            }
        }
        if (next != null) {
            target.onNext(next);
            notifyIfDrained();
        } else if (failure != null) {
            target.onError(failure);
        } else {
            target.onComplete();
        }
        return true;
    }

    private final class BodySubscription implements Flow.Subscription {
        @Override
        public void request(long count) {
            synchronized (BodyWriter.this) {
                demand = demand + count < 0 ? Long.MAX_VALUE : demand + count;
            }
            drain();
        }

        @Override
        public void cancel() {
            synchronized (BodyWriter.this) {
                isDone = true;
                queue.clear();
                queuedBytes = 0;
            }
            notifyIfDrained();
        }
    }
}
