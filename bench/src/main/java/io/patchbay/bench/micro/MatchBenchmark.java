package io.patchbay.bench.micro;

import io.patchbay.core.registry.UriRegistry;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.Blackhole;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Measures URI matching in a small and a large registry. Each lookup targets a random entry and
 * uses a newly created URI, as the codec does on a cache miss. The cost of creating the URI is
 * subtracted.
 *
 * <p>Batches alternate between the two registries so that system noise affects both equally. The
 * results are in the auxiliary counters: the median nanoseconds per match for each size, and their
 * ratio.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 1, time = 10)
@Fork(
        value = 1,
        jvmArgsAppend = {
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UseCompactObjectHeaders",
            "-Xms24m"
        })
public class MatchBenchmark {
    /** Lookups per batch; enough to warm the CPU caches. */
    private static final int BATCH_SIZE = 500_000;

    private static final int SMALL_SIZE = 1_000;
    private static final int LARGE_SIZE = 100_000;

    /** A URI template with a number placeholder, optionally preceded by a domain placeholder. */
    private record UriTemplate(boolean hasDomain, String start, String middle, String end) {
        static UriTemplate of(String text) {
            int domain = text.indexOf('D');
            int number = text.indexOf('N');
            return new UriTemplate(
                    domain >= 0,
                    text.substring(0, Math.max(domain, 0)),
                    text.substring(domain + 1, number),
                    text.substring(number + 1));
        }

        /**
         * Builds a URI. Numbers have a fixed width, so both registries contain the same pattern
         * shapes.
         */
        Uri uri(int index, StringBuilder text) {
            text.setLength(0);
            text.append(start);
            if (hasDomain) {
                text.append(10 + index % 89);
            }
            text.append(middle).append(100_000 + index).append(end);
            return Uri.of(text.toString());
        }
    }

    /**
     * Templates for patterns and their matching URIs. {@code D} is one of 89 domains and {@code N}
     * is the entry number.
     */
    @SuppressWarnings("ImmutableEnumChecker") // records of strings are immutable
    enum PatternShape {
        EXACT("com.example.dD.deviceN.read", "com.example.dD.deviceN.read"),
        PREFIX_OF_FOUR("com.example.dD.deviceN.", "com.example.dD.deviceN.read"),
        PREFIX_OF_FIVE("com.example.dD.deviceN.sensor.", "com.example.dD.deviceN.sensor.read"),
        PREFIX_OF_THREE("com.example.deviceN.", "com.example.deviceN.read"),
        PREFIX_OF_TWO("com.deviceN.", "com.deviceN.read"),
        TWO_WILDCARDS("com.example..deviceN..read", "com.example.dD.deviceN.mid.read"),
        FIRST_WILDCARD("com.example..deviceN.read", "com.example.dD.deviceN.read"),
        OUTER_WILDCARDS("com..deviceN.", "com.dD.deviceN.mid"),
        LAST_WILDCARD("com.example.deviceN..read", "com.example.deviceN.mid.read");

        private final UriTemplate pattern;
        private final UriTemplate uri;

        PatternShape(String pattern, String uri) {
            this.pattern = UriTemplate.of(pattern);
            this.uri = UriTemplate.of(uri);
        }

        MatchPolicy match() {
            if (this == EXACT) {
                return MatchPolicy.EXACT;
            }
            return name().startsWith("PREFIX") ? MatchPolicy.PREFIX : MatchPolicy.WILDCARD;
        }
    }

    /** The distribution of match policies in the registry. */
    public enum Mix {
        /** 80 % exact, 10 % prefix, 10 % wildcard. */
        MIXED {
            @Override
            PatternShape shape(int index) {
                int next = index / 10 % 4;
                return switch (index % 10) {
                    case 0 -> SHAPES[1 + next];
                    case 1 -> SHAPES[5 + next];
                    default -> PatternShape.EXACT;
                };
            }
        },
        WILDCARD {
            @Override
            PatternShape shape(int index) {
                return SHAPES[5 + index % 4];
            }
        };

        private static final PatternShape[] SHAPES = PatternShape.values();

        abstract PatternShape shape(int index);
    }

    /** Auxiliary counters. JMH sums them across iterations. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class MatchCounters {
        private final List<Double> small = new ArrayList<>();
        private final List<Double> large = new ArrayList<>();

        @Setup(Level.Iteration)
        public void reset() {
            small.clear();
            large.clear();
        }

        void add(long baselineNanos, long smallNanos, long largeNanos) {
            small.add((smallNanos - baselineNanos) / (double) BATCH_SIZE);
            large.add((largeNanos - baselineNanos) / (double) BATCH_SIZE);
        }

        public double of1000() {
            return median(small);
        }

        public double of100000() {
            return median(large);
        }

        public double ratio() {
            return median(large) / median(small);
        }

        private static double median(List<Double> times) {
            return times.stream().sorted().skip(times.size() / 2).findFirst().orElse(Double.NaN);
        }
    }

    @Param public Mix mix = Mix.MIXED;

    private final UriRegistry<Uri> small = new UriRegistry<>(Uri.of("realm1"));
    private final UriRegistry<Uri> large = new UriRegistry<>(Uri.of("realm1"));
    private final SplittableRandom random = new SplittableRandom(1);
    private final StringBuilder text = new StringBuilder();

    @Setup
    public void prepare() {
        fill(small, SMALL_SIZE);
        fill(large, LARGE_SIZE);
    }

    private void fill(UriRegistry<Uri> registry, int entries) {
        for (int i = 0; i < entries; i++) {
            PatternShape shape = mix.shape(i);
            Uri pattern = shape.pattern.uri(i, text);
            registry.compute(shape.match(), pattern, (entry, ids) -> ids.create(id -> pattern));
        }
    }

    /** Returns a URI that matches a random entry. */
    private Uri uri(int entries) {
        int index = random.nextInt(entries);
        return mix.shape(index).uri.uri(index, text);
    }

    /** Measures the best-match lookup used for calls. */
    @Benchmark
    public void best(MatchCounters counters, Blackhole blackhole) {
        counters.add(
                measureUriCreation(blackhole),
                best(small, SMALL_SIZE, blackhole),
                best(large, LARGE_SIZE, blackhole));
    }

    private long best(UriRegistry<Uri> registry, int entries, Blackhole blackhole) {
        long start = System.nanoTime();
        for (int i = 0; i < BATCH_SIZE; i++) {
            blackhole.consume(registry.bestMatch(uri(entries)) != null);
        }
        return System.nanoTime() - start;
    }

    /** Measures the lookup of all matches used for publications. */
    @Benchmark
    public void all(MatchCounters counters, Blackhole blackhole) {
        counters.add(
                measureUriCreation(blackhole),
                all(small, SMALL_SIZE, blackhole),
                all(large, LARGE_SIZE, blackhole));
    }

    private long all(UriRegistry<Uri> registry, int entries, Blackhole blackhole) {
        long start = System.nanoTime();
        for (int i = 0; i < BATCH_SIZE; i++) {
            registry.forEachMatch(uri(entries), entry -> blackhole.consume(entry != null));
        }
        return System.nanoTime() - start;
    }

    private long measureUriCreation(Blackhole blackhole) {
        long start = System.nanoTime();
        for (int i = 0; i < BATCH_SIZE; i++) {
            blackhole.consume(uri(LARGE_SIZE));
        }
        return System.nanoTime() - start;
    }
}
