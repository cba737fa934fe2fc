package io.patchbay.testsupport;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Values that cost much more than their encoded size. Each is within the limits of options. */
public enum ExpensiveValue {
    NESTED_LISTS,
    NESTED_MAPS,
    MANY_KEYS,
    MANY_NUMBERS,

    /** Upper case, so that matching without regard to case needs copies. */
    MANY_NAMES,

    /** Six bytes per character in JSON, and two on the heap. */
    ESCAPED_TEXT;

    /** Returns a new instance. */
    public Object create() {
        return switch (this) {
            case NESTED_LISTS -> Collections.nCopies(200, nest(List.of(), List::of));
            case NESTED_MAPS -> Collections.nCopies(70, nest(Map.of(), inner -> Map.of("", inner)));
            case MANY_KEYS ->
                    LongStream.range(0, 1500)
                            .boxed()
                            .collect(Collectors.toMap(i -> "_" + i, i -> true));
            case MANY_NUMBERS -> LongStream.range(1000, 6000).boxed().toList();
            case MANY_NAMES -> LongStream.range(0, 2500).mapToObj(i -> "N" + i).toList();
            case ESCAPED_TEXT -> "€" + "\1".repeat(10_000);
        };
    }

    private static Object nest(Object innermost, UnaryOperator<Object> wrapper) {
        return Stream.iterate(innermost, wrapper).skip(9).findFirst().orElseThrow();
    }
}
