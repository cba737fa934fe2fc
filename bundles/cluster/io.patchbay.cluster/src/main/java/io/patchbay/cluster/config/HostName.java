package io.patchbay.cluster.config;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** Determines the local host name. */
public final class HostName {
    private static final Path PROC_HOSTNAME = Path.of("/proc/sys/kernel/hostname");

    private HostName() {}

    /** Returns the host name, avoiding a potentially slow DNS lookup where possible. */
    public static String get() {
        try {
            return Files.isReadable(PROC_HOSTNAME)
                    ? Files.readString(PROC_HOSTNAME).strip()
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "node";
        }
    }
}
