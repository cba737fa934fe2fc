package io.patchbay.bridge.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.journal.Journal;
import io.patchbay.support.disk.DataOwner;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

class DeadLetterQueueTest {
    private static final DataOwner OWNER = new DataOwner(DataOwner.Kind.QUEUE, "shop", "orders");
    private static final long LIMIT = 1 << 20;

    @TempDir Path directory;

    private static List<DeadLetter> deadLetters(int count, int bytes) {
        return IntStream.range(0, count)
                .mapToObj(i -> new DeadLetter(0, i, "cause " + i, new byte[bytes]))
                .toList();
    }

    private static List<String> causes(DeadLetterQueue queue) throws IOException {
        return queue.list(-1, 100).stream().map(DeadLetter::cause).toList();
    }

    @Test
    void persistsEntriesUntilRemoved() throws IOException {
        try (var queue = new DeadLetterQueue(directory.resolve("queue"), OWNER, LIMIT)) {
            queue.add(deadLetters(3, 10), false);
            assertThat(causes(queue)).containsExactly("cause 0", "cause 1", "cause 2");

            assertThat(queue.remove(List.of(queue.ids().get(1), 4711L))).isEqualTo(1);
        }

        try (var queue = new DeadLetterQueue(directory.resolve("queue"), OWNER, LIMIT)) {
            assertThat(causes(queue)).containsExactly("cause 0", "cause 2");
            queue.remove(queue.ids());
        }

        try (var queue = new DeadLetterQueue(directory.resolve("queue"), OWNER, LIMIT)) {
            assertThat(queue.size()).isZero();
        }
    }

    @Test
    void paginatesEntries() throws IOException {
        try (var queue = new DeadLetterQueue(directory.resolve("queue"), OWNER, LIMIT)) {
            queue.add(deadLetters(5, 10), false);

            List<DeadLetter> first = queue.list(-1, 2);
            List<DeadLetter> next = queue.list(first.getLast().id(), 2);

            assertThat(next).extracting(DeadLetter::cause).containsExactly("cause 2", "cause 3");
        }
    }

    @Test
    void keepsAllEntriesWhenFull() throws IOException {
        try (var queue = new DeadLetterQueue(directory.resolve("queue"), OWNER, 10_000)) {
            queue.add(deadLetters(5, 1000), false);
            assertThat(queue.hasRoomAfter(0)).isTrue();
            assertThat(queue.hasRoomAfter(5000)).isFalse();

            queue.add(deadLetters(5, 20_000), false);

            assertThat(queue.hasRoomAfter(0)).isFalse();
            assertThat(queue.list(-1, 100)).hasSize(10).noneMatch(it -> it.content().length == 0);
            assertThat(queue.dropped()).isZero();
        }
    }

    @Test
    void recoversFromFailedWrite() throws IOException {
        try (var queue = new DeadLetterQueue(directory.resolve("queue"), OWNER, LIMIT)) {
            queue.add(deadLetters(1, 10), false);
            Thread.currentThread().interrupt(); // closes the file
            assertThatThrownBy(() -> queue.add(deadLetters(5, 10), false))
                    .isInstanceOf(IOException.class);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(queue.size()).isEqualTo(1);

            queue.add(deadLetters(2, 10), false);

            assertThat(causes(queue)).containsExactly("cause 0", "cause 0", "cause 1");
        }
    }

    @Test
    void keepsCauseOfEntryThatExceedsTheJournal(@TempDir Path folder) throws IOException {
        try (var queue = new DeadLetterQueue(folder.resolve("queue"), OWNER, 1000)) {
            queue.add(
                    List.of(
                            DeadLetter.of("small", new byte[10]),
                            DeadLetter.of("large", new byte[25 << 20])),
                    false);

            assertThat(queue.list(-1, 10))
                    .extracting(DeadLetter::cause)
                    .containsExactly("small", "large");
            assertThat(queue.dropped()).isEqualTo(1);
        }
    }

    @Test
    void countsEntryDamagedWhileOpen(@TempDir Path folder) throws IOException {
        try (var queue = new DeadLetterQueue(folder.resolve("queue"), OWNER, 1 << 20)) {
            queue.add(
                    List.of(
                            DeadLetter.of("damaged", new byte[10]),
                            DeadLetter.of("intact", new byte[10])),
                    false);
            try (var file =
                    new RandomAccessFile(
                            folder.resolve("queue/" + "0".repeat(16) + ".log").toFile(), "rw")) {
                file.seek(Journal.HEADER_BYTES);
                file.write(77);
            }

            assertThat(queue.list(-1, 10)).extracting(DeadLetter::cause).containsExactly("intact");
            assertThat(queue.size()).isEqualTo(1);
            assertThat(queue.files().holeBytes()).isPositive();
        }
    }
}
