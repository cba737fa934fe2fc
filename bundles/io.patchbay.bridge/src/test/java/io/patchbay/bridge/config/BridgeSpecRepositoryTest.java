package io.patchbay.bridge.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.MemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

class BridgeSpecRepositoryTest {
    @TempDir Path base;

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    /** Link specifications may contain passwords. */
    @Test
    void writesCacheWithOwnerOnlyPermissions() throws IOException {
        Path directory = base.resolve("data/bridge");

        new BridgeSpecRepository(directory).load(new MemoryStore());

        assertThat(permissions(directory)).isEqualTo("rwx------");
        assertThat(permissions(directory.resolve("specifications.json"))).isEqualTo("rw-------");
    }
}
