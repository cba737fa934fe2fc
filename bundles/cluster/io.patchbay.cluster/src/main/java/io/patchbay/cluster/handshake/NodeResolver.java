package io.patchbay.cluster.handshake;

import io.patchbay.support.concurrent.Threads;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Resolves the addresses of nodes, and falls back to a node's last known socket address if DNS
 * fails or is slow. The handshake detects an address that now belongs to another node. Thread-safe.
 */
final class NodeResolver {
    /** Shorter than the time after which a node without a path counts as unreachable. */
    private static final Duration FALLBACK_DELAY = Duration.ofMillis(250);

    private final Function<String, InetSocketAddress> dns;
    private final Map<String, InetSocketAddress> lastByNode = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<InetSocketAddress>> lookups =
            new ConcurrentHashMap<>();

    /**
     * @param dns resolves {@code host:port}, which may block; the result is unresolved on failure
     */
    NodeResolver(Function<String, InetSocketAddress> dns) {
        this.dns = dns;
    }

    /** Records the socket address at which a node has answered. */
    void remember(String node, InetSocketAddress address) {
        lastByNode.put(node, address);
    }

    /**
     * Records a likely socket address of a node, unless one is known, and returns the known one.
     */
    InetSocketAddress rememberIfUnknown(String node, InetSocketAddress address) {
        return lastByNode.computeIfAbsent(node, unknown -> address);
    }

    /**
     * Returns the socket address to dial, which is unresolved if there is none. May block.
     *
     * @param node the name of the node at the address; empty if unknown
     */
    InetSocketAddress resolve(String node, String address) {
        CompletableFuture<InetSocketAddress> lookup = lookUp(address);
        InetSocketAddress last = lastByNode.get(node);
        if (last == null) {
            return lookup.join();
        }
        // A late answer serves the next attempt, so that slow DNS does not hide a move forever.
        return lookup.thenApply(found -> update(node, found, last))
                .copy() // a timeout of the stage itself would skip its function
                .completeOnTimeout(last, FALLBACK_DELAY.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    private InetSocketAddress update(String node, InetSocketAddress found, InetSocketAddress last) {
        if (found.isUnresolved()) {
            return last;
        }
        remember(node, found);
        return found;
    }

    /** Uses a platform thread, because a lookup would block the carrier of a virtual thread. */
    private CompletableFuture<InetSocketAddress> lookUp(String address) {
        lookups.values().removeIf(CompletableFuture::isDone);
        Executor threads = task -> Threads.start("patchbay-cluster-dns", task);
        return lookups.computeIfAbsent(
                address,
                absent -> CompletableFuture.supplyAsync(() -> dns.apply(address), threads));
    }
}
