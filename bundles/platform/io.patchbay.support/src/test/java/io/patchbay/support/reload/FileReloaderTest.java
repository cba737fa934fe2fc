package io.patchbay.support.reload;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

class FileReloaderTest {
    private final List<Integer> loaded = new ArrayList<>();
    @TempDir Path directory;

    @Test
    void isNotReadyUntilFirstValidFileAndThenKeepsIt() throws IOException {
        Path file = Files.writeString(directory.resolve("number"), "one");
        var reloader =
                new FileReloader(file, path -> loaded.add(Integer.valueOf(Files.readString(path))));
        reloader.poll();
        assertThat(reloader.unmetCondition().orElseThrow()).contains(file.toString(), "one");

        for (String content : List.of("1", "two")) {
            Files.writeString(file, content);
            reloader.poll();
            reloader.poll();
            assertThat(reloader.unmetCondition()).isEmpty();
            assertThat(loaded).containsExactly(1);
        }
    }

    @Test
    void failsStartupForUnreadableFileButNotForFailingStore() {
        FileReloader.Loader store =
                path -> {
                    throw new CompletionException(new IOException("disk full"));
                };
        Map.of(
                        ProblemKind.CONFIG_INVALID,
                        (FileReloader.Loader) Files::readAllBytes,
                        ProblemKind.CONFIG_REJECTED,
                        store)
                .forEach(
                        (expected, loader) -> {
                            try (var reloader = new FileReloader(directory, loader)) {
                                reloader.poll();

                                assertThat(NodeHealth.problems())
                                        .filteredOn(it -> directory.endsWith(it.subject()))
                                        .extracting(Problem::kind)
                                        .containsExactly(expected);
                            }
                        });
    }

    @Test
    void retriesTransientFailure() {
        var reloader =
                new FileReloader(
                        directory,
                        path -> {
                            loaded.add(1);
                            if (loaded.size() == 1) {
                                throw new IOException("disk full");
                            }
                        });

        reloader.poll();
        assertThat(reloader.unmetCondition()).isPresent();
        reloader.poll();
        assertThat(reloader.unmetCondition()).isEmpty();
    }
}
