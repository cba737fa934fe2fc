package io.patchbay.support.disk;

import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The state of a file system that is in use, and the threads that update it. Thread-safe. */
final class DiskMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);
    private static final Duration TICK = Duration.ofMillis(250);

    /** The size of a file system that reports none. */
    private static final long UNLIMITED_BYTES = 1L << 60;

    private static final Map<Object, DiskMonitor> BY_DEVICE = new ConcurrentHashMap<>();

    final DiskBudget budget = new DiskBudget();
    final StallDetector stalls = new StallDetector();

    private final String name;
    private final Queue<Path> directories = new ConcurrentLinkedQueue<>();
    private final ProblemReporter problems = new ProblemReporter();

    /** Never accesses the disk, so that it keeps running while the disk hangs. */
    private final DedicatedEventLoop watchdog = new DedicatedEventLoop("patchbay-disk-watchdog");

    private final DedicatedEventLoop prober = new DedicatedEventLoop("patchbay-disk-probe");

    private DiskMonitor(String name) {
        this.name = name;
    }

    /** Returns the monitor of an absolute path, which must be released. Blocks. */
    static DiskMonitor acquire(Path directory) {
        Path mount = nearestExisting(directory);
        Object device = deviceOf(mount);
        while (mount.getParent() != null && deviceOf(mount.getParent()).equals(device)) {
            mount = mount.getParent();
        }
        DiskMonitor monitor;
        synchronized (BY_DEVICE) {
            monitor = BY_DEVICE.get(device);
            if (monitor == null) {
                monitor = new DiskMonitor(mount.toString());
                monitor.measure(directory);
                monitor.watchdog.schedule(monitor::tick, TICK);
                monitor.prober.schedule(monitor::probe, TICK);
                BY_DEVICE.put(device, monitor);
            }
            monitor.directories.add(directory);
        }
        return monitor;
    }

    void release(Path directory) {
        synchronized (BY_DEVICE) {
            directories.remove(directory);
            if (directories.isEmpty()) {
                BY_DEVICE.values().remove(this);
                watchdog.stop();
                prober.stop();
                problems.close();
            }
        }
    }

    static List<DiskUsage> usage() {
        return BY_DEVICE.values().stream().map(it -> it.budget.usage(it.name)).toList();
    }

    static Path nearestExisting(Path path) {
        Path parent = path.getParent();
        return parent == null || Files.exists(path) ? path : nearestExisting(parent);
    }

    private static Object deviceOf(Path path) {
        try {
            return Files.getAttribute(path, "unix:dev");
        } catch (IOException | UnsupportedOperationException e) {
            return String.valueOf(path.getRoot());
        }
    }

    private void measure(Path directory) {
        File file = nearestExisting(directory).toFile();
        long total = Math.min(file.getTotalSpace(), UNLIMITED_BYTES);
        if (total > 0) {
            budget.measure(total, () -> usableBytes(directory));
        } else if (file.exists()) {
            budget.measure(UNLIMITED_BYTES, () -> UNLIMITED_BYTES);
        }
    }

    /** A directory that is deleted concurrently reports no space, which a second look corrects. */
    private static long usableBytes(Path directory) {
        long bytes = nearestExisting(directory).toFile().getUsableSpace();
        return Math.min(
                UNLIMITED_BYTES,
                bytes > 0 ? bytes : nearestExisting(directory).toFile().getUsableSpace());
    }

    private void probe() {
        prober.schedule(this::probe, TICK);
        Path directory = directories.peek();
        if (directory == null) {
            return;
        }
        Disk.Lease operation = stalls.begin();
        try (operation) {
            measure(directory);
            if (stalls.hasWaiters()) {
                // They may wait for an operation that is not watched, such as creating a directory.
                Files.setAttribute(directory, "lastAccessTime", FileTime.from(Instant.now()));
            }
        } catch (IOException e) {
            LOG.trace("Failed to probe {}", directory, e); // a disk that fails does not hang
        }
    }

    private void tick() {
        try {
            stalls.tick();
            updateProblems();
        } finally {
            watchdog.schedule(this::tick, TICK);
        }
    }

    private void updateProblems() {
        var ended = new HashMap<Map.Entry<ProblemKind, String>, Problem>();
        problems.problems().forEach(it -> ended.put(Map.entry(it.kind(), it.subject()), it));
        var current = new HashMap<Map.Entry<ProblemKind, String>, String>();
        budget.review(name, (kind, subject, text) -> current.put(Map.entry(kind, subject), text));
        if (stalls.isSlow()) {
            String state = stalls.isStalled() ? " does not respond" : " is slow";
            current.put(Map.entry(ProblemKind.DISK_SLOW, name), "the disk of " + name + state);
        }
        current.forEach(
                (key, message) -> {
                    problems.raise(key.getKey(), key.getValue(), message);
                    if (ended.remove(key) == null) {
                        LOG.warn("Problem {}: {}", key.getKey().label(), message);
                    }
                });
        for (Problem problem : ended.values()) {
            problems.clear(problem.kind(), problem.subject());
            LOG.info("Problem {} of {} has ended", problem.kind().label(), problem.subject());
        }
    }
}
