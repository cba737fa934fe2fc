package io.patchbay.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves TCP ports for servers that cannot bind port 0, because their port must be known before
 * they start or must survive a restart. Thread-safe.
 *
 * <p>The ports lie below the ephemeral range, so the operating system does not assign one to
 * another socket while its server is down. The UDP port of the same number serves as a lock, which
 * also keeps the test JVMs of other modules from choosing it.
 */
public final class Ports {
    private static final int FIRST = 20_000;
    private static final int COUNT = 12_000;

    /** Keeps the locks reachable, because the garbage collector would close them. */
    private static final List<DatagramSocket> LOCKS = new ArrayList<>();

    private Ports() {}

    /** Returns an unused TCP port that no other test gets until this JVM exits. */
    public static synchronized int reserve() {
        int offset = ThreadLocalRandom.current().nextInt(COUNT);
        for (int i = 0; i < COUNT; i++) {
            int port = FIRST + (offset + i) % COUNT;
            if (tryReserve(port)) {
                return port;
            }
        }
        throw new IllegalStateException("All %d ports from %d are in use".formatted(COUNT, FIRST));
    }

    static synchronized boolean tryReserve(int port) {
        try {
            LOCKS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
            new ServerSocket(port).close();
            return true;
        } catch (BindException inUse) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
