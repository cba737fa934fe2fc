package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.store.file.Database;
import io.patchbay.store.file.StoreDirectory;
import io.patchbay.store.file.StoredRecord;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;

/** Runs the store in a process whose heap has no room for a second copy of the records. */
@Tag("slow")
class SmallHeapTest {
    private static final int RECORDS = 200;

    private Path directory;

    @BeforeEach
    void createDirectory(@TempDir Path base) throws IOException {
        directory = Files.createDirectory(base.resolve("store"));
    }

    @Test
    void writesAndRecoversWithoutCopyingAllRecords() throws Exception {
        assertSucceeds("write");
        assertSucceeds("recover");
    }

    private void assertSucceeds(String mode) throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+ExitOnOutOfMemoryError",
                                "-Xmx80m",
                                "-cp",
                                System.getProperty("java.class.path"),
                                SmallHeapTest.class.getName(),
                                directory.toString(),
                                mode)
                        .redirectErrorStream(true)
                        .start();
        try {
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Ends without closing the store, so that the next process has to recover it. */
    public static void main(String[] arguments) throws IOException {
        // Like the router, keeps all records on the heap.
        var records = new ArrayList<StoredRecord>();
        var files = StoreDirectory.acquire(Path.of(arguments[0]));
        Database database = files.open();
        String incarnation = database.load(records::add);
        files.verifyCommits(database);
        if (arguments[1].equals("write")) {
            for (int i = 0; i < RECORDS; i++) {
                var record = StoredRecord.of("m", "key" + i, new byte[200_000]);
                records.add(record);
                files.commit(database, Map.of(record.name(), record.content()), incarnation);
            }
        }
        assertThat(records.size()).isEqualTo(RECORDS);
    }
}
