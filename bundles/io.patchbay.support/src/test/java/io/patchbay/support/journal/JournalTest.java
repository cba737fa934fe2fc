package io.patchbay.support.journal;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

class JournalTest {
    private static final long SEGMENT_BYTES = 1 << 20;

    @TempDir Path directory;

    private static void add(Journal journal, String... records) throws IOException {
        for (String record : records) {
            byte[] bytes = record.getBytes(UTF_8);
            journal.append(bytes, bytes.length);
        }
        journal.commit();
    }

    private static List<String> records(Journal journal) throws IOException {
        var records = new ArrayList<String>();
        try (var reader = new JournalReader(journal, journal.start())) {
            for (byte[] next = reader.next(); next != null; next = reader.next()) {
                records.add(new String(next, UTF_8));
            }
        }
        return records;
    }

    private Path onlyFile() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.findFirst().orElseThrow();
        }
    }

    @Test
    void readsRecordsInOrderAfterRestart() throws IOException {
        try (Journal journal = Journal.open(directory, SEGMENT_BYTES)) {
            add(journal, "one", "two");
            add(journal, "three");

            assertThat(records(journal)).containsExactly("one", "two", "three");
        }
        try (Journal journal = Journal.open(directory, SEGMENT_BYTES)) {
            add(journal, "four");

            assertThat(records(journal)).containsExactly("one", "two", "three", "four");
        }
    }

    @Test
    void tailsJournalAcrossSegments() throws IOException {
        try (Journal journal = Journal.open(directory, 100);
                var reader = new JournalReader(journal, 0)) {
            for (int i = 0; i < 200; i++) {
                add(journal, "record " + i);

                assertThat(reader.next()).asString(UTF_8).isEqualTo("record " + i);
                assertThat(reader.next()).isNull();
            }
        }
    }

    @Test
    void deletesUnusedSegments() throws IOException {
        try (Journal journal = Journal.open(directory, 100)) {
            for (int i = 0; i < 100; i++) {
                add(journal, "record " + i);
            }

            journal.deleteSegmentsBefore(journal.end());

            assertThat(directory).isDirectoryContaining("glob:**.log");
            assertThat(records(journal).size()).isLessThan(10);
            assertThat(onlyFile()).exists();
        }
    }

    @Test
    void truncatesPartiallyWrittenRecord() throws IOException {
        long validEnd;
        try (Journal journal = Journal.open(directory, SEGMENT_BYTES)) {
            add(journal, "one", "two");
            validEnd = journal.end();
            add(journal, "half-written");
        }
        byte[] content = Files.readAllBytes(onlyFile());
        for (int length = (int) validEnd; length < content.length; length++) {
            Files.write(onlyFile(), java.util.Arrays.copyOf(content, length));

            try (Journal journal = Journal.open(directory, SEGMENT_BYTES)) {
                assertThat(journal.end()).isEqualTo(validEnd);
                add(journal, "three");
                assertThat(records(journal)).containsExactly("one", "two", "three");
            }
        }
    }

    @Test
    void skipsOnlyCorruptRecord() throws IOException {
        long start;
        try (Journal journal = Journal.open(directory, SEGMENT_BYTES)) {
            add(journal, "one");
            start = journal.end();
            add(journal, "two", "three");
        }
        try (var file = new RandomAccessFile(onlyFile().toFile(), "rw")) {
            file.seek(start + 5);
            file.write(77);
        }

        try (Journal journal = Journal.open(directory, SEGMENT_BYTES)) {
            assertThat(records(journal)).containsExactly("one", "three");
        }
    }
}
