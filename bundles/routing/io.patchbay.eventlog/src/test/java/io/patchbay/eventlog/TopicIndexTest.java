package io.patchbay.eventlog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class TopicIndexTest {
    private static final int EVENTS = 20_000;

    @TempDir Path directory;
    private final IndexMemory memory = new IndexMemory(32 << 10);

    /** The key of the event at each offset. The first key fills several pages. */
    private final int[] keys =
            new Random(1)
                    .ints(EVENTS, -4000, 8000)
                    .map(topic -> 1 + Math.max(0, topic) * 250_000)
                    .toArray();

    private void fill(TopicIndex index) {
        for (int offset = (int) index.end(); offset < EVENTS; offset++) {
            index.add(new int[] {keys[offset]}, offset, offset + 1L);
            memory.enforceLimit();
        }
    }

    private List<Integer> offsetsOf(int key) {
        return IntStream.range(0, EVENTS).filter(offset -> keys[offset] == key).boxed().toList();
    }

    private static List<Integer> candidates(TopicIndex index, int key) {
        TopicIndex.Lookup lookup = index.lookUp(key);
        return Stream.iterate(
                        lookup.next(0),
                        offset -> offset < EVENTS,
                        offset -> lookup.next(offset + 1))
                .map(Long::intValue)
                .toList();
    }

    @Test
    void findsEventsInMemoryAndOnDisk() throws IOException {
        try (var index = new TopicIndex(directory, memory)) {
            fill(index);
            index.truncate(EVENTS / 2);
            fill(index);

            assertThat(LogDirectory.list(directory)).hasSizeGreaterThan(2);
            IntStream.concat(
                            IntStream.of(2, Integer.MAX_VALUE),
                            IntStream.of(keys).distinct().limit(500))
                    .forEach(key -> assertThat(candidates(index, key)).isEqualTo(offsetsOf(key)));
        }
    }

    @ParameterizedTest
    @EnumSource
    void skipsNoEventIfFileIsDamaged(FileFault fault) throws IOException {
        try (var index = new TopicIndex(directory, memory)) {
            fill(index);
            fault.apply(LogDirectory.list(directory).get(1));

            for (int offset = 0; index.end() == EVENTS; offset++) {
                assertThat(
                                Set.copyOf(candidates(index, keys[offset]))
                                        .containsAll(offsetsOf(keys[offset])))
                        .isTrue();
            }
            fill(index);
            assertThat(candidates(index, 1)).isEqualTo(offsetsOf(1));
        }
    }

    @Test
    void excludesNoEvictedKeyWhenMemoryIsShort() {
        try (var evicted = new EvictedTopics(directory.resolve("evicted"), memory, 0)) {
            for (int offset = 0; offset < EVENTS; offset++) {
                evicted.add(new int[] {keys[offset]}, 1, offset, offset + 1L);
                memory.enforceLimit();
            }

            assertThat(
                            IntStream.range(0, EVENTS)
                                    .filter(
                                            offset ->
                                                    evicted.excludes(
                                                            keys[offset], 1, offset, EVENTS)))
                    .isEmpty();
            assertThat(evicted.excludes(2, 1, EVENTS - 500, EVENTS)).isTrue();
            assertThat(evicted.encodedBytes()).isLessThan(32 << 10);
        }
    }
}
