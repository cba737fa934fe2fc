package io.patchbay.itests.brokers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** External software that some tests need and that Maven cannot download. */
public enum Prerequisite {
    NODE("JavaScript client and OpenID Connect tests", "apt-get install nodejs npm"),
    AUTOBAHN_PYTHON(
            "AutobahnPython tests",
            "apt-get install python3-autobahn python3-msgpack python3-cbor2 python3-argon2 python3-passlib"),
    CHROMIUM("Browser tests", "apt-get install chromium"),
    MOSQUITTO("Mosquitto tests", "apt-get install mosquitto mosquitto-clients"),
    PROMETHEUS("Dashboard and alert rule tests", "apt-get install prometheus"),
    NETWORK_NAMESPACES(
            "Cluster network fault tests",
            "apt-get install iproute2 nftables libfaketime, and run as root on Linux");

    private final String message;

    Prerequisite(String tests, String installation) {
        this.message = tests + " cannot run. To enable them: " + installation;
    }

    /**
     * Adds this prerequisite to the summary of skipped tests that ends the build.
     *
     * @return the reason to give when skipping a test
     * @throws AssertionError if the environment variable {@code CI} is {@code true}
     */
    public String reportMissing() {
        if (Boolean.parseBoolean(System.getenv("CI"))) {
            throw new AssertionError("Tests may not be skipped with CI=true. " + message);
        }
        String report = System.getProperty("patchbay.skip.report");
        if (report != null) {
            try {
                Path file = Path.of(report).toAbsolutePath();
                Files.createDirectories(file.getParent());
                Files.writeString(
                        file, message + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return message;
    }
}
