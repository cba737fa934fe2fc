package io.patchbay.itests.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds broken relative links and anchors in the Markdown files below a directory. */
final class LinkChecker {
    private final Path root;
    private final Path site;
    private final Map<Path, MarkdownPage> pages = new HashMap<>();

    /**
     * @param site the directory that MkDocs renders, relative to the root
     */
    LinkChecker(Path root, String site) {
        this.root = root.toAbsolutePath().normalize();
        this.site = this.root.resolve(site);
    }

    /** Returns the Markdown files below a directory, except build output and hidden files. */
    static List<Path> markdownFiles(Path directory) throws IOException {
        var result = new ArrayList<Path>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                String name = entry.getFileName().toString();
                if (name.endsWith(".md")) {
                    result.add(entry);
                } else if (!name.matches("target|node_modules|[.].*") && Files.isDirectory(entry)) {
                    result.addAll(markdownFiles(entry));
                }
            }
        }
        return result;
    }

    /** Returns one message for each broken link. */
    List<String> check() throws IOException {
        var problems = new ArrayList<String>();
        for (Path file : markdownFiles(root)) {
            for (String link : page(file).links()) {
                check(file, link)
                        .map(
                                problem ->
                                        "%s: %s: %s"
                                                .formatted(root.relativize(file), link, problem))
                        .ifPresent(problems::add);
            }
        }
        return problems;
    }

    private Optional<String> check(Path file, String link) {
        if (link.matches("[a-z]+:.*")) {
            return Optional.empty();
        }
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? file : file.resolveSibling(parts[0]).normalize();
        boolean isOnSite = file.startsWith(site);
        if (!target.startsWith(root) || !Files.exists(target)) {
            return Optional.of("no such file");
        }
        if (isOnSite && (!target.startsWith(site) || Files.isDirectory(target))) {
            return Optional.of("not a file of the site");
        }
        if (parts.length == 1 || !target.toString().endsWith(".md")) {
            return Optional.empty();
        }
        if (!page(target).gitHubAnchors().contains(parts[1])) {
            return Optional.of("no such heading");
        }
        if (isOnSite && !page(target).mkDocsAnchors().contains(parts[1])) {
            return Optional.of("MkDocs gives this heading another anchor");
        }
        return Optional.empty();
    }

    private MarkdownPage page(Path file) {
        return pages.computeIfAbsent(file, LinkChecker::parse);
    }

    private static MarkdownPage parse(Path file) {
        try {
            return MarkdownPage.parse(Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
