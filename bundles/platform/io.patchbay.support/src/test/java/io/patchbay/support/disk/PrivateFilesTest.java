package io.patchbay.support.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

class PrivateFilesTest {
    @TempDir Path directory;

    @Test
    void createsOwnerOnlyFileAndParents() throws IOException {
        Path file = directory.resolve("new/file");
        PrivateFiles.writeAtomically(file, new byte[] {'a'});

        assertThat(file).hasContent("a");
        assertThat(Files.getPosixFilePermissions(file))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(Files.getPosixFilePermissions(file.getParent()))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void replacesFileDespiteStaleTemporaryFile() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old");
        Files.writeString(directory.resolve("file.part"), "stale");
        PrivateFiles.writeAtomically(file, new byte[] {'a'});

        assertThat(file).hasContent("a");
        assertThat(directory.toFile().list()).containsExactly("file");
    }

    @Test
    void keepsOldContentIfWritingFails() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old");
        PrivateFiles.Content failing =
                channel -> {
                    channel.write(ByteBuffer.allocate(1));
                    throw new IOException("disk full");
                };

        assertThatThrownBy(() -> PrivateFiles.writeAtomically(file, failing))
                .hasMessage("disk full");
        assertThat(file).hasContent("old");
        assertThat(directory.toFile().list()).containsExactly("file");
    }
}
