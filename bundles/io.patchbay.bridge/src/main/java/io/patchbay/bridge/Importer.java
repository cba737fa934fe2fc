package io.patchbay.bridge;

import io.patchbay.api.bridge.Intake;
import io.patchbay.api.bridge.Parcel;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampFailure;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetters;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Publishes what a source receives, one after another for each topic and key, and again until the
 * router has accepted it. Any thread.
 */
final class Importer implements Intake, AutoCloseable {
    /** How many records may be under way before the source pauses. */
    private static final int MOST = 2000;

    /** For how long a callee may work on a dead letter. */
    private static final int REPLAY_MAX_S = 10;

    /** How long buffered records are still published after {@link #close}. */
    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long after {@link #close} requests in flight are awaited. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final long READY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** What a callee says that has understood, and will say again. */
    private static final Set<Uri> FINAL =
            Set.of(
                    Uri.of("wamp.error.invalid_argument"),
                    Uri.of("wamp.error.invalid_uri"),
                    Uri.of("wamp.error.not_authorized"),
                    Uri.of("wamp.error.option_not_allowed"));

    private final EventMaker maker;
    private final Feed feed;
    private final Terms terms;
    private final Figures figures;
    private final DeadLetters letters;
    private final BooleanSupplier isRoutingReady;

    /** Results of the records that wait for a retry. */
    private final Set<CompletableFuture<Void>> delayed = new HashSet<>();

    /** Those that have something under way. */
    private final Map<Lane.Key, Line> lines = new HashMap<>();

    private @Nullable Source source;
    private int held;
    private boolean isPaused;
    private boolean isClosed;
    private long closedAtNanos;

    /** The records of one topic and key, of which the first is under way or the next to be. */
    private static final class Line {
        final Queue<Taken> waiting = new ArrayDeque<>(2);
        boolean isUnderWay;

        /** Whether a thread looks after it, which goes on with whatever is next. */
        boolean isServed;

        /** What was not taken must come again before what follows it. */
        @Nullable Throwable failure;
    }

    private record Taken(Parcel parcel, CompletableFuture<Void> done) {}

    Importer(
            EventMaker maker,
            Feed feed,
            Terms terms,
            Figures figures,
            DeadLetters letters,
            BooleanSupplier isRoutingReady) {
        this.maker = maker;
        this.feed = feed;
        this.terms = terms;
        this.figures = figures;
        this.letters = letters;
        this.isRoutingReady = isRoutingReady;
    }

    /** Whom to pause. It may have handed over records already. */
    synchronized void connect(Source opened) {
        source = opened;
        steer();
    }

    @Override
    public CompletionStage<Void> take(Parcel parcel) {
        var key = new Lane.Key(parcel.topic(), parcel.key());
        var done = new CompletableFuture<Void>();
        Line line;
        synchronized (this) {
            if (isClosed) {
                return CompletableFuture.failedFuture(stopped());
            }
            figures.in.increment();
            line = lines.computeIfAbsent(key, first -> new Line());
            line.waiting.add(new Taken(parcel, done));
            held++;
            steer();
        }
        done.whenComplete(
                (none, failure) -> {
                    release(line, failure);
                    serve(key, line);
                });
        serve(key, line);
        return done;
    }

    private synchronized void release(Line line, @Nullable Throwable failure) {
        line.isUnderWay = false;
        line.failure = failure;
        held--;
        if (isClosed && held == 0) {
            notifyAll();
        }
        steer();
    }

    /** Publishes what is next, and all that follows for which nobody has to be waited for. */
    private void serve(Lane.Key key, Line line) {
        for (Taken next = next(key, line); next != null; next = next(key, line)) {
            Throwable failure = line.failure;
            if (failure == null) {
                publish(next.parcel(), 1, next.done());
            } else {
                next.done().completeExceptionally(failure);
            }
            synchronized (this) {
                line.isServed = false;
            }
        }
    }

    private synchronized @Nullable Taken next(Lane.Key key, Line line) {
        if (line.isServed || line.isUnderWay) {
            return null;
        }
        Taken next = line.waiting.poll();
        line.isUnderWay = next != null;
        line.isServed = next != null;
        if (next == null) {
            lines.remove(key, line);
        }
        return next;
    }

    @Override
    public CompletionStage<Void> bury(Parcel parcel, String cause) {
        figures.in.increment();
        var done = new CompletableFuture<Void>();
        bury(parcel, cause, done);
        return done;
    }

    /** Tries once to do what a dead letter asks for; fails with the cause if that is in vain. */
    CompletionStage<?> replay(Parcel parcel) {
        if (isClosed() || !isRoutingReady.getAsBoolean()) {
            return CompletableFuture.failedStage(new IOException("the mapping is not running"));
        }
        try {
            EventMaker.Request request = make(parcel);
            if (request == null) {
                return CompletableFuture.completedStage(null);
            }
            LocalSession session = feed.session().orElseThrow(() -> new IOException(noRealm()));
            return request.send(session)
                    .toCompletableFuture()
                    .orTimeout(REPLAY_MAX_S, TimeUnit.SECONDS);
        } catch (Unsendable | IOException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    private EventMaker.@Nullable Request make(Parcel parcel) throws Unsendable {
        synchronized (maker) {
            return maker.make(parcel);
        }
    }

    private String noRealm() {
        return "there is no realm " + maker.realm();
    }

    /** Under the lock. */
    private void steer() {
        if (source != null && !isPaused && (isClosed || held >= MOST)) {
            isPaused = true;
            source.pause();
        } else if (source != null && isPaused && !isClosed && held <= MOST / 2) {
            isPaused = false;
            source.resume();
        }
    }

    private void publish(Parcel parcel, int attempt, CompletableFuture<Void> done) {
        if (isDrainExpired()) {
            done.completeExceptionally(stopped());
            return;
        }
        if (!isRoutingReady.getAsBoolean()) {
            schedule(READY_POLL_NANOS, done, () -> publish(parcel, attempt, done));
            return;
        }
        EventMaker.Request request;
        try {
            request = make(parcel);
        } catch (Unsendable e) {
            bury(parcel, String.valueOf(e.getMessage()), done);
            return;
        }
        Optional<LocalSession> session = feed.session();
        if (request == null) {
            done.complete(null);
        } else if (session.isEmpty()) {
            again(parcel, attempt, noRealm(), done);
        } else {
            request.send(session.get())
                    .whenComplete((answer, failure) -> answered(parcel, attempt, failure, done));
        }
    }

    private void answered(
            Parcel parcel, int attempt, @Nullable Throwable failure, CompletableFuture<Void> done) {
        if (failure == null) {
            figures.out.increment();
            figures.goOn();
            done.complete(null);
            return;
        }
        Throwable cause = Causes.of(failure);
        String text = Causes.words(cause);
        if (cause instanceof WampFailure refusal && FINAL.contains(refusal.error())) {
            bury(parcel, text, done);
        } else {
            again(parcel, attempt, text, done);
        }
    }

    private void again(Parcel parcel, int attempt, String cause, CompletableFuture<Void> done) {
        if (!terms.isRepeated()) {
            figures.trouble(cause);
            figures.droppedOnce.increment();
            done.complete(null);
        } else if (terms.retryLimit() > 0 && attempt > terms.retryLimit()) {
            bury(parcel, "tried " + attempt + " times: " + cause, done);
        } else {
            figures.repeat(cause);
            later(attempt, done, () -> publish(parcel, attempt + 1, done));
        }
    }

    /** Does that after a pause, if there is still a reason to. */
    private void later(int attempt, CompletableFuture<Void> done, Runnable task) {
        schedule(terms.retry().nanos(attempt), done, task);
    }

    private void schedule(long delayNanos, CompletableFuture<Void> done, Runnable task) {
        if (!addDelayed(done)) {
            done.completeExceptionally(stopped());
            return;
        }
        Executor pause = CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS);
        pause.execute(
                () -> {
                    if (removeDelayed(done)) {
                        task.run();
                    }
                });
    }

    private synchronized boolean addDelayed(CompletableFuture<Void> done) {
        return !isClosed && delayed.add(done);
    }

    private synchronized boolean removeDelayed(CompletableFuture<Void> done) {
        return delayed.remove(done);
    }

    private synchronized boolean isDrainExpired() {
        return isClosed && System.nanoTime() - closedAtNanos >= DRAIN_NANOS;
    }

    private static IOException stopped() {
        return new IOException("the mapping has stopped");
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    private void bury(Parcel parcel, String cause, CompletableFuture<Void> done) {
        figures.failed.increment();
        figures.trouble(cause);
        byte[] content = ParcelCodec.write(parcel);
        keep(new DeadLetter(0, System.currentTimeMillis(), cause, content), 1, done);
    }

    private void keep(DeadLetter letter, int attempt, CompletableFuture<Void> done) {
        try {
            letters.add(List.of(letter));
            done.complete(null);
        } catch (IOException e) {
            figures.trouble("cannot write: " + e);
            later(attempt, done, () -> keep(letter, attempt + 1, done));
        }
    }

    synchronized int held() {
        return held;
    }

    /**
     * Rejects new records and cancels retries. Buffered records are still published for a bounded
     * time, because a broker may not redeliver them (MQTT QoS 0); the rest stay unacknowledged.
     */
    @Override
    public void close() {
        List<CompletableFuture<Void>> canceled;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            closedAtNanos = System.nanoTime();
            canceled = List.copyOf(delayed);
            delayed.clear();
            try {
                steer();
            } catch (RuntimeException | LinkageError e) {
                figures.trouble("cannot pause the source: " + Causes.words(e));
            }
        }
        canceled.forEach(done -> done.completeExceptionally(stopped()));
    }

    /** If closed, waits for a bounded time until every record is accepted or left to the broker. */
    synchronized void awaitSettled() {
        try {
            while (isClosed && held > 0) {
                long remaining = closedAtNanos + SETTLE_NANOS - System.nanoTime();
                if (remaining <= 0) {
                    return;
                }
                TimeUnit.NANOSECONDS.timedWait(this, remaining);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
