package io.patchbay.reference;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Checks or updates the generated blocks of the reference pages. The pages are committed, so that
 * they are also complete in the repository.
 *
 * <p>A block starts with {@code <!-- generated: REGEX -->} and contains the entries whose ID
 * matches the expression, except those in earlier blocks. Every entry must be in a block.
 */
public final class ReferencePages {
    private static final Pattern BLOCK =
            Pattern.compile("(?s)<!-- generated: (.*?) -->.*?<!-- end generated -->");

    private ReferencePages() {}

    /**
     * Exits with 1 if a page is out of date.
     *
     * @param arguments the directory of the pages, and {@code true} to update them instead
     */
    public static void main(String[] arguments) throws Exception {
        List<Path> outdated = check(Path.of(arguments[0]), Boolean.parseBoolean(arguments[1]));
        if (!outdated.isEmpty()) {
            outdated.forEach(page -> System.err.println("Out of date: " + page.toAbsolutePath()));
            System.err.println("Run: mvn -B -Dmaven.test.skip -Dsamples.update package");
            System.exit(1);
        }
    }

    /** Returns the pages that remain out of date. Writes only if {@code update} is set. */
    static List<Path> check(Path directory, boolean update) throws Exception {
        var pages = new TreeMap<String, List<ReferenceEntry>>();
        pages.put("configuration.md", ConfigurationReference.entries());
        pages.put("metrics.md", MetricsReference.entries());
        pages.put("cli.md", CliReference.entries());
        pages.put("admin-api.md", AdminApiReference.entries());
        pages.put("management.md", ManagementReference.entries());
        var outdated = new ArrayList<Path>();
        for (var entries : pages.entrySet()) {
            Path page = directory.resolve(entries.getKey());
            String current = generate(page, entries.getValue());
            if (current.equals(Files.readString(page))) {
                continue;
            }
            if (update) {
                Files.writeString(page, current);
                System.out.println("Updated " + page);
            } else {
                outdated.add(page);
            }
        }
        return outdated;
    }

    private static String generate(Path page, List<ReferenceEntry> entries) throws IOException {
        var remaining = new ArrayList<>(entries);
        String previous = Files.readString(page);
        String current = BLOCK.matcher(previous).replaceAll(block -> render(block, remaining));
        if (!remaining.isEmpty()) {
            throw new IllegalStateException(
                    "%s needs a block for %s".formatted(page, remaining.getFirst().id()));
        }
        return current;
    }

    private static String render(MatchResult block, List<ReferenceEntry> remaining) {
        String selector = block.group(1);
        List<ReferenceEntry> selected =
                remaining.stream().filter(entry -> entry.id().matches(selector)).toList();
        if (selected.isEmpty()) {
            throw new IllegalStateException("No entry matches the block " + selector);
        }
        remaining.removeAll(selected);
        String content =
                selected.stream().map(ReferenceEntry::markdown).collect(Collectors.joining());
        return Matcher.quoteReplacement(
                "<!-- generated: %s -->\n\n%s%s\n\n<!-- end generated -->"
                        .formatted(selector, selected.getFirst().header(), content.strip()));
    }
}
