package io.patchbay.bridge.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bridge.spec.BridgeSpecFile;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.spi.store.Store;
import io.patchbay.support.spec.Declaration;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

class BridgeSpecRepositoryTest {
    @TempDir Path base;

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private static BridgeSpecFile fileWith(String url) {
        var link = new LinkSpec("broker", "http", Map.of("url", url), UnknownKeyPolicy.REJECT);
        return new BridgeSpecFile(List.of(link), List.of());
    }

    private static Map<String, Declaration> declarations(BridgeSpecFile file) {
        return file.links().stream()
                .collect(
                        Collectors.toMap(
                                link -> "link " + link.name(),
                                link -> new Declaration(link.toJson(), link.toJson())));
    }

    private BridgeSpecRepository restart(BridgeSpecFile file) {
        var specs = new BridgeSpecRepository(base);
        specs.declareFile("bridges.json", declarations(file));
        return specs;
    }

    @Test
    void anticipatesEditsBeforeTheStoreIsAvailableOnlyForLinksThatTheFileOwns() {
        Store store = new MemoryStore();
        BridgeSpecRepository specs = restart(fileWith("first"));
        assertThat(specs.links()).containsExactlyElementsOf(fileWith("first").links());
        specs.storeDeclarations(store);
        specs.load(store);
        assertThat(restart(fileWith("edited")).links())
                .containsExactlyElementsOf(fileWith("edited").links());
        assertThat(restart(BridgeSpecFile.EMPTY).links()).isEmpty();

        specs.linkRepository().remove(store, "broker");
        specs.load(store);

        assertThat(restart(fileWith("edited")).links()).isEmpty();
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
