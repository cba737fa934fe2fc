package io.patchbay.itests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tests that no metric has a label whose values grow with the sessions, users, routes or requests.
 * The reference lists all metrics, because it is generated from the code.
 */
class MetricLabelsTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\| \\w+ \\| (.*?) \\|");
    private static final Pattern LABEL = Pattern.compile("\\w+");

    /** The values are constants in the code or in a protocol. */
    private static final String CONSTANT =
            "action area code direction gc kind map match method operation outcome pool protocol quota reason result scope"
                    + " severity state status transport type";

    /** The values name what an operator has configured or installed. */
    private static final String CONFIGURED =
            "api certificate connection disk link listener mapping name node provides realm relay route rule"
                    + " subject vendor version";

    /** The values beyond a fixed number are reported as {@code _other}. */
    private static final String LIMITED = "error";

    static Stream<Arguments> metrics() throws IOException {
        String reference = Files.readString(Path.of("../distribution/docs/reference/metrics.md"));
        return ROW.matcher(reference)
                .results()
                .map(row -> Arguments.of(row.group(1), words(row.group(2))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("metrics")
    void hasOnlyLabelsWithBoundedValues(String metric, List<String> labels) {
        assertThat(labels)
                .as(
                        "the labels of %s; add a new one to this test if clients cannot create its values",
                        metric)
                .isSubsetOf(words(String.join(" ", CONSTANT, CONFIGURED, LIMITED)));
    }

    private static List<String> words(String text) {
        return LABEL.matcher(text).results().map(word -> word.group()).toList();
    }
}
