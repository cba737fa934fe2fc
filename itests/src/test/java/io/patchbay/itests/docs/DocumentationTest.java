package io.patchbay.itests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

class DocumentationTest {
    private static final Path ROOT = Path.of("..");
    private static final Path DOCS = ROOT.resolve("distribution/docs");
    private static final String INDEX = "README.md";
    private static final Pattern NAVIGATION_ENTRY = Pattern.compile("(?m)^ +- .*: (\\S+\\.md)$");

    @Test
    void everyRelativeLinkAndAnchorResolves() throws IOException {
        assertThat(new LinkChecker(ROOT, "distribution/docs").check()).isEmpty();
    }

    @Test
    void everyPageIsInIndexAndNavigation() throws IOException {
        List<String> pages = pagesBelow(DOCS);
        String navigation = Files.readString(ROOT.resolve("distribution/mkdocs.yml"));

        assertThat(indexLinks(DOCS)).containsAll(pages);
        assertThat(NAVIGATION_ENTRY.matcher(navigation).results().map(entry -> entry.group(1)))
                .filteredOn(page -> !page.equals(INDEX))
                .containsExactlyInAnyOrderElementsOf(pages);
    }

    @Test
    void everyDecisionRecordIsInItsIndex() throws IOException {
        Path decisions = ROOT.resolve("distribution/contributing/decisions");

        assertThat(indexLinks(decisions)).containsAll(pagesBelow(decisions));
    }

    /** Returns the relative paths of the pages below a directory, except its index. */
    private static List<String> pagesBelow(Path directory) throws IOException {
        return LinkChecker.markdownFiles(directory).stream()
                .map(page -> directory.relativize(page).toString())
                .filter(page -> !page.equals(INDEX))
                .toList();
    }

    private static List<String> indexLinks(Path directory) throws IOException {
        return MarkdownPage.parse(Files.readString(directory.resolve(INDEX))).links();
    }
}
