package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.spi.store.BackupSummary;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.RecordMap;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.StoreException;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Contract tests for every {@link Store}. */
abstract class StoreContract {
    private Path directory;

    private Store store;

    /** Opens a store in the directory, which is empty or holds the data of a closed store. */
    protected abstract Store open(Path directory) throws Exception;

    protected abstract void close(Store store) throws Exception;

    @BeforeEach
    void openStore(@TempDir Path base) throws Exception {
        directory = Files.createDirectory(base.resolve("store"));
        store = open(directory.resolve("store"));
    }

    @AfterEach
    void closeStore() throws Exception {
        close(store);
    }

    @Test
    void committedRecordSurvivesReopen() throws Exception {
        commit(Change.put("users", "alice", bytes("1")));

        assertThat(read("users", "alice")).isEqualTo("1");
        reopen();
        assertThat(read("users", "alice")).isEqualTo("1");
        assertThat(store.map("users").size()).isEqualTo(1);
    }

    @Test
    void removalSurvivesReopen() throws Exception {
        commit(Change.put("users", "alice", bytes("1")), Change.put("users", "bob", bytes("2")));

        commit(Change.remove("users", "alice"), Change.remove("users", "nobody"));

        assertThat(store.map("users").get("alice")).isEmpty();
        reopen();
        assertThat(store.map("users").get("alice")).isEmpty();
        assertThat(read("users", "bob")).isEqualTo("2");
    }

    @Test
    void lastChangeToKeyWins() throws Exception {
        commit(
                Change.put("users", "alice", bytes("1")),
                Change.remove("users", "alice"),
                Change.put("users", "alice", bytes("3")));

        assertThat(read("users", "alice")).isEqualTo("3");
        reopen();
        assertThat(read("users", "alice")).isEqualTo("3");
    }

    @Test
    void mapsAreIsolated() throws Exception {
        commit(Change.put("a", "key", bytes("1")), Change.put("b", "key", bytes("2")));

        reopen();

        assertThat(read("a", "key")).isEqualTo("1");
        assertThat(read("b", "key")).isEqualTo("2");
    }

    @Test
    void supportsArbitraryKeysAndValues() throws Exception {
        String key = "\0\ud800/ü\u20ac\ud83d\ude00";
        byte[] value = {0, -1, 127, -128};

        commit(Change.put("m", key, value), Change.put("m", "empty", new byte[0]));

        reopen();
        assertThat(store.map("m").get(key)).hasValue(value);
        assertThat(store.map("m").get("empty")).hasValue(new byte[0]);
    }

    @Test
    void iteratesPrefixInAscendingKeyOrder() throws Exception {
        for (String key : List.of("b/2", "a/1", "b/1", "c", "b")) {
            commit(Change.put("m", key, bytes(key)));
        }

        assertThat(keys(store.map("m"), "b/")).containsExactly("b/1", "b/2");
        assertThat(keys(store.map("m"), "")).containsExactly("a/1", "b", "b/1", "b/2", "c");
    }

    @Test
    void returnsCopiesOfValues() throws Exception {
        commit(Change.put("m", "key", bytes("1")));

        store.map("m").get("key").orElseThrow()[0] = 'x';

        assertThat(read("m", "key")).isEqualTo("1");
    }

    @Test
    void notifiesListenersInOrderAfterCommitIsVisible() throws Exception {
        var notified = new ArrayList<String>();
        var registration =
                store.listen(
                        changes ->
                                changes.forEach(
                                        change ->
                                                notified.add(
                                                        change.key() + read("m", change.key()))));

        commit(Change.put("m", "a", bytes("1")));
        commit(Change.put("m", "a", bytes("2")));
        registration.close();
        commit(Change.put("m", "a", bytes("3")));

        assertThat(notified).containsExactly("a1", "a2");
    }

    @Test
    void failingListenerDoesNotAffectCommits() throws Exception {
        store.listen(
                changes -> {
                    throw new IllegalStateException("simulated failure");
                });

        commit(Change.put("m", "a", bytes("1")));
        commit(Change.put("m", "a", bytes("2")));

        assertThat(read("m", "a")).isEqualTo("2");
    }

    @Test
    void rejectsEntireCommitWithInvalidChange() {
        var valid = Change.put("m", "good", bytes("1"));

        for (Change invalid :
                List.of(
                        Change.put("", "key", bytes("1")),
                        Change.put("Users", "key", bytes("1")),
                        Change.put("~quarantine", "key", bytes("1")),
                        Change.put("m", "", bytes("1")),
                        Change.put("m", "k".repeat(1025), bytes("1")),
                        Change.put("m", "key", new byte[65 << 20]))) {
            assertThatThrownBy(() -> store.commit(List.of(valid, invalid)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> store.map("No map")).isInstanceOf(IllegalArgumentException.class);
        assertThat(store.map("m").get("good")).isEmpty();
    }

    @Test
    void preservesIncarnationAcrossReopen() throws Exception {
        String incarnation = store.incarnation();
        commit(Change.put("m", "a", bytes("1")));

        reopen();

        assertThat(store.incarnation()).isEqualTo(incarnation);
    }

    @Test
    void restoresAllRecordsFromBackup() throws Exception {
        commit(Change.put("m", "kept", bytes("1")), Change.put("m", "changed", bytes("1")));
        Path file = directory.resolve("backup");
        String incarnation = store.incarnation();

        BackupSummary created = await(store.backup(file));
        commit(
                Change.put("m", "changed", bytes("2")),
                Change.put("n", "added", bytes("2")),
                Change.remove("m", "kept"));
        var notified = new ArrayList<String>();
        store.listen(changes -> changes.forEach(change -> notified.add(change.key())));
        BackupSummary restored = await(store.restore(file));

        assertThat(restored).isEqualTo(created);
        assertThat(created.records()).isEqualTo(2);
        assertThat(created.incarnation()).isEqualTo(incarnation);
        assertThat(notified).containsExactlyInAnyOrder("kept", "changed", "added");
        reopen();
        assertThat(read("m", "kept")).isEqualTo("1");
        assertThat(read("m", "changed")).isEqualTo("1");
        assertThat(store.map("n").size()).isZero();
        assertThat(store.incarnation()).isNotEqualTo(incarnation);
    }

    @Test
    void rejectsCorruptBackupWithoutChanges() throws Exception {
        commit(Change.put("m", "a", bytes("1")));
        Path file = directory.resolve("backup");
        await(store.backup(file));
        byte[] backup = Files.readAllBytes(file);
        String incarnation = store.incarnation();

        for (int i = 0; i < backup.length; i++) {
            byte[] flipped = backup.clone();
            flipped[i] ^= 0x10;
            Files.write(file, flipped);
            assertFailsWith(store.restore(file), StoreException.Reason.BACKUP);
        }
        for (int length = 0; length < backup.length; length++) {
            Files.write(file, Arrays.copyOf(backup, length));
            assertFailsWith(store.restore(file), StoreException.Reason.BACKUP);
        }
        assertThat(read("m", "a")).isEqualTo("1");
        assertThat(store.incarnation()).isEqualTo(incarnation);
    }

    @Test
    void backupDoesNotOverwriteExistingFile() throws Exception {
        Path file = Files.writeString(directory.resolve("backup"), "mine");

        assertFailsWith(store.backup(file), StoreException.Reason.BACKUP);

        assertThat(file).hasContent("mine");
    }

    @Test
    void rejectsCommitAfterClose() throws Exception {
        close(store);

        assertFailsWith(
                store.commit(List.of(Change.put("m", "a", bytes("1")))),
                StoreException.Reason.STOPPED);
    }

    private void reopen() throws Exception {
        close(store);
        store = open(directory.resolve("store"));
    }

    private void commit(Change... changes) throws Exception {
        await(store.commit(List.of(changes)));
    }

    private String read(String map, String key) {
        return new String(store.map(map).get(key).orElseThrow(), StandardCharsets.UTF_8);
    }

    private static List<String> keys(RecordMap map, String prefix) {
        var keys = new ArrayList<String>();
        map.forEach(
                prefix,
                (key, value) -> {
                    assertThat(value).isEqualTo(bytes(key));
                    keys.add(key);
                });
        return keys;
    }

    private static void assertFailsWith(CompletionStage<?> stage, StoreException.Reason reason) {
        assertThatThrownBy(() -> await(stage))
                .cause()
                .isInstanceOfSatisfying(
                        StoreException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason));
    }

    private static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
