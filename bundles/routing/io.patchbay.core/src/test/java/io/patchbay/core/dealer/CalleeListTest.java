package io.patchbay.core.dealer;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

class CalleeListTest {
    @Test
    void behavesLikeAListWhileItGrowsAndShrinks() {
        try (var kit = new RouterKit()) {
            long id = kit.join().register("work");
            Callee template = kit.realm().dealer().registry().get(id).callees().getFirst();
            RegisterOptions options = RegisterOptions.of(Dict.EMPTY);
            var random = new Random(1);
            List<Callee> expected = new ArrayList<>();
            CalleeList list = CalleeList.EMPTY;

            int steps = 16 * CalleeList.MAX_CHUNK_SIZE;
            for (int step = 0; step < steps; step++) {
                int additionsInTen = step < steps / 2 ? 8 : 1;
                if (expected.isEmpty() || random.nextInt(10) < additionsInTen) {
                    expected.add(
                            new Callee(template.registration(), template.state(), options, false));
                    list = list.with(expected.getLast());
                } else {
                    Callee leaving = expected.remove(random.nextInt(expected.size()));
                    list = list.without(leaving).without(leaving);
                }
                if (step % 100 == 0) {
                    assertThat(List.copyOf(list)).isEqualTo(expected);
                }
            }
        }
    }
}
