package io.patchbay.core.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.Ids;

import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;

import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;

class IdBPlusTreeTest {
    private static final long STEP = Ids.MAX / 100;

    private final IdBPlusTree<Long> table = new IdBPlusTree<>();

    @Property(tries = 200, seed = "1")
    void behavesLikeTreeMap(
            @ForAll @Size(max = 10_000) List<@LongRange(min = Ids.MIN, max = Ids.MAX) Long> ids,
            @ForAll @LongRange(min = Ids.MIN, max = Ids.MAX) long first,
            @ForAll long order) {
        var actual = new IdBPlusTree<String>();
        var model = new TreeMap<Long, String>();

        for (int i = 0; i < ids.size(); i++) {
            long id = ids.get(i);
            String entry = "entry" + i;
            assertThat(actual.add(id, entry)).isEqualTo(model.putIfAbsent(id, entry) == null);
            if ((order >>> i % 64 & 1) == 0) {
                actual.remove(ids.get(i / 2));
                model.remove(ids.get(i / 2));
            }
        }

        assertThat(ids).allMatch(id -> actual.get(id) == model.get(id));
        assertThat(actual.from(first))
                .toIterable()
                .containsExactlyElementsOf(model.tailMap(first).values());
    }

    @Example
    void iteratorReturnsStableEntriesDespiteModification() {
        List<Long> stableIds = LongStream.range(0, 100).mapToObj(i -> i * STEP + 1).toList();
        stableIds.forEach(id -> table.add(id, id));
        Iterator<Long> iterator = table.from(Ids.MIN);
        for (int i = 0; i < 50; i++) {
            assertThat(iterator.next()).isEqualTo(stableIds.get(i));
        }

        for (long id = 2; id < 49 * STEP; id += STEP / 100) {
            table.add(id, id);
        }
        stableIds.subList(0, 50).forEach(table::remove);

        assertThat(iterator).toIterable().containsExactlyElementsOf(stableIds.subList(50, 100));
    }
}
