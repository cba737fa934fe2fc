package io.patchbay.cluster.link;

import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.support.disk.PrivateFiles;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Persists the names and addresses of previously connected nodes, so that nodes find each other
 * after a restart or partition regardless of the seeds. Thread-safe.
 */
public final class KnownNodesFile {
    private static final Logger LOG = LoggerFactory.getLogger(KnownNodesFile.class);

    private static final Pattern LINE = Pattern.compile("(\\S+) (\\S+)(?: left (\\d{1,8}))?");

    /**
     * What is kept of a node.
     *
     * @param absence for how many whole minutes this node has observed that it has left; empty if
     *     it has not left
     */
    public record Entry(String address, Optional<Duration> absence) {}

    private final Path file;
    private Map<String, Entry> written = Map.of();
    private volatile Map<String, Entry> latest = Map.of();

    public KnownNodesFile(Path file) {
        this.file = file;
    }

    /** Reads the file and returns the entries by node name. */
    public synchronized Map<String, Entry> read() {
        var nodes = new TreeMap<String, Entry>();
        try {
            List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
            for (String line : lines) {
                Matcher fields = LINE.matcher(line);
                if (fields.matches() && HostPortFormat.isValid(fields.group(2))) {
                    Optional<Duration> absence =
                            Optional.ofNullable(fields.group(3))
                                    .map(minutes -> Duration.ofMinutes(Long.parseLong(minutes)));
                    nodes.put(fields.group(1), new Entry(fields.group(2), absence));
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
    void save(Map<String, Entry> nodes) {
        if (!nodes.equals(latest)) {
            latest = Map.copyOf(nodes);
            Thread.ofVirtual().name("patchbay-cluster-nodes").start(this::write);
        }
    }

    private static String format(String name, Entry entry) {
        String left = entry.absence().map(time -> " left " + time.toMinutes()).orElse("");
        return name + " " + entry.address() + left + "\n";
    }

    /** Writes the saved nodes now, unless that has been done. Blocks. */
    synchronized void write() {
        Map<String, Entry> nodes = latest;
        if (nodes.equals(written)) {
            return;
        }
        try {
            var lines = new StringBuilder();
            new TreeMap<>(nodes).forEach((name, entry) -> lines.append(format(name, entry)));
            PrivateFiles.writeAtomically(file, lines.toString().getBytes(StandardCharsets.UTF_8));
            written = nodes;
        } catch (IOException e) {
            LOG.warn("Failed to write known nodes to {}: {}", file, e.toString());
        }
    }
}
