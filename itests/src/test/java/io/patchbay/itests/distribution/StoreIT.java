package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tests the recovery, configuration and command-line tools of the store. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoreIT {
    private static final String SETTINGS = "io.patchbay.store.cfg";

    @TempDir private static Path folder;
    private static RouterProcess router;

    @BeforeAll
    static void start() throws IOException {
        router = RouterProcess.in(folder);
        router.withConfig(SETTINGS, "data.dir = data/records\n").start();
    }

    @AfterAll
    static void stop() {
        router.close();
    }

    /** Runs first, because the other test changes the directory for the next start. */
    @Test
    @Order(1)
    void reportsCorruptStoreAndStaysUnreadyUntilSalvaged() throws Exception {
        router.terminate();
        assertThat(router.exitCode()).isZero();
        Path store = router.base().resolve("data/records");
        Path file = store.resolve("store.db");
        byte[] intact = Files.readAllBytes(file);
        Files.write(file, new byte[intact.length]);

        router.startExpectingNotReady();

        router.awaitLog("ERROR", "the store in " + store + " is corrupt");
        router.awaitLog(file.getFileName() + " cannot be read");
        router.awaitLog("bin/patchbay store salvage " + store);
        assertThat(router.get("/ready").statusCode()).isEqualTo(503);
        assertThat(router.get("/ready").body()).contains("the store in " + store);
        router.terminate();
        assertThat(router.exitCode()).isZero();
        assertThat(runStoreTool(router, "check", store)).contains("cannot be read");
        assertThat(file).hasBinaryContent(new byte[intact.length]);

        Files.write(file, intact);
        assertThat(runStoreTool(router, "salvage", store)).contains("0 of them corrupt");
        router.start();
        try (var client = Client.overRawSocket(router.port("rawsocket-default"), Format.JSON)) {
            client.assertSelfCall();
        }
        assertLoadsSqliteFromInstallation(router);
    }

    /** The temporary directory may be read-only or noexec, and would collect stale copies. */
    private static void assertLoadsSqliteFromInstallation(RouterProcess router) throws Exception {
        Path maps = Path.of("/proc", Long.toString(router.handle().pid()), "maps");
        if (Files.exists(maps)) {
            assertThat(Files.readAllLines(maps))
                    .filteredOn(line -> line.contains("libsqlitejdbc"))
                    .isNotEmpty()
                    .allMatch(line -> line.contains("/lib/native/"));
        }
    }

    @Test
    void locksConfiguredDirectoryAndKeepsItUntilRestart() throws Exception {
        assertThat(router.base().resolve("data/records/store.db")).exists();
        assertThat(router.base().resolve("data/store")).doesNotExist();
        assertSecondRouterIsRejected(router, router.base().resolve("data/records"));

        Files.writeString(router.etc(SETTINGS), "write.queue.limit = 0\n");
        router.awaitLog("ERROR", "write.queue.limit = 0", "keeping the previous configuration");
        Files.writeString(router.etc(SETTINGS), "data.dir = data/others\n");
        router.awaitLog("WARN", SETTINGS, "[data.dir]", "after a restart");
        awaitReady(router); // components that depend on the store may still be starting
    }

    private void assertSecondRouterIsRejected(RouterProcess first, Path shared) throws Exception {
        try (var second = RouterProcess.in(folder.resolve("other"))) {
            Files.writeString(second.etc(SETTINGS), "data.dir = " + shared + "\n");

            second.startExpectingNotReady();

            second.awaitLog("ERROR", "the store in " + shared, "in use");
            assertThat(second.get("/ready").body()).contains("in use");
            assertThat(first.get("/ready").statusCode()).isEqualTo(204);
        }
    }

    private static void awaitReady(RouterProcess router) {
        eventually().until(() -> router.get("/ready").statusCode() == 204);
    }

    /** Runs {@code patchbay store} and returns its output. */
    private static String runStoreTool(RouterProcess router, String command, Path store)
            throws Exception {
        ProcessBuilder script = router.script("store");
        script.command().addAll(List.of(command, store.toString()));
        Process process = script.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }
}
