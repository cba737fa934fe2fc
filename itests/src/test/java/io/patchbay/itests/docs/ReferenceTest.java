package io.patchbay.itests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Checks that the generated blocks of the reference pages match the code. With {@code
 * -Ddocs.update}, rewrites them instead.
 *
 * <p>A block starts with {@code <!-- generated: REGEX -->} and contains the entries whose ID
 * matches the expression, except those in earlier blocks. Every entry must be in a block.
 */
class ReferenceTest {
    private static final Pattern BLOCK =
            Pattern.compile("(?s)<!-- generated: (.*?) -->.*?<!-- end generated -->");

    @Test
    void configurationReferenceMatchesComponents() throws Exception {
        check("configuration.md", ConfigurationReference.entries());
    }

    @Test
    void metricsReferenceMatchesMetricSources() throws Exception {
        check("metrics.md", MetricsReference.entries());
    }

    @Test
    void cliReferenceMatchesCommands() throws Exception {
        check("cli.md", CliReference.entries());
    }

    @Test
    void adminApiReferenceMatchesOpenApiDocument() throws Exception {
        check("admin-api.md", AdminApiReference.entries());
    }

    @Test
    void managementReferenceMatchesDeclaredOperations() throws Exception {
        check("management.md", ManagementReference.entries());
    }

    private static void check(String name, List<ReferenceEntry> entries) throws IOException {
        Path page = Path.of("../distribution/docs/reference", name);
        var remaining = new ArrayList<>(entries);
        String expected =
                BLOCK.matcher(Files.readString(page)).replaceAll(block -> render(block, remaining));
        assertThat(remaining)
                .extracting(ReferenceEntry::id)
                .as("entries that no marker in %s selects", name)
                .isEmpty();
        if (System.getProperty("docs.update") != null) {
            Files.writeString(page, expected);
        }
        assertThat(page)
                .as("%s is out of date; run ReferenceTest with -Ddocs.update", name)
                .hasContent(expected);
    }

    private static String render(MatchResult block, List<ReferenceEntry> remaining) {
        String selector = block.group(1);
        List<ReferenceEntry> selected =
                remaining.stream().filter(entry -> entry.id().matches(selector)).toList();
        assertThat(selected).as("entries that match %s", selector).isNotEmpty();
        remaining.removeAll(selected);
        String content =
                selected.stream().map(ReferenceEntry::markdown).collect(Collectors.joining());
        return Matcher.quoteReplacement(
                "<!-- generated: %s -->\n\n%s%s\n\n<!-- end generated -->"
                        .formatted(selector, selected.getFirst().header(), content.strip()));
    }
}
