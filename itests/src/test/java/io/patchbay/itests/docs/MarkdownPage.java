package io.patchbay.itests.docs;

import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Code;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The links of a Markdown document and the anchors of its headings. GitHub and MkDocs derive
 * different anchors from repeated headings, repeated separators and non-ASCII letters.
 */
record MarkdownPage(List<String> links, Set<String> gitHubAnchors, Set<String> mkDocsAnchors) {
    static MarkdownPage parse(String markdown) {
        var page = new MarkdownPage(new ArrayList<>(), new HashSet<>(), new HashSet<>());
        Parser.builder().build().parse(markdown).accept(new Collector(page));
        return page;
    }

    private void addHeading(String heading) {
        String text = heading.toLowerCase(Locale.ROOT);
        addUnique(gitHubAnchors, text.replaceAll("(?U)[^\\w -]", "").replace(' ', '-'), "-");
        String ascii = Normalizer.normalize(text, Normalizer.Form.NFKD).replaceAll("[^\\w -]", "");
        addUnique(mkDocsAnchors, ascii.strip().replaceAll("[ -]+", "-"), "_");
    }

    private static void addUnique(Set<String> anchors, String slug, String separator) {
        String anchor = slug;
        for (int i = 1; !anchors.add(anchor); i++) {
            anchor = slug + separator + i;
        }
    }

    private static final class Collector extends AbstractVisitor {
        private final MarkdownPage page;
        private final StringBuilder text = new StringBuilder();

        Collector(MarkdownPage page) {
            this.page = page;
        }

        @Override
        public void visit(Heading heading) {
            text.setLength(0);
            visitChildren(heading);
            page.addHeading(text.toString());
        }

        @Override
        public void visit(Text node) {
            text.append(node.getLiteral());
        }

        @Override
        public void visit(Code node) {
            text.append(node.getLiteral());
        }

        @Override
        public void visit(Link link) {
            page.links.add(link.getDestination());
            visitChildren(link);
        }

        @Override
        public void visit(Image image) {
            page.links.add(image.getDestination());
        }
    }
}
