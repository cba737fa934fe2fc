package io.patchbay.bench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads the resource usage of the router's processes from {@code /proc}. All values are zero if no
 * PID was given.
 */
final class RouterProcess {
    private static final int USER_FIELD = 11;
    private static final int SYSTEM_FIELD = 12;

    private final List<Long> pids;

    private RouterProcess(List<Long> pids) {
        this.pids = pids;
    }

    /** Monitors a process and its current descendants, or nothing if {@code pid} is 0. */
    static RouterProcess of(long pid) {
        if (pid == 0) {
            return new RouterProcess(List.of());
        }
        ProcessHandle process =
                ProcessHandle.of(pid)
                        .orElseThrow(
                                () -> new LoadRunException("router process " + pid + " not found"));
        return new RouterProcess(
                Stream.concat(Stream.of(pid), process.descendants().map(ProcessHandle::pid))
                        .toList());
    }

    boolean isMonitored() {
        return !pids.isEmpty();
    }

    /** Returns the PID of the first monitored Java process, if any. */
    OptionalLong jvmPid() {
        return jvmPids().findFirst();
    }

    LongStream jvmPids() {
        return pids.stream()
                .filter(
                        pid ->
                                ProcessHandle.of(pid)
                                        .flatMap(p -> p.info().command())
                                        .orElse("")
                                        .endsWith("/java"))
                .mapToLong(Long::longValue);
    }

    /** Returns the cumulative CPU time and the current resident memory. */
    Usage usage() {
        Usage sum = new Usage(0, 0, 0);
        for (long pid : pids) {
            sum = sum.plus(usage(pid));
        }
        return sum;
    }

    private static Usage usage(long pid) {
        try {
            return parse(
                    Files.readString(Path.of("/proc/" + pid + "/stat")),
                    Files.readString(Path.of("/proc/" + pid + "/status")));
        } catch (IOException e) {
            return new Usage(0, 0, 0);
        }
    }

    /**
     * Parses {@code /proc/PID/stat} and {@code /proc/PID/status}. The command name in {@code stat}
     * may contain any character.
     */
    static Usage parse(String stat, String status) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return new Usage(
                Jiffies.toNanos(Long.parseLong(fields[USER_FIELD])),
                Jiffies.toNanos(Long.parseLong(fields[SYSTEM_FIELD])),
                residentBytes(status));
    }

    private static long residentBytes(String status) {
        return status.lines()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    /** CPU time in nanoseconds, with a resolution of 10 ms, and resident memory in bytes. */
    record Usage(long userNanos, long systemNanos, long residentBytes) {
        Usage plus(Usage other) {
            return new Usage(
                    userNanos + other.userNanos,
                    systemNanos + other.systemNanos,
                    residentBytes + other.residentBytes);
        }

        /**
         * Returns the CPU time used since an earlier sample, with the resident memory of this
         * sample.
         */
        Usage since(Usage earlier) {
            return new Usage(
                    userNanos - earlier.userNanos,
                    systemNanos - earlier.systemNanos,
                    residentBytes);
        }

        long cpuNanos() {
            return userNanos + systemNanos;
        }
    }
}
