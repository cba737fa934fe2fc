package io.patchbay.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the WAMP compliance table against the features that the router announces. */
class ComplianceTest {
    private static final Path ROOT = Path.of("../../..");
    private static final Path PAGE = ROOT.resolve("distribution/docs/reference/wamp-compliance.md");

    private final RouterKit kit = new RouterKit();

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    /** A row of a compliance table. */
    private record Row(
            String feature, String section, String announced, String tests, String state) {
        static Row of(String line) {
            String[] cells = line.substring(1).split("\\|");
            assertThat(cells).as(line).hasSize(5);
            return new Row(
                    cells[0].strip(),
                    cells[1].strip(),
                    cells[2].strip(),
                    cells[3].strip(),
                    cells[4].strip());
        }

        boolean isSupported() {
            return state.equals("supported");
        }
    }

    private static List<Row> rows() throws IOException {
        return Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("|") && !line.startsWith("|--"))
                .filter(line -> !line.startsWith("| Feature |"))
                .map(Row::of)
                .toList();
    }

    private static Stream<String> quoted(String cell) {
        return Pattern.compile("`([^`]+)`").matcher(cell).results().map(match -> match.group(1));
    }

    @Test
    void welcomeAnnouncesExactlyDocumentedFeatures() throws IOException {
        Set<String> listed =
                rows().stream()
                        .filter(Row::isSupported)
                        .flatMap(row -> quoted(row.announced))
                        .filter(name -> name.contains(".features."))
                        .collect(Collectors.toCollection(TreeSet::new));

        assertThat(announced()).isEqualTo(listed);
    }

    private Set<String> announced() {
        Dict roles = kit.connect().join(RouterKit.REALM).details().dict("roles");
        var announced = new TreeSet<String>();
        for (String role : roles.asMap().keySet()) {
            Dict features = roles.dict(role).dict("features");
            features.asMap().keySet().stream()
                    .filter(feature -> features.bool(feature, false))
                    .forEach(feature -> announced.add(role + ".features." + feature));
        }
        return announced;
    }

    @Test
    void everySupportedFeatureListsExistingTests() throws IOException {
        Set<String> tests = testClasses();

        assertThat(rows())
                .hasSizeGreaterThan(40)
                .allSatisfy(
                        row -> {
                            assertThat(row.state).as(row.feature).isIn("supported", "unspecified");
                            assertThat(row.section).as(row.feature).isNotEmpty();
                            List<String> listedTests = quoted(row.tests).toList();
                            assertThat(listedTests.isEmpty())
                                    .as(row.feature)
                                    .isEqualTo(!row.isSupported());
                            assertThat(tests).as(row.feature).containsAll(listedTests);
                        });
    }

    @Test
    void everyAnnouncedFeatureHasClusterTest() throws IOException {
        Set<String> tests = testClasses();

        assertThat(rows())
                .filteredOn(row -> row.announced.contains(".features."))
                .allSatisfy(
                        row ->
                                assertThat(quoted(row.tests).map(ComplianceTest::acrossNodes))
                                        .as(row.feature)
                                        .containsAnyElementsOf(tests));
    }

    private static String acrossNodes(String test) {
        return test.replaceFirst("Test$", "AcrossNodesTest");
    }

    private static Set<String> testClasses() throws IOException {
        var classes = new HashSet<String>();
        for (String folder : List.of("bundles", "itests")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
                files.map(file -> file.getFileName().toString())
                        .filter(name -> name.matches(".*(Test|IT)\\.java"))
                        .forEach(name -> classes.add(name.replace(".java", "")));
            }
        }
        return classes;
    }
}
