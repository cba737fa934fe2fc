package io.patchbay.itests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class LinkCheckerTest {
    @Test
    void reportsLinksThatBreakOnGitHubOrOnTheSite(@TempDir Path root) throws IOException {
        Files.writeString(
                root.resolve("README.md"), "[ok](docs/a.md#in--out) [x](docs/a.md#in-out)");
        Files.writeString(
                Files.createDirectory(root.resolve("docs")).resolve("a.md"),
                """
                # The `a.b-<name>` file
                ## In & out
                ```sh
                # comment [ignored](missing.md)
                ```
                [ok](#the-ab-name-file) [ok](https://example.com/missing.md)
                [x](#comment) [x](#in--out) ![x](missing.png) [x](../README.md)
                """);

        assertThat(new LinkChecker(root, "docs").check())
                .containsExactly(
                        "README.md: docs/a.md#in-out: no such heading",
                        "docs/a.md: #comment: no such heading",
                        "docs/a.md: #in--out: MkDocs gives this heading another anchor",
                        "docs/a.md: missing.png: no such file",
                        "docs/a.md: ../README.md: not a file of the site");
    }
}
