package io.patchbay.support.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.store.Change;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

class DataCatalogTest {
    @TempDir Path root;
    private MemoryStore store = new MemoryStore();
    private DataOwner.Kind kind = DataOwner.Kind.QUEUE;
    private Instant now = Instant.now().plus(Duration.ofHours(1));
    private long nanos;
    private CopyLifecycle lifecycle;
    private DataCatalog catalog;

    private void restart() {
        if (catalog != null) {
            catalog.close();
        }
        var layout =
                new DataCatalog.Layout() {
                    @Override
                    public List<Path> roots() {
                        return List.of(root);
                    }

                    @Override
                    public Map<DataOwner.Kind, Path> directoriesOf(String id) {
                        return Map.of(kind, root.resolve(id));
                    }
                };
        lifecycle = new CopyLifecycle("test", "the data");
        catalog = new DataCatalog(lifecycle, root.resolve("catalog"), layout, () -> now);
    }

    @AfterEach
    void close() {
        catalog.close();
    }

    private Path fill() throws IOException {
        restart();
        catalog.sync(store);
        catalog.attach("orders", "shop", 0, "mapping");
        Path segment =
                Files.writeString(
                        Files.createDirectory(root.resolve("orders")).resolve("0.log"), "event");
        catalog.sweep(Set.of("orders"), nanos);
        return segment;
    }

    private void sweepAfterDays(int days) {
        nanos += Duration.ofDays(days).toNanos();
        catalog.sync(store);
        catalog.sweep(Set.of(), nanos);
    }

    @ParameterizedTest
    @EnumSource
    void deletesOnlyAfterGracePeriodOfUptime(DataOwner.Kind each) throws IOException {
        kind = each;
        Path segment = fill();
        sweepAfterDays(0);
        sweepAfterDays(6);
        now = now.plus(Duration.ofDays(1000));
        restart();
        sweepAfterDays(0);

        assertThat(DataCatalog.listDetached())
                .containsExactly(
                        new DataCatalog.Detached(
                                "test.orders",
                                List.of(kind),
                                "shop",
                                "mapping",
                                5,
                                now.plus(Duration.ofDays(1)),
                                false));
        assertThat(segment).exists();
        sweepAfterDays(1);
        assertThat(segment.getParent()).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crashBeforeFirstSaveKeepsStateOfCopy(boolean isInherited) throws IOException {
        if (isInherited) {
            store.commit(List.of(Change.put(DataCatalog.CREATIONS, "test.orders", new byte[0])));
        }
        restart();
        catalog.sync(store);
        catalog.attach("orders", "shop", 0, "mapping");
        Files.createDirectory(root.resolve("orders"));
        byte[] savedBeforeCrash = Files.readAllBytes(root.resolve("catalog"));
        catalog.close();
        Files.write(root.resolve("catalog"), savedBeforeCrash);
        catalog = null;

        restart();

        assertThat(lifecycle.stateOf("orders"))
                .contains(isInherited ? CopyState.COPYING : CopyState.CATCHING_UP);
    }

    @Test
    void damagedCatalogDeletesNothing() throws IOException {
        Path segment = fill();
        sweepAfterDays(0);
        sweepAfterDays(2);
        Path file = root.resolve("catalog");
        Files.writeString(file, Files.readString(file).replace("172800000", "972800000"));

        restart();
        sweepAfterDays(0);
        sweepAfterDays(6);

        assertThat(segment).exists();
        assertThat(catalog.attach("orders", "shop", 0, "mapping")).isTrue();
    }

    @Test
    void purgeOutlastsRollbackOfStore() throws IOException {
        Path segment = fill();
        sweepAfterDays(0);
        CompletableFuture<Void> purged = catalog.purge("orders");
        assertThat(purged).isNotDone();
        sweepAfterDays(0);
        assertThat(purged).isCompleted();
        assertThat(segment).doesNotExist();

        store = new MemoryStore();
        restart();
        sweepAfterDays(0);

        assertThat(catalog.currentId("orders")).isEqualTo("orders~1");
        assertThat(store.map(DataCatalog.PURGES).get("test.orders")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void latePurgeSparesOnlyDataThatChangedAfterIt(boolean hasChanged) throws IOException {
        Path segment = fill();
        long time = Files.getLastModifiedTime(segment).toMillis() + (hasChanged ? -1 : 1);
        store.commit(
                List.of(
                        Change.put(
                                DataCatalog.PURGES,
                                "test.orders",
                                ("1 " + time + " 0").getBytes(StandardCharsets.UTF_8))));

        sweepAfterDays(0);
        assertThat(Files.exists(segment)).isEqualTo(hasChanged);

        assertThat(DataCatalog.purgeDetached("test.orders").isPresent()).isEqualTo(hasChanged);
        sweepAfterDays(0);
        assertThat(segment).doesNotExist();
        assertThat(catalog.currentId("orders")).isEqualTo("orders~1");
    }

    @ParameterizedTest
    @EnumSource(names = "QUEUE_COPY", mode = EnumSource.Mode.EXCLUDE)
    void reportsVanishedDirectoryOnce(DataOwner.Kind each) throws IOException {
        kind = each;
        Path segment = fill();
        long incidents = DamageReports.totals(kind).incidents();
        Files.delete(segment);
        Files.delete(segment.getParent());

        catalog.close();
        assertThat(DamageReports.totals(kind).incidents()).isEqualTo(incidents);
        restart();
        restart();

        assertThat(DamageReports.totals(kind).incidents()).isEqualTo(incidents + 1);
        DamageReports.resolve(segment.getParent());
    }

    @Test
    void chargesDetachedDataToItsRealm() throws IOException {
        fill();
        catalog.attach("orders", "tenant", 0, "mapping");
        sweepAfterDays(0);
        sweepAfterDays(1);
        assertThat(chargedBytes()).isEqualTo(5);

        restart();
        sweepAfterDays(0);
        assertThat(chargedBytes()).isEqualTo(5);

        catalog.attach("orders", "tenant", 0, "mapping");
        assertThat(chargedBytes()).isZero();

        sweepAfterDays(0);
        sweepAfterDays(7);
        assertThat(chargedBytes()).isZero();
    }

    private static long chargedBytes() {
        return Disk.usage().stream()
                .flatMap(disk -> disk.realms().stream())
                .filter(realm -> realm.uri().equals("tenant"))
                .mapToLong(DiskUsage.Realm::usedBytes)
                .sum();
    }

    /** Stores a purge of detached data, as another node does. */
    private void purgeElsewhere() {
        now = now.plusSeconds(10);
        byte[] purge = ("0 0 " + now.toEpochMilli()).getBytes(StandardCharsets.UTF_8);
        store.commit(List.of(Change.put(DataCatalog.PURGES, "test.orders", purge)));
    }

    @Test
    void purgeOfDetachedDataSparesNodeThatUsesIt() throws IOException {
        Path segment = fill();
        purgeElsewhere();
        catalog.sync(store);
        catalog.sweep(Set.of("orders"), nanos);
        assertThat(catalog.currentId("orders")).isEqualTo("orders");

        restart();
        sweepAfterDays(0);
        assertThat(segment).as("detached only after the purge").exists();

        purgeElsewhere();
        sweepAfterDays(0);
        assertThat(segment).doesNotExist();
    }

    @Test
    void purgeOfDetachedDataPrecedesOwnerThatReturnedDuringStop() throws IOException {
        Path segment = fill();
        sweepAfterDays(0);
        restart();
        purgeElsewhere();

        catalog.sync(store);
        catalog.attach("orders", "shop", 0, "mapping");

        assertThat(segment).doesNotExist();
    }

    @Test
    void recordsCreationWhileItHasData() throws IOException {
        fill();
        catalog.note("orders", "b");
        store = new MemoryStore();
        restart();
        sweepAfterDays(0);
        assertThat(store.map(DataCatalog.CREATIONS).get("test.orders")).contains(new byte[] {'b'});
        assertThat(catalog.note("orders", "a")).isEqualTo("b");

        sweepAfterDays(7);
        sweepAfterDays(0);

        assertThat(store.map(DataCatalog.CREATIONS).size()).isZero();
    }

    @Test
    void withdrawsCreationOfInheritedDataWhoseOwnerNeverReturns() {
        store.commit(List.of(Change.put(DataCatalog.CREATIONS, "test.orders", new byte[0])));
        restart();
        sweepAfterDays(0);
        sweepAfterDays(6);
        assertThat(store.map(DataCatalog.CREATIONS).size()).isOne();

        sweepAfterDays(1);
        catalog.attach("orders", "shop", 0, "mapping");

        assertThat(lifecycle.stateOf("orders")).contains(CopyState.COMPLETE);
        assertThat(store.map(DataCatalog.CREATIONS).size()).isZero();
    }

    @Test
    void copiesInheritedDataWhoseOwnerReturnsAfterRestart() {
        store.commit(List.of(Change.put(DataCatalog.CREATIONS, "test.orders", new byte[0])));
        restart();
        sweepAfterDays(0);
        store.commit(List.of(Change.put(DataCatalog.CREATIONS, "test.later", new byte[0])));
        restart();
        sweepAfterDays(0);

        catalog.attach("orders", "shop", 0, "mapping");
        catalog.attach("later", "shop", 0, "other");

        assertThat(lifecycle.stateOf("orders")).contains(CopyState.COPYING);
        assertThat(lifecycle.stateOf("later")).contains(CopyState.COMPLETE);
    }

    @Test
    void abandonsDetachedDataOnlyFromDeletionOfRealmUntilItsRestore() throws IOException {
        Path segment = fill();
        sweepAfterDays(0);
        assertThat(catalog.describeAllExcept(Set.of())).hasSize(1);

        restart();
        catalog.setRealmDeletions((realm, generation) -> Optional.of(generation == 0));
        sweepAfterDays(0);
        assertThat(catalog.describeAllExcept(Set.of())).isEmpty();

        restart(); // the marker is gone
        sweepAfterDays(0);
        assertThat(catalog.abandonedIds()).containsExactly("orders");
        assertThat(segment).exists();

        catalog.setRealmDeletions((realm, generation) -> Optional.of(false));
        sweepAfterDays(0);
        assertThat(catalog.describeAllExcept(Set.of())).hasSize(1);
    }
}
