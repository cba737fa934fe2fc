package io.patchbay.cluster.link;

import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.support.io.PrivateFiles;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Persists the names and addresses of previously connected nodes, so that nodes find each other
 * after a restart or partition regardless of the seeds. Thread-safe.
 */
public final class KnownNodesFile {
    private static final Logger LOG = LoggerFactory.getLogger(KnownNodesFile.class);

    private final Path file;
    private Map<String, String> written = Map.of();
    private volatile Map<String, String> latest = Map.of();

    public KnownNodesFile(Path file) {
        this.file = file;
    }

    /** Reads the file and returns the addresses by node name. */
    public synchronized Map<String, String> read() {
        var nodes = new TreeMap<String, String>();
        try {
            List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
            for (String line : lines) {
                int space = line.indexOf(' ');
                if (space > 0 && HostPortFormat.isValid(line.substring(space + 1))) {
                    nodes.put(line.substring(0, space), line.substring(space + 1));
                }
            }
        } catch (IOException e) {
            LOG.warn(
                    "Failed to read known nodes from {}: {}; using only seeds", file, e.toString());
        }
        written = nodes;
        latest = nodes;
        return nodes;
    }

    /** Writes the nodes asynchronously if they have changed. */
    void save(Map<String, String> nodes) {
        if (!nodes.equals(latest)) {
            latest = Map.copyOf(nodes);
            Thread.ofVirtual().name("patchbay-cluster-nodes").start(this::write);
        }
    }

    private synchronized void write() {
        Map<String, String> nodes = latest;
        if (nodes.equals(written)) {
            return;
        }
        try {
            var lines = new StringBuilder();
            new TreeMap<>(nodes)
                    .forEach((name, address) -> lines.append(name + " " + address + "\n"));
            PrivateFiles.writeAtomically(file, lines.toString().getBytes(StandardCharsets.UTF_8));
            written = nodes;
        } catch (IOException e) {
            LOG.warn("Failed to write known nodes to {}: {}", file, e.toString());
        }
    }
}
