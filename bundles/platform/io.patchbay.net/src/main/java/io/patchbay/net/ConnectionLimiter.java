package io.patchbay.net;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Divides the file descriptors between accepted connections and outbound HTTP connections.
 * Thread-safe.
 *
 * <p>Outbound connections get at most half, because a forwarded request also has a client. One
 * server gets at most three quarters of what the others leave of that half, so that some remain for
 * healthy servers while others hang.
 */
public final class ConnectionLimiter {
    /** These may use the reserve, so that a full listener does not stop logins and webhooks. */
    private static final int GUARANTEED_OUTBOUND = 64;

    private final int max;
    private final AtomicInteger all = new AtomicInteger();
    private final Map<String, Integer> outboundByServer = new HashMap<>();
    private int outbound;

    /**
     * @param max the number of connections that leaves the reserve of descriptors free
     */
    ConnectionLimiter(int max) {
        this.max = max;
    }

    /** Counts an accepted connection, and returns by how many all connections exceed the limit. */
    int onAccepted() {
        return all.incrementAndGet() - max;
    }

    void onAcceptedClosed() {
        all.decrementAndGet();
    }

    /** Returns whether more than half of the descriptors for connections are in use. */
    public boolean isCrowded() {
        return all.get() > max / 2;
    }

    /** Counts a new connection to a server, or returns false if there is no room for it. */
    public synchronized boolean tryAcquire(String server) {
        int own = outboundByServer.getOrDefault(server, 0);
        int room =
                Math.min(
                        max / 2 - outbound,
                        Math.max(max - all.get(), GUARANTEED_OUTBOUND - outbound));
        if (own >= 3L * room) {
            return false;
        }
        outboundByServer.put(server, own + 1);
        outbound++;
        all.incrementAndGet();
        return true;
    }

    /** Ends a successful {@link #tryAcquire}. */
    public synchronized void release(String server) {
        outboundByServer.computeIfPresent(server, (key, count) -> count == 1 ? null : count - 1);
        outbound--;
        all.decrementAndGet();
    }
}
