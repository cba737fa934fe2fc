package io.patchbay.api.http;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * A body that is written piece by piece, as events come: for {@link HttpResponse#streamed}. What
 * the client has not read yet waits here, up to a limit. Any thread.
 */
public final class BodyWriter implements Flow.Publisher<ByteBuffer> {
    private final Queue<ByteBuffer> waiting = new ArrayDeque<>();
    private final int limitBytes;
    private Flow.@Nullable Subscriber<? super ByteBuffer> reader;
    private @Nullable Throwable failure;
    private @Nullable CompletableFuture<Void> drained;
    private long wanted;
    private int waitingBytes;
    private boolean isTaken;
    private boolean isEnded;
    private boolean isDone;
    private boolean isDraining;

    /**
     * @param limitBytes what may wait for the client to read it
     */
    public BodyWriter(int limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * Sends a piece, which must not be changed afterwards. Returns false, and sends nothing, if
     * that would be more than the client has room for, or if the body has ended or nobody reads it
     * any more.
     */
    public boolean write(byte[] piece) {
        synchronized (this) {
            if (isEnded || isDone || waitingBytes + piece.length > limitBytes) {
                return false;
            }
            waiting.add(ByteBuffer.wrap(piece));
            waitingBytes += piece.length;
        }
        drain();
        return true;
    }

    /** Returns the bytes that were written but not yet passed to the subscriber. */
    public synchronized int waitingBytes() {
        return waitingBytes;
    }

    /** Returns a stage that completes once no piece is queued, which includes cancellation. */
    public synchronized CompletionStage<Void> whenDrained() {
        if (waiting.isEmpty()) {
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
            if (due == null || !waiting.isEmpty()) {
                return;
            }
            drained = null;
        }
        due.complete(null);
    }

    /** Ends the body after what was written. */
    public void end() {
        end(null);
    }

    /**
     * Breaks the answer off after what was written, so that the client does not take it as whole.
     */
    public void fail(Throwable why) {
        end(why);
    }

    private void end(@Nullable Throwable why) {
        synchronized (this) {
            if (isEnded) {
                return;
            }
            isEnded = true;
            failure = why;
        }
        drain();
    }

    /** For one subscriber. */
    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
        synchronized (this) {
            if (isTaken) {
                throw new IllegalStateException("it has a reader");
            }
            isTaken = true;
        }
        subscriber.onSubscribe(new Reading());
        synchronized (this) {
            reader = subscriber;
        }
        drain();
    }

    /** One thread at a time hands on; what comes meanwhile it takes along. */
    private void drain() {
        synchronized (this) {
            if (isDraining || reader == null) {
                return;
            }
            isDraining = true;
        }
        while (handOn()) {
            // one piece after the other
        }
    }

    private boolean handOn() {
        ByteBuffer next = null;
        Flow.Subscriber<? super ByteBuffer> to;
        synchronized (this) {
            to = reader;
            boolean isOver = isEnded && waiting.isEmpty();
            if (to == null || isDone || (!isOver && (waiting.isEmpty() || wanted == 0))) {
                isDraining = false;
                return false;
            }
            if (isOver) {
                isDone = true;
            } else {
                next = waiting.remove();
                waitingBytes -= next.remaining();
                wanted--;
            }
        }
        if (next != null) {
            to.onNext(next);
            notifyIfDrained();
        } else if (failure != null) {
            to.onError(failure);
        } else {
            to.onComplete();
        }
        return true;
    }

    private final class Reading implements Flow.Subscription {
        @Override
        public void request(long more) {
            synchronized (BodyWriter.this) {
                wanted = wanted + more < 0 ? Long.MAX_VALUE : wanted + more;
            }
            drain();
        }

        @Override
        public void cancel() {
            synchronized (BodyWriter.this) {
                isDone = true;
                waiting.clear();
                waitingBytes = 0;
            }
            notifyIfDrained();
        }
    }
}
