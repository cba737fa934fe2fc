package io.patchbay.core.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.From;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Compares the registry with a linear-search reference model. */
class MatchingTest {
    private record Pattern(MatchPolicy match, String text) {
        boolean matches(String uri) {
            return switch (match) {
                case EXACT -> uri.equals(text);
                case PREFIX -> uri.startsWith(text);
                case WILDCARD -> matches(text.split("\\.", -1), uri.split("\\.", -1));
            };
        }

        private static boolean matches(String[] pattern, String[] uri) {
            boolean matches = pattern.length == uri.length;
            for (int i = 0; i < pattern.length && matches; i++) {
                matches = pattern[i].isEmpty() || pattern[i].equals(uri[i]);
            }
            return matches;
        }

        /** Returns the number of literal components before each wildcard and after the last. */
        List<Integer> literalRuns() {
            var runs = new ArrayList<Integer>();
            int run = 0;
            for (String component : text.split("\\.", -1)) {
                if (component.isEmpty()) {
                    runs.add(run);
                    run = 0;
                } else {
                    run++;
                }
            }
            runs.add(run);
            return runs;
        }
    }

    private record Step(Pattern pattern, boolean adds) {}

    @Provide
    Arbitrary<String> uris() {
        return text("a", "b", "a日", "component");
    }

    @Provide
    Arbitrary<Step> steps() {
        Arbitrary<Pattern> patterns =
                Combinators.combine(
                                Arbitraries.of(MatchPolicy.class),
                                text("a", "b", "a日", "component", ""))
                        .as(Pattern::new);
        return Combinators.combine(patterns, Arbitraries.of(true, true, false)).as(Step::new);
    }

    private static Arbitrary<String> text(String... components) {
        return Arbitraries.of(components)
                .list()
                .ofMinSize(1)
                .ofMaxSize(5)
                .map(list -> String.join(".", list));
    }

    @Property(tries = 100, seed = "1")
    @Tag("slow")
    void matchesSameEntriesAsLinearSearch(
            @ForAll List<@From("steps") Step> steps, @ForAll List<@From("uris") String> uris) {
        var registry = new UriRegistry<Pattern>(Uri.of("realm1"));
        Set<Pattern> model = new HashSet<>();
        for (Step step : steps) {
            apply(registry, step.pattern, step.adds);
            boolean unused = step.adds ? model.add(step.pattern) : model.remove(step.pattern);
            for (String uri : uris) {
                assertThat(matching(registry, uri))
                        .containsExactlyInAnyOrderElementsOf(matching(model, uri));
                assertThat(registry.bestMatch(Uri.of(uri))).isEqualTo(best(model, uri));
            }
        }
        assertThat(registry.size()).isEqualTo(model.size());
        for (Pattern pattern : model) {
            assertThat(registry.find(pattern.match, Uri.of(pattern.text))).isEqualTo(pattern);
        }
    }

    @Property(seed = "1")
    void matchPoliciesAgreeWithReferenceModel(
            @ForAll @From("steps") Step step, @ForAll @From("uris") String uri) {
        Pattern pattern = step.pattern;

        assertThat(pattern.match.matches(Uri.of(pattern.text), Uri.of(uri)))
                .isEqualTo(pattern.matches(uri));
    }

    @Example
    void findsStableEntriesDuringConcurrentWrites() throws InterruptedException {
        var registry = new UriRegistry<Pattern>(Uri.of("realm1"));
        List<Pattern> permanent =
                List.of(
                        new Pattern(MatchPolicy.EXACT, "a.b.c.d"),
                        new Pattern(MatchPolicy.PREFIX, "a.b"),
                        new Pattern(MatchPolicy.PREFIX, ""),
                        new Pattern(MatchPolicy.WILDCARD, "a..c."),
                        new Pattern(MatchPolicy.WILDCARD, "..."));
        permanent.forEach(pattern -> apply(registry, pattern, true));
        var done = new AtomicBoolean();
        var writer = new Thread(() -> churn(registry, permanent, done));
        writer.start();

        while (!done.get()) {
            assertThat(matching(registry, "a.b.c.d")).containsAll(permanent);
            assertThat(registry.bestMatch(Uri.of("a.b.c.d"))).isEqualTo(permanent.get(0));
        }
        writer.join();

        assertThat(registry.size()).isEqualTo(permanent.size());
        assertThat(matching(registry, "a.b.c.d")).containsExactlyInAnyOrderElementsOf(permanent);
    }

    private static void churn(
            UriRegistry<Pattern> registry, List<Pattern> permanent, AtomicBoolean done) {
        var random = new Random(7);
        Set<Pattern> added = new HashSet<>();
        List<String> texts =
                List.of("a", "a.b.c.d", "a.b.c", ".b.c.d", "a...", "..c.d", "...d", "z");
        for (int i = 0; i < 200_000; i++) {
            var pattern =
                    new Pattern(
                            MatchPolicy.values()[random.nextInt(3)],
                            texts.get(random.nextInt(texts.size())));
            if (!permanent.contains(pattern)) {
                boolean adds = added.add(pattern) || !added.remove(pattern);
                apply(registry, pattern, adds);
            }
        }
        added.forEach(pattern -> apply(registry, pattern, false));
        done.set(true);
    }

    private static void apply(UriRegistry<Pattern> registry, Pattern pattern, boolean adds) {
        registry.compute(
                pattern.match, Uri.of(pattern.text), (entry, ids) -> adds ? pattern : null);
    }

    private static List<Pattern> matching(UriRegistry<Pattern> registry, String uri) {
        var found = new ArrayList<Pattern>();
        registry.forEachMatch(Uri.of(uri), found::add);
        return found;
    }

    private static Set<Pattern> matching(Set<Pattern> model, String uri) {
        return model.stream().filter(pattern -> pattern.matches(uri)).collect(Collectors.toSet());
    }

    private static @Nullable Pattern best(Set<Pattern> model, String uri) {
        Optional<Pattern> best =
                matching(model, uri).stream()
                        .max(
                                Comparator.comparing(Pattern::match, Comparator.reverseOrder())
                                        .thenComparing(MatchingTest::precedence));
        return best.orElse(null);
    }

    private static int precedence(Pattern first, Pattern second) {
        if (first.match != MatchPolicy.WILDCARD) {
            return Integer.compare(first.text.length(), second.text.length());
        }
        List<Integer> runs = first.literalRuns();
        List<Integer> otherRuns = second.literalRuns();
        for (int i = 0; i < Math.min(runs.size(), otherRuns.size()); i++) {
            int difference = runs.get(i) - otherRuns.get(i);
            if (difference != 0) {
                return difference;
            }
        }
        return 0;
    }
}
