package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

class DataDirectoryLockTest {
    @TempDir Path data;

    @Test
    void writesPidFile() throws Exception {
        try (DataDirectoryLock lock = DataDirectoryLock.acquire(data)) {
            assertThat(data.resolve("patchbay.pid"))
                    .hasContent(Long.toString(ProcessHandle.current().pid()));
        }
    }

    @Test
    void createsReadyFileAndRemovesItOnClose() throws Exception {
        Path ready = data.resolve("ready");
        DataDirectoryLock lock = DataDirectoryLock.acquire(data);
        assertThat(ready).doesNotExist();

        lock.markReady();
        assertThat(ready).exists();

        lock.close();
        assertThat(ready).doesNotExist();
        assertThat(data.resolve("patchbay.pid")).isEmptyFile();
    }

    @Test
    void rejectsSecondLockOnSameDirectory() throws Exception {
        try (DataDirectoryLock lock = DataDirectoryLock.acquire(data)) {
            assertThatThrownBy(() -> DataDirectoryLock.acquire(data))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining("in use by process");
        }

        DataDirectoryLock.acquire(data).close();
    }

    @Test
    void reportsUnwritableDirectory() {
        assertThatThrownBy(() -> DataDirectoryLock.acquire(data.resolve("none")))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("none")
                .hasMessageContaining("cannot be written");
    }
}
