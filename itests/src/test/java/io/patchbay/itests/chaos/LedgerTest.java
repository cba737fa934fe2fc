package io.patchbay.itests.chaos;

import static io.patchbay.itests.chaos.Ledger.GAP;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.chaos.Ledger.Kind;
import io.patchbay.itests.chaos.Ledger.Tolerance;
import io.patchbay.itests.chaos.Ledger.Write;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

class LedgerTest {
    private final Ledger ledger = new Ledger();

    private List<Write> write(Kind kind, int... nodes) {
        IntStream.of(nodes).forEach(node -> ledger.acknowledge(ledger.begin(kind, node)));
        return ledger.acknowledged(kind);
    }

    private String read(Long... received) {
        return String.join(
                "; ", ledger.checkHistory(ledger.acknowledged(Kind.HISTORY), List.of(received)));
    }

    @Test
    void acceptsAnyOrderOfNodesAndAnyFateOfUnacknowledgedEvents() {
        write(Kind.HISTORY, 0, 1, 0);
        ledger.begin(Kind.HISTORY, 0);

        assertThat(read(2L, 1L, 3L)).isEmpty();
        assertThat(read(4L, 1L, GAP, 1L, 3L, 2L)).isEmpty();
    }

    @Test
    void findsEveryKindOfWrongHistory() {
        write(Kind.HISTORY, 0, 0, 0);

        assertThat(read()).contains("3 lost silently");
        assertThat(read(1L, GAP, 3L)).contains("1 lost although");
        assertThat(read(1L, 3L, 2L)).contains("out of order");
        assertThat(read(1L, 2L, 2L, 3L)).contains("repeated");
        assertThat(read(1L, 2L, 3L, 9L)).contains("never written");
    }

    @Test
    void requiresGapAtThePlaceOfUnavoidableLoss() {
        write(Kind.HISTORY, 0, 0, 0, 1);
        ledger.tolerate(Tolerance.REPORTED_LOSS, any -> true);

        assertThat(read(1L, GAP, 4L, 3L)).isEmpty();
        assertThat(read(1L, GAP)).isEmpty();
        assertThat(read(GAP, 1L, 3L)).contains("1 lost silently");
        assertThat(read(1L, 3L, GAP)).contains("1 lost silently");
        assertThat(read(GAP, 1L)).contains("2 lost silently");
    }

    @ParameterizedTest
    @EnumSource
    void exemptsOnlySelectedEarlierWrites(Tolerance tolerance) {
        write(Kind.QUEUE, 0, 1);
        ledger.tolerate(tolerance, write -> write.node() == 0);
        List<Write> all = write(Kind.QUEUE, 0);

        assertThat(ledger.check(all, Set.of(), any -> true))
                .containsExactly("2 lost although a good copy existed: [2 of n1, 3 of n0]");
        assertThat(ledger.check(all, Set.of(2L, 3L), any -> false))
                .hasSize(tolerance == Tolerance.ANY_LOSS ? 0 : 1);
    }

    @Test
    void requiresAgreementEvenOnExemptWrites() {
        List<Write> all = write(Kind.RETAINED, 0, 1);
        ledger.tolerate(Tolerance.ANY_LOSS, any -> true);

        assertThat(ledger.checkAgreement(all, List.of(Set.of(1L), Set.of(1L)))).isEmpty();
        assertThat(ledger.checkAgreement(all, List.of(Set.of(1L), Set.of(1L, 2L)))).hasSize(1);
    }
}
