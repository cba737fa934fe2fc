package io.patchbay.net;

import com.sun.management.OperatingSystemMXBean;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the limits of the host or container. The methods block. */
final class HostLimits {
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d{1,18})");

    private HostLimits() {}

    /** Returns the memory of the container, or else of the host, in bytes. */
    static long memoryBytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                .getTotalMemorySize();
    }

    /**
     * Returns how many connections the file descriptors allow; unlimited except on Linux. The
     * management beans would take longer to load than a listener takes to open.
     */
    static int maxConnections() {
        try {
            Matcher limit = OPEN_FILES.matcher(Files.readString(Path.of("/proc/self/limits")));
            return limit.find()
                    ? maxConnections(Long.parseLong(limit.group(1)))
                    : Integer.MAX_VALUE;
        } catch (IOException e) {
            return Integer.MAX_VALUE;
        }
    }

    /** Leaves descriptors for files, brokers, administrators and other nodes. */
    static int maxConnections(long descriptors) {
        long reserve = Math.clamp(descriptors / 16, 512, 16_384);
        return Math.clamp(Math.max(descriptors - reserve, descriptors / 2), 1, Integer.MAX_VALUE);
    }
}
