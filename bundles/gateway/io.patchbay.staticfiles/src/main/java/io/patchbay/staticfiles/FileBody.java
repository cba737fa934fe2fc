package io.patchbay.staticfiles;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;

/** Publishes a range of a file, reading each chunk only when it is requested. */
record FileBody(StaticFile file, ByteRange range, Executor executor)
        implements Flow.Publisher<ByteBuffer> {
    static final int CHUNK_BYTES = 16 * 1024;

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
        subscriber.onSubscribe(new Transfer(subscriber));
    }

    private final class Transfer implements Flow.Subscription {
        private final Flow.Subscriber<? super ByteBuffer> subscriber;
        private long position = range.start();
        private long demand;
        private boolean isReading;
        private volatile boolean isCanceled;

        Transfer(Flow.Subscriber<? super ByteBuffer> subscriber) {
            this.subscriber = subscriber;
        }

        @Override
        public synchronized void request(long count) {
            demand = demand + count < 0 ? Long.MAX_VALUE : demand + count;
            scheduleRead();
        }

        @Override
        public void cancel() {
            isCanceled = true;
        }

        private synchronized void scheduleRead() {
            if (!isReading && !isCanceled && demand > 0) {
                isReading = true;
                demand--;
                try {
                    executor.execute(this::read);
                } catch (RejectedExecutionException e) {
                    subscriber.onError(e);
                }
            }
        }

        /** Leaves {@code isReading} set after a terminal signal, which prevents further reads. */
        private void read() {
            int length = (int) Math.min(CHUNK_BYTES, range.end() - position);
            try {
                subscriber.onNext(file.read(position, length));
            } catch (IOException | RuntimeException e) {
                subscriber.onError(e);
                return;
            }
            position += length;
            if (position == range.end()) {
                subscriber.onComplete();
                return;
            }
            synchronized (this) {
                isReading = false;
                scheduleRead();
            }
        }
    }
}
