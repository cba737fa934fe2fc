package io.patchbay.itests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.SourceTree;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Checks that the messages in {@code docs/guides/troubleshooting.md} exist in the sources. */
class TroubleshootingPageTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern QUOTATION =
            Pattern.compile("(?s)```text\n(.*?)```|\n\\| `([a-z]+[ ,][^`]*)` \\|");
    private static final Pattern CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");

    @Test
    void everyQuotedMessageExistsInTheSources() throws IOException {
        String page = Files.readString(ROOT.resolve("distribution/docs/guides/troubleshooting.md"));
        List<String> messages =
                QUOTATION
                        .matcher(page)
                        .results()
                        .flatMap(it -> (it.group(1) == null ? it.group(2) : it.group(1)).lines())
                        .toList();
        List<String> lines = linesWithStrings();

        assertThat(messages).contains("Login failed", "unknown user");
        assertThat(messages)
                .filteredOn(
                        message -> {
                            String[] parts = message.split(" ?… ?");
                            return lines.stream().noneMatch(line -> containsInOrder(line, parts));
                        })
                .as("quoted messages that no source file contains")
                .isEmpty();
    }

    private static boolean containsInOrder(String line, String[] parts) {
        int position = 0;
        for (String part : parts) {
            position = line.indexOf(part, position);
            if (position < 0) {
                return false;
            }
            position += part.length();
        }
        return true;
    }

    /** Returns the source lines from their first quote on, with concatenated literals joined. */
    private static List<String> linesWithStrings() throws IOException {
        var files = new ArrayList<>(List.of(ROOT.resolve("distribution/src/main/bin/patchbay")));
        files.addAll(SourceTree.sources("main"));
        var lines = new ArrayList<String>();
        for (Path file : files) {
            CONCATENATION
                    .matcher(Files.readString(file))
                    .replaceAll("")
                    .lines()
                    .filter(line -> line.contains("\""))
                    .forEach(line -> lines.add(line.substring(line.indexOf('"'))));
        }
        return lines;
    }
}
