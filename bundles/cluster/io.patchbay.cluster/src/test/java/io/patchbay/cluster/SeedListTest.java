package io.patchbay.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.cluster.config.SeedList;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

class SeedListTest {
    @TempDir Path directory;
    private final List<String> errors = new ArrayList<>();

    private SeedList seeds(String... entries) {
        return new SeedList(List.of(entries), 18_086, directory);
    }

    private List<String> resolve(SeedList seeds) {
        return seeds.addresses(errors::add).values().stream().flatMap(List::stream).toList();
    }

    @Test
    void resolvesAllAddressesOfHost() {
        assertThat(resolve(seeds(TestNames.HOST, TestNames.HOST + ":7")))
                .containsExactly(
                        "127.0.0.1:18086", "127.0.0.2:18086", "127.0.0.1:7", "127.0.0.2:7");
        assertThat(resolve(seeds("unknown.invalid"))).isEmpty();
        assertThat(errors).containsExactly("unknown host unknown.invalid");
    }

    @ParameterizedTest
    @CsvSource({
        "n1.example.com, true",
        "n1.example.com:18086, true",
        "'[::1]:18086', true",
        "::1, true",
        "srv:nodes, true",
        "file:etc/seeds, true",
        "127.0.0.1:99999, false",
        "foo:bar, false",
        "http://n1:18086, false"
    })
    void validatesEntrySyntax(String entry, boolean isValid) {
        assertThat(SeedList.isValid(entry)).isEqualTo(isValid);
    }

    @Test
    void resolvesHostAndPortFromSrvRecord() throws Exception {
        try (var dns = new FakeDnsServer(TestNames.HOST, 4711)) {
            assertThat(resolve(seeds("srv:_patchbay._tcp.example.com@" + dns.address())))
                    .containsExactly("127.0.0.1:4711", "127.0.0.2:4711");
        }
    }

    @Test
    void rereadsSeedFileOnEveryLookup() throws Exception {
        Path file = directory.resolve("seeds");
        SeedList seeds = seeds("file:seeds");
        assertThat(resolve(seeds)).isEmpty();

        Files.writeString(file, "# two\n127.0.0.1:1\n\n127.0.0.1:2 # the second\n");
        assertThat(resolve(seeds)).containsExactly("127.0.0.1:1", "127.0.0.1:2");
        Files.writeString(file, "127.0.0.1:3");
        assertThat(resolve(seeds)).containsExactly("127.0.0.1:3");
    }

    @Test
    @Tag("slow")
    void discoversNodesThroughSrvRecordAndUpdatedFile() throws Exception {
        Path file = Files.createFile(directory.resolve("seeds"));
        try (var a = new ClusterNodeFixture(directory, "a");
                var b = new ClusterNodeFixture(directory, "b");
                var dns = new FakeDnsServer(TestNames.HOST, HostPortFormat.port(a.address()));
                var c =
                        new ClusterNodeFixture(
                                directory,
                                "c",
                                "seeds",
                                "srv:nodes@" + dns.address() + ",file:" + file)) {
            c.awaitReachable(a);

            Files.writeString(file, b.address());

            c.awaitReachable(a, b);
        }
    }
}
