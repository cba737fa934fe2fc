package io.patchbay.itests.interop;

import io.patchbay.itests.brokers.Prerequisite;

import org.opentest4j.TestAbortedException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Locates the runtimes of the client libraries and reports each missing {@link Prerequisite}. */
final class Runtimes {

    private static final Path MODULES = Path.of("node_modules/.package-lock.json");

    private Runtimes() {}

    /**
     * Returns the Node.js command, installing the modules of {@code package-lock.json} if
     * necessary.
     */
    static String node() {
        if (!succeeds(60, "node", "--version")) {
            throw new TestAbortedException(Prerequisite.NODE.reportMissing());
        }
        installModules();
        return "node";
    }

    private static synchronized void installModules() {
        if (areModulesInstalled()) {
            return;
        }
        if (!succeeds(60, "npm", "--version")) {
            throw new TestAbortedException(Prerequisite.NODE.reportMissing());
        }
        if (!succeeds(300, "npm", "ci", "--prefer-offline")) {
            throw new IllegalStateException("npm ci failed in " + Path.of("").toAbsolutePath());
        }
    }

    private static boolean areModulesInstalled() {
        try {
            return Files.exists(MODULES)
                    && Files.getLastModifiedTime(MODULES)
                                    .compareTo(
                                            Files.getLastModifiedTime(Path.of("package-lock.json")))
                            >= 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the Python interpreter that has Debian's AutobahnPython, which may not be the first
     * on the PATH.
     */
    static String python() {
        String imports = "import autobahn, msgpack, cbor2, argon2, passlib";
        for (String candidate : List.of("/usr/bin/python3", "python3")) {
            if (succeeds(60, candidate, "-c", imports)) {
                return candidate;
            }
        }
        throw new TestAbortedException(Prerequisite.AUTOBAHN_PYTHON.reportMissing());
    }

    /** Returns the Chromium command for {@link Browser}. */
    static String chromium() {
        for (String candidate : List.of("chromium", "google-chrome")) {
            if (succeeds(60, candidate, "--version")) {
                return candidate;
            }
        }
        throw new TestAbortedException(Prerequisite.CHROMIUM.reportMissing());
    }

    private static boolean succeeds(int seconds, String... command) {
        try {
            Process process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start();
            if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return false;
            }
            return process.exitValue() == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
