package io.patchbay.support.reload;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.json.Json;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.crypto.Hashes;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Tells the nodes of a cluster what each other's copy of a configuration file declares, and raises
 * an alarm while the copies differ.
 *
 * <p>Each node keeps one manifest in the replicated store. It holds 64-bit hashes of the key and
 * the content of each declaration, so formatting and order do not matter and no content is
 * disclosed. Only the manifests of {@link Store#peerNames} count. Thread-safe and non-blocking.
 */
public final class FileManifests {
    /** The version of a key that is not declared. */
    static final long ABSENT = 0;

    private static final Logger LOG = LoggerFactory.getLogger(FileManifests.class);
    private static final String KEY_PREFIX = "node/";
    private static final int ENTRY_BYTES = 2 * Long.BYTES;
    private static final int MAX_LOGGED_KEYS = 10;

    private final Store store;
    private final String kind;
    private final String map;
    private Map<String, byte[]> digests = Map.of();
    private @Nullable Manifest own;
    private CompletableFuture<Void> publication = CompletableFuture.completedFuture(null);
    private volatile List<String> differingNodes = List.of();

    /** Pairs of key hash and version, sorted by key hash. */
    record Manifest(ByteBuffer entries) {
        static Manifest of(Map<String, byte[]> digests) {
            var sorted = new TreeMap<Long, Long>();
            digests.forEach((key, digest) -> sorted.put(hash(key), versionOf(digest)));
            var entries = ByteBuffer.allocate(sorted.size() * ENTRY_BYTES);
            sorted.forEach((key, version) -> entries.putLong(key).putLong(version));
            return new Manifest(entries.flip());
        }

        private static long hash(String key) {
            return versionOf(Hashes.sha256(key.getBytes(StandardCharsets.UTF_8)));
        }

        boolean isEmpty() {
            return !entries.hasRemaining();
        }

        /** Returns the declared version of a key, or {@link #ABSENT}. */
        long version(String key) {
            long hash = hash(key);
            int low = 0;
            int high = entries.limit() / ENTRY_BYTES;
            while (low < high) {
                int middle = (low + high) >>> 1;
                long found = entries.getLong(middle * ENTRY_BYTES);
                if (found == hash) {
                    return entries.getLong(middle * ENTRY_BYTES + Long.BYTES);
                } else if (found < hash) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return ABSENT;
        }
    }

    /**
     * Creates the manifests of one kind of file.
     *
     * @param kind a lower-case name for log messages, metrics and store maps, such as {@code
     *     realms}
     */
    public FileManifests(Store store, String kind) {
        this.store = store;
        this.kind = kind;
        this.map = "files." + kind + ".manifests";
    }

    /** Returns the SHA-256 digest of a JSON value, regardless of the order of object members. */
    public static byte[] digest(Object json) {
        return Hashes.sha256(Json.canonical(json));
    }

    static long versionOf(byte @Nullable [] digest) {
        return digest == null
                ? ABSENT
                : ByteBuffer.wrap(Arrays.copyOf(digest, Long.BYTES)).getLong();
    }

    /**
     * Sets what this node's file declares. The next {@link #poll} publishes it.
     *
     * @param newDigests the digest of each declaration, by key
     */
    public synchronized void declare(Map<String, byte[]> newDigests) {
        digests = newDigests;
        own = Manifest.of(newDigests);
    }

    /** Returns the changes that remove this node's manifest, which excludes it from comparisons. */
    synchronized List<Change> withdraw() {
        own = null;
        differingNodes = List.of();
        return !read().containsKey(store.nodeName())
                ? List.of()
                : List.of(Change.remove(map, ownKey()));
    }

    /** Returns the changes that store a manifest, and delete those of removed nodes with it. */
    List<Change> publicationChanges(Manifest manifest) {
        var changes = new ArrayList<Change>();
        Manifest stored = read().get(store.nodeName());
        Set<String> peers = store.peerNames();
        if (manifest.equals(stored) || (stored == null && manifest.isEmpty() && peers.isEmpty())) {
            return changes;
        }
        for (String node : read().keySet()) {
            if (!peers.contains(node) && !node.equals(store.nodeName())) {
                changes.add(Change.remove(map, KEY_PREFIX + node));
            }
        }
        changes.add(Change.put(map, ownKey(), manifest.entries.array()));
        return changes;
    }

    private String ownKey() {
        return KEY_PREFIX + store.nodeName();
    }

    private Map<String, Manifest> read() {
        var manifests = new TreeMap<String, Manifest>();
        store.map(map)
                .forEach(
                        KEY_PREFIX,
                        (key, value) ->
                                manifests.put(
                                        key.substring(KEY_PREFIX.length()),
                                        new Manifest(ByteBuffer.wrap(value))));
        return manifests;
    }

    /** Returns the manifests of the other nodes, sorted by node name. */
    Map<String, Manifest> peers() {
        Map<String, Manifest> manifests = read();
        manifests.keySet().retainAll(store.peerNames());
        return manifests;
    }

    /** Returns the names of the other nodes whose file declares the key. */
    public List<String> declaringNodes(String key) {
        return nodes(peers(), manifest -> manifest.version(key) != ABSENT);
    }

    static List<String> nodes(Map<String, Manifest> manifests, Predicate<Manifest> condition) {
        return manifests.entrySet().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Publishes this node's manifest if necessary and updates the alarm. Call it periodically. */
    public synchronized void poll() {
        Manifest current = own;
        if (current == null) {
            return;
        }
        List<Change> changes = publication.isDone() ? publicationChanges(current) : List.of();
        if (!changes.isEmpty()) {
            // The store reports a failure, and the next poll retries.
            publication = store.commit(changes, WriteOrigin.FILE).toCompletableFuture();
        }
        Map<String, Manifest> peers = peers();
        List<String> differing = nodes(peers, peer -> !peer.equals(current));
        if (differing.equals(differingNodes)) {
            return;
        }
        differingNodes = differing;
        if (differing.isEmpty()) {
            LOG.info("The {} file no longer differs between nodes", kind);
        } else {
            LOG.warn(
                    "The {} file differs from that of nodes {}: {}; give all nodes the same file",
                    kind,
                    differing,
                    describeDifference(current, peers));
        }
    }

    private String describeDifference(Manifest current, Map<String, Manifest> peers) {
        Predicate<String> differs =
                key -> !nodes(peers, peer -> peer.version(key) != current.version(key)).isEmpty();
        List<String> keys = digests.keySet().stream().filter(differs).toList();
        return keys.isEmpty() ? "they declare more" : "they lack or change " + summarize(keys);
    }

    /** Formats keys for a log message. Keys may contain NUL as a separator. */
    static String summarize(List<String> keys) {
        List<String> first = keys.stream().limit(MAX_LOGGED_KEYS).toList();
        int omitted = keys.size() - first.size();
        return first.toString().replace('\0', ' ')
                + (omitted == 0 ? "" : " and " + omitted + " more");
    }

    public void collect(Sink sink) {
        sink.gauge(
                "patchbay_config_file_differing_nodes",
                "Other nodes whose `realms`, `apis` or `bridges` file differs from this"
                        + " node's",
                differingNodes.size(),
                "file",
                kind);
    }
}
