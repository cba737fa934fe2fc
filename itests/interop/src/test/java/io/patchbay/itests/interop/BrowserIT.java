package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

class BrowserIT {
    @Test
    void evaluatesScriptInPage(@TempDir Path folder) {
        try (Browser browser = Browser.start(folder)) {
            browser.open("data:text/html,<title>hello</title>");

            assertThat(browser.evaluate("Promise.resolve(document.title)").asText())
                    .isEqualTo("hello");
        }
    }
}
