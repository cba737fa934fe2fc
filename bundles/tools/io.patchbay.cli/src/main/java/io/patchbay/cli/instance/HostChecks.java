package io.patchbay.cli.instance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;

import io.patchbay.cli.command.Environment;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the resources that the host gives to a router.
 *
 * @param router the running router; if empty, the limits and options of this process's environment
 *     are checked
 */
record HostChecks(Environment environment, Optional<ProcessHandle> router) {
    private static final long MIB = 1 << 20;
    private static final long MIN_OPEN_FILES = 16_384;
    private static final long MIN_HEAP_BYTES = 256 * MIB;
    private static final long MIN_FREE_BYTES = 1024 * MIB;
    private static final Pattern MAX_HEAP =
            Pattern.compile("-Xmx(\\d{1,12})([kmgt]?)", Pattern.CASE_INSENSITIVE);
    private static final Pattern HEAP_PERCENTAGE =
            Pattern.compile("-XX:MaxRAMPercentage=(\\d{1,3})");

    Finding fileLimit() {
        long limit =
                ManagementFactory.getOperatingSystemMXBean()
                                instanceof UnixOperatingSystemMXBean unix
                        ? unix.getMaxFileDescriptorCount()
                        : Long.MAX_VALUE;
        Matcher actual =
                Pattern.compile("Max open files +(\\d+)").matcher(procFile("limits").orElse(""));
        if (actual.find()) {
            limit = Long.parseLong(actual.group(1));
        }
        String message = "at most " + limit + " open files; each connection needs one";
        return limit >= MIN_OPEN_FILES
                ? Finding.ok("file limit", message)
                : Finding.warning(
                        "file limit",
                        message,
                        "set LimitNOFILE=1048576 in the systemd unit, or raise nofile in /etc/security/limits.conf");
    }

    Finding heap() {
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getTotalMemorySize();
        String options =
                procFile("cmdline")
                        .orElse(
                                environment.variable("JAVA_OPTS").orElse("")
                                        + " "
                                        + environment.variable("PATCHBAY_OPTS").orElse(""));
        long percentage =
                HEAP_PERCENTAGE
                        .matcher(options)
                        .results()
                        .map(match -> Long.parseLong(match.group(1)))
                        .reduce((first, last) -> last)
                        .orElse(25L);
        long heap =
                MAX_HEAP.matcher(options)
                        .results()
                        .map(HostChecks::heapBytes)
                        .reduce((first, last) -> last)
                        .orElse(memory / 100 * percentage);
        String message =
                "the heap may grow to %d MiB of %d MiB of memory"
                        .formatted(heap / MIB, memory / MIB);
        if (heap < MIN_HEAP_BYTES) {
            return Finding.warning(
                    "heap", message, "set JAVA_OPTS=-Xmx256m or more; see docs/guides/sizing.md");
        }
        return heap > memory / 4 * 3
                ? Finding.warning(
                        "heap",
                        message + ", which leaves too little for network buffers",
                        "set JAVA_OPTS=-Xmx%dm or less".formatted(memory / 2 / MIB))
                : Finding.ok("heap", message);
    }

    private static long heapBytes(MatchResult option) {
        int unit =
                List.of("", "k", "m", "g", "t").indexOf(option.group(2).toLowerCase(Locale.ROOT));
        return Long.parseLong(option.group(1)) << (10 * unit);
    }

    static Finding diskSpace(Path base) {
        Path data = existingAncestor(base.resolve("data"));
        long free = data.toFile().getUsableSpace();
        String message = "%d MiB are free in %s".formatted(free / MIB, data);
        return free >= MIN_FREE_BYTES
                ? Finding.ok("disk", message)
                : Finding.warning(
                        "disk", message, "free at least 1 GiB for the store and the bridge queues");
    }

    /**
     * Returns the absolute path if it exists, or else the directory in which it would be created.
     */
    static Path existingAncestor(Path path) {
        Path parent = path.getParent();
        return Files.exists(path) || parent == null ? path : existingAncestor(parent);
    }

    private Optional<String> procFile(String name) {
        if (router.isEmpty()) {
            return Optional.empty();
        }
        try {
            Path file = Path.of("/proc/" + router.get().pid(), name);
            return Optional.of(new String(Files.readAllBytes(file), UTF_8));
        } catch (IOException e) {
            return Optional.empty(); // not Linux
        }
    }
}
