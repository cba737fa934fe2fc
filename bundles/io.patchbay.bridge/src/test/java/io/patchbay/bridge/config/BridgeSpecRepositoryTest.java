package io.patchbay.bridge.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.WampException;
import io.patchbay.bridge.spec.BridgeSpecFile;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.spi.store.Store;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.testsupport.MemoryCluster;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

class BridgeSpecRepositoryTest {
    @TempDir Path base;

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void refusesToChangeLinkWhileAnotherNodeDeclaresIt() {
        var cluster = new MemoryCluster();
        var declaring = new BridgeSpecRepository(base.resolve("a"));
        declaring.attach(cluster.addNode("a"));
        var link = new LinkSpec("broker", "http", Map.of(), UnknownKeyPolicy.REJECT);
        declaring.declare(List.of(link), BridgeSpecFile.EMPTY);
        declaring.compareFiles();
        Store store = cluster.addNode("b");
        var other = new BridgeSpecRepository(base.resolve("b"));
        other.attach(store);

        assertThatThrownBy(() -> other.linkRepository().add(store, "broker", link.toJson()))
                .isInstanceOfSatisfying(
                        WampException.class,
                        e -> assertThat(e.payload().args().toString()).contains("of nodes [a]"));

        cluster.removeNode("a");
        assertThat(other.linkRepository().add(store, "broker", link.toJson())).isCompleted();
    }

    /** Link specifications may contain passwords. */
    @Test
    void writesCacheWithOwnerOnlyPermissions() throws IOException {
        Path directory = base.resolve("data/bridge");

        new BridgeSpecRepository(directory).load(new MemoryStore());

        assertThat(permissions(directory)).isEqualTo("rwx------");
        assertThat(permissions(directory.resolve("specifications.json"))).isEqualTo("rw-------");
    }
}
