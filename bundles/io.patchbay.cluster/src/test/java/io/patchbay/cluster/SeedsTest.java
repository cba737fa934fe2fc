package io.patchbay.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

class SeedsTest {
    @TempDir Path folder;
    private final List<String> troubles = new ArrayList<>();

    private Seeds seeds(String... entries) {
        return new Seeds(List.of(entries), 18_086, folder);
    }

    private List<String> resolve(Seeds seeds) {
        return seeds.addresses(troubles::add).values().stream().flatMap(List::stream).toList();
    }

    @Test
    void allAddressesOfAHostAreSeeds() {
        assertThat(resolve(seeds(TestNames.HOST, TestNames.HOST + ":7")))
                .containsExactly(
                        "127.0.0.1:18086", "127.0.0.2:18086", "127.0.0.1:7", "127.0.0.2:7");
        assertThat(resolve(seeds("unknown.invalid"))).isEmpty();
        assertThat(troubles).containsExactly("unknown.invalid is not known");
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
    void whatCanBeNoSeedIsKnownAtOnce(String entry, boolean isValid) {
        assertThat(Seeds.isValid(entry)).isEqualTo(isValid);
    }

    @Test
    void aServiceOfTheDnsSaysHostAndPort() throws Exception {
        try (var dns = new ServiceRecords(TestNames.HOST, 4711)) {
            assertThat(resolve(seeds("srv:_patchbay._tcp.example.com@" + dns.address())))
                    .containsExactly("127.0.0.1:4711", "127.0.0.2:4711");
        }
    }

    @Test
    void aFileIsReadEachTime() throws Exception {
        Path file = folder.resolve("seeds");
        Seeds seeds = seeds("file:seeds");
        assertThat(resolve(seeds)).isEmpty();

        Files.writeString(file, "# two\n127.0.0.1:1\n\n127.0.0.1:2 # the second\n");
        assertThat(resolve(seeds)).containsExactly("127.0.0.1:1", "127.0.0.1:2");
        Files.writeString(file, "127.0.0.1:3");
        assertThat(resolve(seeds)).containsExactly("127.0.0.1:3");
    }

    @Test
    void aNodeFindsAnotherByAServiceAndOneThatAFileNamesLater() throws Exception {
        Path file = Files.createFile(folder.resolve("seeds"));
        try (var a = new StartedNode(folder, "a");
                var b = new StartedNode(folder, "b");
                var dns = new ServiceRecords(TestNames.HOST, Addresses.port(a.address()));
                var c =
                        new StartedNode(
                                folder,
                                "c",
                                "seeds",
                                "srv:nodes@" + dns.address() + ",file:" + file)) {
            c.awaitPresent(a);

            Files.writeString(file, b.address());

            c.awaitPresent(a, b);
        }
    }
}
