package io.patchbay.support.health;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Decides when a node that has been out of contact is current again: when it has the state of every
 * reachable node. Once open, the gate stays open until it is closed, so a node that joins later
 * does not interrupt the service. Thread-safe and non-blocking.
 */
public final class CatchUpGate {
    /** The longest wait for a node that is reachable but does not send its state. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Logger LOG = LoggerFactory.getLogger(CatchUpGate.class);

    private final LongSupplier nanoClock;
    private volatile Optional<String> unmetCondition = Optional.empty();
    private String progress = "";
    private boolean isWaiting;
    private long waitingSinceNanos;

    /** Creates an open gate. */
    public CatchUpGate(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /**
     * Closes the gate. The timeout starts at the next {@link #update}.
     *
     * @param reason the text of {@link #unmetCondition} until then
     */
    public synchronized void close(String reason) {
        unmetCondition = Optional.of(reason);
        isWaiting = false;
    }

    /**
     * Opens the gate if this node has caught up.
     *
     * @param peers the names of the other reachable nodes, after discovery has ended
     * @param isSynced whether a node's state has been received since it became reachable
     * @param minimumNodes the number of nodes, including this one, whose state is required even
     *     after the timeout
     */
    public synchronized void update(
            Collection<String> peers, Predicate<String> isSynced, int minimumNodes) {
        if (isOpen()) {
            return;
        }
        if (!isWaiting) {
            isWaiting = true;
            waitingSinceNanos = nanoClock.getAsLong();
        }
        List<String> pending = peers.stream().filter(isSynced.negate()).sorted().toList();
        String names = pending.isEmpty() ? "other nodes" : String.join(", ", pending);
        boolean hasMinimum = 1 + peers.size() - pending.size() >= minimumNodes;
        boolean hasTimedOut = nanoClock.getAsLong() - waitingSinceNanos > TIMEOUT.toNanos();
        if (hasMinimum && pending.isEmpty()) {
            unmetCondition = Optional.empty();
        } else if (hasMinimum && hasTimedOut) {
            LOG.warn("Timed out catching up with {}; records or routes may be stale", names);
            unmetCondition = Optional.empty();
        } else {
            unmetCondition = Optional.of(withProgress("this node is catching up with " + names));
        }
    }

    /**
     * Records how much has been copied. A change restarts the timeout, so that a long copy is not
     * taken for a node that sends nothing.
     *
     * @param description text for an operator, or empty if nothing has been copied
     */
    public synchronized void setProgress(String description) {
        if (!description.equals(progress)) {
            progress = description;
            isWaiting = false;
        }
    }

    /** Appends the progress, if any, to a text for an operator. */
    public synchronized String withProgress(String text) {
        return progress.isEmpty() ? text : text + " (" + progress + ")";
    }

    public boolean isOpen() {
        return unmetCondition.isEmpty();
    }

    /** Returns why the gate is closed, as text for an operator, or empty if it is open. */
    public Optional<String> unmetCondition() {
        return unmetCondition;
    }
}
