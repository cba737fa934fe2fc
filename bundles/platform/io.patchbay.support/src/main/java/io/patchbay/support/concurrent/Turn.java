package io.patchbay.support.concurrent;

import io.patchbay.wamp.Uri;

/**
 * A source of work that waits for the turns of a realm. It is queued at most once, and works until
 * its turn is over. The subclass keeps the work and charges its memory. Confined to the event loop.
 */
public abstract class Turn {
    private final IncrementalTaskQueue queue;

    /** Whether this source is queued or running. Either way, it will look for work again. */
    private boolean isBusy;

    protected Turn(IncrementalTaskQueue queue) {
        this.queue = queue;
    }

    /**
     * Runs a task once, in the next turn of a realm. This is for a socket, whose input waits in the
     * kernel and needs no object while it is idle. It must be paused until then.
     */
    public static void resumeInput(IncrementalTaskQueue queue, Uri realm, Runnable resume) {
        queue.awaitTurn(realm, resume);
    }

    /** Returns the realm whose time the work uses. */
    protected abstract Uri realm();

    /** Returns whether there is work that waits for nothing but a turn. */
    protected abstract boolean hasWork();

    /**
     * Does one short piece of work. If it throws, the rest continues in the next turn.
     *
     * @return whether more may follow in the same turn
     */
    protected abstract boolean runNext();

    /** Called when this source has looked for work and found none. */
    protected void onIdle() {}

    /** Does the work now if the realm has time, and otherwise in its turn. */
    public final void run() {
        if (!isBusy && hasWork() && queue.mayTakeTurn(realm())) {
            isBusy = true;
            queue.runInTurn(realm(), this::runBatch);
        } else {
            runLater();
        }
    }

    /** Like {@link #run}, but never does work before it returns. */
    public final void runLater() {
        if (isBusy) {
            return;
        }
        if (hasWork()) {
            isBusy = true;
            queue.awaitTurn(realm(), this::runBatch);
        } else {
            onIdle();
        }
    }

    private void runBatch() {
        try {
            boolean mayContinue = true;
            while (mayContinue && hasWork()) {
                mayContinue = runNext() && !queue.mustYield(realm());
            }
        } finally {
            isBusy = false;
            runLater();
        }
    }
}
