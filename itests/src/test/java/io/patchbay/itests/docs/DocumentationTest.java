package io.patchbay.itests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;

class DocumentationTest {
    private static final Path ROOT = Path.of("..");

    @Test
    void everyRelativeLinkAndAnchorResolves() throws IOException {
        assertThat(new LinkChecker(ROOT, "distribution/docs").check()).isEmpty();
    }
}
