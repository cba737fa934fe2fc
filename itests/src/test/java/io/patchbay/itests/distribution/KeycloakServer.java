package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Keycloak in development mode. Maven fetches it on demand, so that other builds do not. */
record KeycloakServer(Process process, String url, Path log) implements AutoCloseable {
    private static final String VERSION = "26.7.3";

    /** Starts a server that imports a realm, given as JSON. */
    static KeycloakServer start(Path folder, int port, String realm)
            throws IOException, InterruptedException {
        Path log = folder.resolve("keycloak.log");
        var builder =
                new ProcessBuilder()
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        builder.command(
                System.getProperty("sdk.maven.home") + "/bin/mvn",
                "-B",
                "-Dmaven.repo.local=" + System.getProperty("sdk.maven.repository"),
                "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:unpack",
                "-Dartifact=org.keycloak:keycloak-quarkus-dist:" + VERSION + ":tar.gz",
                "-DoutputDirectory=" + folder);
        assertThat(builder.start().waitFor()).as(Files.readString(log)).isZero();

        Path home = folder.resolve("keycloak-" + VERSION);
        Files.writeString(
                Files.createDirectories(home.resolve("data/import")).resolve("test.json"), realm);
        builder.command(
                home.resolve("bin/kc.sh").toString(),
                "start-dev",
                "--import-realm",
                "--db=dev-mem",
                "--http-host=127.0.0.1",
                "--http-port=" + port);
        builder.environment().remove("JAVA_OPTS");
        builder.environment().put("JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1");
        return new KeycloakServer(builder.start(), "http://127.0.0.1:" + port, log);
    }

    /** Waits until the server answers for a realm. */
    void awaitRealm(String name) throws IOException {
        var realm = URI.create(url + "/realms/" + name).toURL();
        eventually()
                .atMost(Duration.ofMinutes(10))
                .pollInterval(Duration.ofSeconds(1))
                .failFast(() -> assertThat(process.isAlive()).as(Files.readString(log)).isTrue())
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> realm.openStream().close());
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
