package io.patchbay.support.reload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

class FileWatchTest {
    @TempDir private Path directory;

    @Test
    void reportsCreationModificationAndDeletionOnce() throws IOException {
        Path file = directory.resolve("one");
        var watch = new FileWatch(List.of(directory.resolve("other"), file));
        assertThat(watch.hasChanged()).as("the first time").isTrue();
        assertThat(watch.hasChanged()).isFalse();

        Files.writeString(file, "a");
        assertThat(watch.hasChanged()).as("made").isTrue();
        assertThat(watch.hasChanged()).isFalse();

        Files.writeString(file, "ab");
        assertThat(watch.hasChanged()).as("written").isTrue();

        Files.delete(file);
        assertThat(watch.hasChanged()).as("removed").isTrue();
        assertThat(watch.hasChanged()).isFalse();
    }

    @Test
    void detectsReplacementWithSameSizeAndTimestamp() throws IOException {
        Path file = Files.writeString(directory.resolve("one"), "a");
        Path next = Files.writeString(directory.resolve("next"), "b");
        Files.setLastModifiedTime(next, Files.getLastModifiedTime(file));
        var watch = new FileWatch(file);
        watch.hasChanged();

        Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);

        assertThat(watch.hasChanged()).isTrue();
    }
}
