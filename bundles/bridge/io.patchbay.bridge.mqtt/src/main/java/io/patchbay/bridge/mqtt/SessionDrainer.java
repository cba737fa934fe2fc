package io.patchbay.bridge.mqtt;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * Ends the subscriptions of a persistent session and waits until its backlog has been consumed.
 * MQTT does not report the end of a backlog, so it is assumed once a responsive broker has been
 * silent for a while. An instance serves one connection.
 */
final class SessionDrainer {
    private static final Duration ROUND = Duration.ofMillis(250);
    private static final int SILENT_ROUNDS_AT_END = 8;

    /**
     * A broker may discard the backlog of a subscription that ends, so the subscriptions stay while
     * messages arrive. Live traffic may never pause, so they also end after this many rounds in
     * which the consumer has kept up.
     */
    private static final int CAUGHT_UP_ROUNDS = 8;

    /** Limits the rounds with messages, because live traffic may always keep the consumer busy. */
    private static final int MAX_BUSY_ROUNDS = 240;

    /** A filter that no session has. Unsubscribing from it is a round trip without an effect. */
    private static final List<String> PROBE = List.of("patchbay/drain-probe");

    /**
     * Another node may have taken over the client ID. It would not notice that its subscriptions
     * have ended, so they stay until this connection has outlasted that node's reconnection delay.
     */
    private static final int MIN_ROUNDS = 8;

    /** Exceeds the longest delay of a {@link ReconnectingConnection}. */
    private static final int MIN_ROUNDS_AFTER_LOSS = 48;

    private final PahoConnection connection;
    private final List<String> filters;
    private final Progress progress;
    private final int minRounds;
    private int rounds;

    /** The state of the consumer. Called from the drainer's thread. */
    interface Progress {
        long receivedCount();

        /** Returns whether messages are unacknowledged, or are not being read. */
        boolean isBusy();
    }

    SessionDrainer(
            PahoConnection connection,
            List<String> filters,
            Progress progress,
            boolean hasLostConnection) {
        this.minRounds = hasLostConnection ? MIN_ROUNDS_AFTER_LOSS : MIN_ROUNDS;
        this.connection = connection;
        this.filters = filters;
        this.progress = progress;
    }

    /** Returns a stage that completes once the session is empty, or fails with the connection. */
    CompletionStage<Void> start() {
        var drained = new CompletableFuture<Void>();
        Thread.ofVirtual()
                .start(
                        () -> {
                            try {
                                drain();
                                drained.complete(null);
                            } catch (ExecutionException | InterruptedException e) {
                                drained.completeExceptionally(e);
                            }
                        });
        return drained;
    }

    private void drain() throws ExecutionException, InterruptedException {
        if (!connection.isSessionPresent()) {
            return;
        }
        do {
            awaitEndOfBacklog();
        } while (rounds < minRounds);
        unsubscribe(filters);
        int silentRounds = 0;
        while (silentRounds < SILENT_ROUNDS_AT_END) {
            silentRounds = isSilentForOneRound() ? silentRounds + 1 : 0;
        }
    }

    private void awaitEndOfBacklog() throws ExecutionException, InterruptedException {
        int caughtUpRounds = 0;
        int busyRounds = 0;
        while (caughtUpRounds < CAUGHT_UP_ROUNDS && busyRounds < MAX_BUSY_ROUNDS) {
            long receivedBefore = progress.receivedCount();
            if (isSilentForOneRound()) {
                return;
            }
            if (!progress.isBusy()) {
                caughtUpRounds++;
            } else if (progress.receivedCount() != receivedBefore) {
                busyRounds++;
            }
        }
    }

    /** The probe follows all earlier acknowledgements, which let the broker send more. */
    private boolean isSilentForOneRound() throws ExecutionException, InterruptedException {
        long receivedBefore = progress.receivedCount();
        boolean wasBusy = progress.isBusy();
        rounds++;
        Thread.sleep(ROUND);
        unsubscribe(PROBE);
        return !wasBusy && !progress.isBusy() && progress.receivedCount() == receivedBefore;
    }

    /** Has no timeout, because back-pressure can delay the answer for any time. */
    private void unsubscribe(List<String> removed) throws ExecutionException, InterruptedException {
        connection.unsubscribe(removed).toCompletableFuture().get();
    }
}
