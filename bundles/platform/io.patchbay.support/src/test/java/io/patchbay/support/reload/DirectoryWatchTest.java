package io.patchbay.support.reload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

class DirectoryWatchTest {
    @TempDir private Path root;

    private Path directory;
    private Path file;
    private DirectoryWatch watch;

    @BeforeEach
    void watchOneFile() throws IOException {
        directory = Files.createDirectory(root.resolve("etc"));
        file = Files.writeString(directory.resolve("one"), "a");
        watch = new DirectoryWatch(root.resolve("deploy"), directory);
        assertThat(poll()).containsExactly(file);
    }

    private List<Path> poll() {
        var changed = new ArrayList<Path>();
        watch.poll(changed::add);
        return changed;
    }

    private void assertReportedAtSecondPoll(Path changed) {
        assertThat(poll()).isEmpty();
        assertThat(poll()).containsExactly(changed);
        assertThat(poll()).isEmpty();
    }

    @Test
    void reportsCreationModificationAndDeletionOnce() throws IOException {
        Path other = Files.writeString(directory.resolve("other"), "a");
        assertReportedAtSecondPoll(other);

        Files.writeString(other, "ab");
        assertReportedAtSecondPoll(other);

        Files.delete(other);
        assertReportedAtSecondPoll(other);
    }

    @Test
    void waitsWhileFileGrows() throws IOException {
        for (int length = 2; length < 6; length++) {
            Files.writeString(file, "a".repeat(length));
            assertThat(poll()).isEmpty();
        }
        assertThat(poll()).containsExactly(file);
    }

    @Test
    void ignoresDeletionThatPrecedesReplacement() throws IOException {
        Files.delete(file);
        assertThat(poll()).isEmpty();

        Files.writeString(file, "ab");
        assertReportedAtSecondPoll(file);
    }

    @Test
    void waitsLongerForEmptyFile() throws IOException {
        Files.writeString(file, "");

        for (int poll = 0; poll < DirectoryWatch.POLLS_FOR_EMPTY_FILE; poll++) {
            assertThat(poll()).isEmpty();
        }
        assertThat(poll()).containsExactly(file);
    }

    @Test
    void reportsNewTargetOfSymbolicLink() throws IOException {
        Files.delete(file);
        Files.createSymbolicLink(file, root.resolve("current/one"));
        for (String version : new String[] {"v1", "v2"}) {
            Path target = Files.createDirectory(root.resolve(version));
            Files.writeString(target.resolve("one"), version);
            Files.deleteIfExists(root.resolve("current"));
            Files.createSymbolicLink(root.resolve("current"), target);

            assertReportedAtSecondPoll(file);
        }
    }

    @Test
    void reportsDeletionOfBrokenSymbolicLink() throws IOException {
        Files.delete(file);
        Files.createSymbolicLink(file, root.resolve("missing"));
        assertReportedAtSecondPoll(file);

        Files.delete(file);
        assertReportedAtSecondPoll(file);
    }

    @Test
    void reportsDeletionOfMovedFileFirst() throws IOException {
        Path moved = Files.move(file, Files.createDirectory(root.resolve("deploy")).resolve("one"));

        assertThat(poll()).isEmpty();
        assertThat(poll()).containsExactly(file, moved);
    }

    @Test
    void reportsNoDeletionWhileDirectoryIsMissing() throws IOException {
        Files.move(directory, root.resolve("moved"));

        for (int poll = 0; poll < 3; poll++) {
            assertThat(poll()).isEmpty();
        }
    }
}
