package io.patchbay.support.concurrent;

import static io.patchbay.spi.realm.RealmDirectory.MASTER;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

class FairQueueTest {
    private static final Uri A = Uri.of("a");
    private static final Uri B = Uri.of("b");

    private final FairQueue<String> queue = new FairQueue<>(6);

    private void add(Uri realm, String client, String... elements) {
        for (String element : elements) {
            assertThat(queue.add(realm, client, 1, element)).isEmpty();
        }
    }

    private List<String> drain() {
        return Stream.generate(queue::poll).takeWhile(Objects::nonNull).toList();
    }

    @Test
    void servesRealmsAndTheirClientsInTurn() {
        add(A, "eve", "eve1", "eve2", "eve3");
        add(A, "ann", "ann1");
        add(B, "bob", "bob1", "bob2");

        assertThat(drain()).containsExactly("eve1", "bob1", "ann1", "bob2", "eve2", "eve3");
    }

    @Test
    void servesRealmWithSlowWorkLessOften() {
        add(A, "eve", "eve1");
        add(B, "bob", "bob1", "bob2", "bob3", "bob4", "bob5");

        var served = new ArrayList<String>();
        for (String next = queue.poll(); next != null; next = queue.poll()) {
            served.add(next);
            queue.charge(next.startsWith("eve") ? A : B, next.startsWith("eve") ? 35 : 10);
            if (next.equals("eve1")) {
                add(A, "eve", "eve2"); // a client that waits for each result
            }
        }

        assertThat(served).containsExactly("eve1", "bob1", "bob2", "bob3", "bob4", "eve2", "bob5");
    }

    @Test
    void forgetsTimeThatDelayedNobody() {
        queue.charge(A, 1000);
        add(A, "ann", "ann1");
        add(B, "bob", "bob1");

        assertThat(drain()).containsExactly("ann1", "bob1");
    }

    @Test
    void servesMasterRealmFirstWithoutStarvingOthers() {
        add(A, "ann", "ann1");
        add(B, "bob", "bob1");
        add(MASTER, "root", "root1", "root2", "root3", "root4");

        assertThat(drain()).containsExactly("root1", "ann1", "root2", "bob1", "root3", "root4");
    }

    @Test
    void dropsNewestElementsOfHeaviestClientInHeaviestRealm() {
        add(A, "eve", "eve1", "eve2", "eve3", "eve4", "eve5", "eve6");

        assertThat(queue.add(A, "eve", 1, "eve7")).containsExactly("eve7");
        assertThat(queue.add(B, "bob", 2, "bob1")).containsExactly("eve6", "eve5");
        assertThat(queue.add(A, "ann", 1, "ann1")).containsExactly("eve4");
        assertThat(queue.add(B, "joe", 7, "joe1")).containsExactly("joe1");
        assertThat(queue.size()).isEqualTo(5);
        assertThat(drain()).containsExactly("eve1", "bob1", "ann1", "eve2", "eve3");
    }
}
