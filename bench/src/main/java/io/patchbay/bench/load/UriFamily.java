package io.patchbay.bench.load;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Generates numbered patterns for a match policy and, for each, a URI that matches only that
 * pattern.
 */
enum UriFamily {
    EXACT {
        @Override
        String pattern(int index) {
            return "com.bench.d%d.obj%07d.op".formatted(index % DOMAINS, index);
        }

        @Override
        String matchingUri(int index) {
            return pattern(index);
        }
    },
    PREFIX {
        @Override
        String pattern(int index) {
            return "com.bench.d%d.obj%07d".formatted(index % DOMAINS, index);
        }

        @Override
        String matchingUri(int index) {
            return pattern(index) + ".sub.op";
        }
    },
    WILDCARD {
        @Override
        String pattern(int index) {
            return "com.bench..obj%07d..op".formatted(index);
        }

        @Override
        String matchingUri(int index) {
            return "com.bench.any%d.obj%07d.mid.op".formatted(index % DOMAINS, index);
        }
    };

    private static final int DOMAINS = 97;

    /** Returns the SUBSCRIBE or REGISTER options. */
    Map<String, Object> options() {
        return this == EXACT ? Map.of() : Map.of("match", LoadOptions.lowerCaseName(this));
    }

    abstract String pattern(int index);

    /** Returns a URI that matches only the pattern with this index. */
    abstract String matchingUri(int index);

    List<String> matchingUris(int count) {
        return IntStream.range(0, count).mapToObj(this::matchingUri).toList();
    }
}
