package io.patchbay.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.testsupport.SourceTree;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** A bundle that keeps data on a node must take part in its decommissioning. */
class DataHoldersTest {
    private static List<String> find(String regex) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        var found = new ArrayList<String>();
        for (Path file : SourceTree.sources("main")) {
            String bundle = file.toString().replaceFirst(".*/([^/]+)/src/main/.*", "$1");
            pattern.matcher(Files.readString(file))
                    .results()
                    .forEach(
                            match ->
                                    found.add(
                                            bundle
                                                    + " "
                                                    + match.group(1).toUpperCase(Locale.ROOT)));
        }
        return found;
    }

    @Test
    void everyKindAndEveryJournalHasHolder() throws IOException {
        List<String> holders = find("(?:return |DataHolder.of\\(\\s*)DataHolder.Kind.(\\w+)");

        assertThat(holders)
                .extracting(holder -> DataHolder.Kind.valueOf(holder.split(" ", 2)[1]))
                .containsExactlyInAnyOrder(DataHolder.Kind.values());
        // The name of the catalog tells that a stopped bundle has data.
        assertThat(find("data/catalog/(\\w+)"))
                .hasSameSizeAs(find("new (DataCatalog)\\("))
                .isSubsetOf(holders);
        assertThat(find("import io.patchbay.journal.Journal;()"))
                .isSubsetOf(find("CopyCheck checkCopies()\\(\\)"));
        assertThat(find("import io.patchbay.journal.Journal;()"))
                .isNotEmpty()
                .allMatch(bundle -> holders.stream().anyMatch(holder -> holder.startsWith(bundle)));
    }
}
