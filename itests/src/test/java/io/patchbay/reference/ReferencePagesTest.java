package io.patchbay.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.SourceTree;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

@Tag("slow")
class ReferencePagesTest {
    private static final Path PAGES = SourceTree.root().resolve("distribution/docs/reference");

    @Test
    void rewritesOutdatedPageOnlyOnRequest(@TempDir Path copy) throws Exception {
        try (var pages = Files.newDirectoryStream(PAGES, "*.md")) {
            for (Path page : pages) {
                Files.copy(page, copy.resolve(page.getFileName()));
            }
        }
        Path page = copy.resolve("cli.md");
        String current = Files.readString(page);
        String outdated = current.replace("<!-- end generated", "removed\n<!-- end generated");
        Files.writeString(page, outdated);

        assertThat(ReferencePages.check(copy, false)).contains(page);
        assertThat(page).hasContent(outdated);

        assertThat(ReferencePages.check(copy, true)).isEmpty();
        assertThat(page).hasContent(current);
    }
}
