package io.patchbay.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.spi.cluster.ProtocolVersions;
import io.patchbay.spi.store.Change;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The frames or records of one protocol as a release has encoded them. They are kept in {@code
 * itests/compatibility/vN/}, one per line as a name and hexadecimal bytes. With {@code
 * -Dsamples.update}, the tests replace the samples of the newest protocol version.
 */
public record FrozenSamples(String protocol) {
    private static final Path DIRECTORY = Path.of("itests", "compatibility");
    private static final int NEWEST = ProtocolVersions.SUPPORTED.newest();

    /** Produces samples with the current code. */
    public interface Recorder {
        Map<String, byte[]> record() throws Exception;
    }

    /** Writes records with the current code. */
    public interface Writer {
        void write(MemoryStore store) throws Exception;
    }

    /** Returns the samples of each supported version, in their recorded order, the newest last. */
    public List<Map<String, byte[]>> ofSupportedVersions() {
        return IntStream.rangeClosed(ProtocolVersions.SUPPORTED.oldest(), NEWEST)
                .mapToObj(this::read)
                .toList();
    }

    /** Replaces the newest samples if that was requested. */
    public void updateOnRequest(Recorder recorder) throws Exception {
        if (System.getProperty("samples.update") != null) {
            var lines = new ArrayList<String>();
            recorder.record()
                    .forEach(
                            (name, data) -> lines.add(name + " " + HexFormat.of().formatHex(data)));
            Files.createDirectories(file(NEWEST).getParent());
            Files.write(file(NEWEST), lines);
        }
    }

    /** Returns the records of a store as samples, each named by its map and key. */
    public static Map<String, byte[]> samplesOf(MemoryStore store) {
        var samples = new TreeMap<String, byte[]>();
        for (String map : store.maps()) {
            store.map(map)
                    .forEach(
                            "",
                            (key, value) ->
                                    samples.put(map + " " + URLEncoder.encode(key, UTF_8), value));
        }
        return samples;
    }

    /** Reverses {@link #samplesOf}, and skips the samples whose name has no key. */
    public static MemoryStore storeOf(Map<String, byte[]> samples) {
        var changes = new ArrayList<Change>();
        samples.forEach(
                (name, value) -> {
                    String[] parts = name.split(" ", 2);
                    if (parts.length == 2) {
                        changes.add(
                                Change.put(parts[0], URLDecoder.decode(parts[1], UTF_8), value));
                    }
                });
        var store = new MemoryStore();
        store.commit(changes);
        return store;
    }

    /**
     * Returns a store with the records of each supported version.
     *
     * @param writer writes the newest records to an empty store, if an update was requested
     */
    public List<MemoryStore> stores(Writer writer) throws Exception {
        updateOnRequest(
                () -> {
                    var store = new MemoryStore();
                    writer.write(store);
                    return samplesOf(store);
                });
        return ofSupportedVersions().stream().map(FrozenSamples::storeOf).toList();
    }

    /** Asserts that the current code produces exactly the newest samples. */
    public void assertUnchanged(Map<String, byte[]> current) throws Exception {
        updateOnRequest(() -> new TreeMap<>(current));
        assertThat(toHex(current))
                .as("%s; see \"Changing what nodes exchange\" in CONTRIBUTING.md", file(NEWEST))
                .isEqualTo(toHex(read(NEWEST)));
    }

    private static Map<String, String> toHex(Map<String, byte[]> samples) {
        var hex = new TreeMap<String, String>();
        samples.forEach((name, data) -> hex.put(name, HexFormat.of().formatHex(data)));
        return hex;
    }

    private Map<String, byte[]> read(int version) {
        var samples = new LinkedHashMap<String, byte[]>();
        try {
            for (String line : Files.readAllLines(file(version))) {
                int end = line.lastIndexOf(' ');
                samples.put(
                        line.substring(0, end), HexFormat.of().parseHex(line.substring(end + 1)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return samples;
    }

    private Path file(int version) {
        return SourceTree.root()
                .resolve(DIRECTORY)
                .resolve("v" + version)
                .resolve(protocol + ".txt");
    }
}
