package io.patchbay.store.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

import java.util.HashSet;
import java.util.Set;

/** Tests {@link LongRangeSet} against a set of integers. */
class LongRangeSetTest {
    private static LongRangeSet ranges(Set<Integer> numbers) {
        LongRangeSet ranges = LongRangeSet.EMPTY;
        for (int number : numbers) {
            ranges = ranges.with(LongRangeSet.of(number, number));
        }
        return ranges;
    }

    @Property(seed = "1")
    void matchesSetSemantics(
            @ForAll @Size(max = 12) Set<@IntRange(min = 1, max = 20) Integer> first,
            @ForAll @Size(max = 12) Set<@IntRange(min = 1, max = 20) Integer> second) {
        var union = new HashSet<>(first);
        union.addAll(second);
        var difference = new HashSet<>(first);
        difference.removeAll(second);

        assertThat(ranges(first).with(ranges(second))).isEqualTo(ranges(union));
        assertThat(ranges(first).without(ranges(second))).isEqualTo(ranges(difference));
        assertThat(ranges(first).containsAll(ranges(second))).isEqualTo(first.containsAll(second));
        for (int i = 1; i <= 20; i++) {
            assertThat(ranges(first).contains(i)).isEqualTo(first.contains(i));
        }
    }

    @Property(seed = "1")
    void roundTripsThroughEncoding(
            @ForAll @Size(max = 12) Set<@IntRange(min = 1, max = 500) Integer> numbers) {
        byte[] packed = new ReplicaDataEncoder().writeRanges(ranges(numbers)).toByteArray();

        assertThat(new ReplicaDataDecoder(packed, 0, packed.length).readRanges())
                .isEqualTo(ranges(numbers));
    }
}
