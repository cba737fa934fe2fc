package io.patchbay.journal;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.support.disk.CommitMark;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.disk.DiskUsage;
import io.patchbay.support.disk.Range;
import io.patchbay.support.health.NodeHealth;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

class JournalTest {
    private static final long SEGMENT_BYTES = 1 << 20;

    private static final DataOwner OWNER = new DataOwner(DataOwner.Kind.QUEUE, "shop", "orders");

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
            return files.filter(file -> file.toString().endsWith(".log")).findFirst().orElseThrow();
        }
    }

    @Test
    void readsRecordsInOrderAfterRestart() throws IOException {
        try (Journal journal = Journal.open(directory, SEGMENT_BYTES, OWNER)) {
            add(journal, "one", "two");
            add(journal, "three");

            assertThat(records(journal)).containsExactly("one", "two", "three");
        }
        try (Journal journal = Journal.open(directory, SEGMENT_BYTES, OWNER)) {
            add(journal, "four");

            assertThat(records(journal)).containsExactly("one", "two", "three", "four");
        }
    }

    @Test
    void tailsJournalAcrossSegments() throws IOException {
        try (Journal journal = Journal.open(directory, 100, OWNER);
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
        try (Journal journal = Journal.open(directory, 100, OWNER)) {
            for (int i = 0; i < 100; i++) {
                add(journal, "record " + i);
            }

            journal.deleteBefore(journal.end());

            assertThat(directory).isDirectoryContaining("glob:**.log");
            assertThat(records(journal).size()).isLessThan(10);
            assertThat(onlyFile()).exists();
        }
    }

    @Test
    void truncatesPartiallyWrittenRecord() throws IOException {
        long validEnd;
        byte[] mark;
        try (Journal journal = Journal.open(directory, SEGMENT_BYTES, OWNER)) {
            add(journal, "one", "two");
            validEnd = journal.end();
            mark = Files.readAllBytes(directory.resolve("committed"));
            add(journal, "half-written");
        }
        byte[] content = Files.readAllBytes(onlyFile());
        for (int length = (int) validEnd; length < content.length; length++) {
            Files.write(onlyFile(), Arrays.copyOf(content, length));
            Files.write(directory.resolve("committed"), mark);

            try (Journal journal = Journal.open(directory, SEGMENT_BYTES, OWNER)) {
                assertThat(journal.end()).isEqualTo(validEnd);
                add(journal, "three");
                assertThat(records(journal)).containsExactly("one", "two", "three");
            }
        }
    }

    enum Fault {
        DELETE,
        EMPTY,
        TRUNCATE,
        FLIP_FIRST_BYTE,
        FLIP_LAST_BYTE;

        void apply(Path file) throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            switch (this) {
                case DELETE -> Files.delete(file);
                case EMPTY -> Files.write(file, new byte[0]);
                case TRUNCATE -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
                case FLIP_FIRST_BYTE, FLIP_LAST_BYTE -> {
                    bytes[this == FLIP_FIRST_BYTE ? 0 : bytes.length - 1] ^= 1;
                    Files.write(file, bytes);
                }
            }
        }
    }

    @Test
    void reportsAndReplacesMarkThatIsDeletedWhileOpen(@TempDir Path other) throws IOException {
        var owner = new DataOwner(DataOwner.Kind.QUEUE, "shop", "open-mark");
        try (Journal journal = Journal.open(other, 1000, owner)) {
            Files.delete(other.resolve("committed"));
            journal.verifyMark();
            journal.append(new byte[1], 1);
            journal.commit();

            assertThat(hasProblem(owner)).isTrue();
            assertThat(new CommitMark(other.resolve("committed")).read())
                    .isEqualTo(new Range(0, journal.end()));
        }
    }

    private static boolean hasProblem(DataOwner owner) {
        return NodeHealth.problems().stream()
                .anyMatch(problem -> problem.subject().equals(owner.subject()));
    }

    @ParameterizedTest
    @EnumSource
    void reportsAndRepairsDamageToAnySegment(Fault fault) throws IOException {
        for (int segment = 0; segment < 3; segment++) {
            damageAndRepair(fault, segment, true);
            damageAndRepair(fault, segment, false);
        }
    }

    private void damageAndRepair(Fault fault, int segment, boolean isReopened) throws IOException {
        var owner = new DataOwner(DataOwner.Kind.QUEUE, "shop", fault + "-" + segment + isReopened);
        Path folder = directory.resolve(owner.name());
        var copy = new ArrayList<JournalRecord>();
        Journal written = Journal.open(folder, 100, owner);
        for (int i = 10; i < 24; i++) {
            copy.add(new JournalRecord(written.end(), ("record " + i).getBytes(UTF_8)));
            add(written, "record " + i);
        }
        List<String> expected = records(written);
        fault.apply(folder.resolve("%016x.log".formatted(written.segmentStarts().get(segment))));

        try (written;
                Journal journal = isReopened ? Journal.open(folder, 100, owner) : written) {
            assertThat(journal.end()).isEqualTo(copy.getLast().end());
            add(journal, "later");
            expected.add("later");
            int lost = expected.size() - records(journal).size();
            assertThat(hasProblem(owner)).isTrue();

            assertThat(journal.repair(copy)).isNotEmpty().hasSize(lost);
            assertThat(journal.holes()).isEmpty();
        }
        try (Journal journal = Journal.open(folder, 100, owner)) {
            assertThat(records(journal)).isEqualTo(expected);
            assertThat(hasProblem(owner)).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource
    void keepsRecordsAndReportsDamagedMark(Fault fault) throws IOException {
        var owner = new DataOwner(DataOwner.Kind.QUEUE, "shop", "mark-" + fault);
        try (Journal journal = Journal.open(directory, 1, owner)) {
            add(journal, "one");
            add(journal, "two");
        }
        fault.apply(directory.resolve("committed"));

        try (Journal journal = Journal.open(directory, 1, owner)) {
            assertThat(records(journal)).containsExactly("one", "two");
            assertThat(journal.isEndUncertain()).isTrue();
            assertThat(hasProblem(owner)).isTrue();
        }
    }

    @Test
    void skipsOnlyCorruptRecord() throws IOException {
        long start;
        try (Journal journal = Journal.open(directory, SEGMENT_BYTES, OWNER)) {
            add(journal, "one");
            start = journal.end();
            add(journal, "two", "three");
        }
        try (var file = new RandomAccessFile(onlyFile().toFile(), "rw")) {
            file.seek(start + 5);
            file.write(77);
        }

        try (Journal journal = Journal.open(directory, SEGMENT_BYTES, OWNER)) {
            assertThat(records(journal)).containsExactly("one", "three");
        }
    }

    @Test
    void chargesSegmentsToRealmWhileOpen(@TempDir Path root) throws IOException {
        var owner = new DataOwner(DataOwner.Kind.QUEUE, "charged", "q");
        try (Disk disk = Disk.open(root)) {
            try (Journal written = Journal.open(root, 100, owner)) {
                for (int i = 0; i < 3; i++) {
                    written.append(new byte[88], 88);
                    written.commit();
                }
                assertThat(chargedBytes()).isEqualTo(300);
                written.deleteBefore(100);
                assertThat(chargedBytes()).isEqualTo(200);
            }
            assertThat(chargedBytes()).isZero();
            try (Journal reopened = Journal.open(root, 100, owner)) {
                assertThat(chargedBytes()).isEqualTo(200);
                reopened.clear();
                assertThat(chargedBytes()).isZero();
            }
        }
    }

    private static long chargedBytes() {
        return Disk.usage().stream()
                .flatMap(usage -> usage.realms().stream())
                .filter(realm -> realm.uri().equals("charged"))
                .mapToLong(DiskUsage.Realm::usedBytes)
                .sum();
    }
}
