package io.patchbay.security.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.security.merge.RecordEnvelope.Lineage;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

class RecordEnvelopeTest {
    static Stream<Lineage> lineages() {
        return Stream.of(
                Lineage.INITIAL,
                new Lineage(0, Lineage.NO_OWNER, 1),
                new Lineage(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE));
    }

    @ParameterizedTest
    @MethodSource("lineages")
    void decodesTheLineageWithoutTheRestOfTheHeader(Lineage lineage) {
        var history = new FactHistory(Map.of("meta/a", FactHistory.Changes.NONE.followedBy(7)), 5);
        for (Map<String, Long> targets : List.of(Map.<String, Long>of(), Map.of("groups/a", 1L))) {
            byte[] stored = new RecordEnvelope(lineage, targets, history, 0, new byte[0]).encode();

            RecordEnvelope decoded = RecordEnvelope.decodeLineage(stored);

            assertThat(decoded.lineage()).isEqualTo(lineage);
            assertThat(decoded.history().byFact()).isEmpty();
            assertThat(decoded.targets()).isEmpty();
            assertThat(RecordEnvelope.decodeWithoutHistory(stored).targets()).isEqualTo(targets);
            assertThat(RecordEnvelope.decode(stored).history()).isEqualTo(history);
        }
        byte[] marker = RecordEnvelope.deletionMarker(lineage, 1).encode();
        assertThat(RecordEnvelope.decodeLineage(marker).isDeleted()).isTrue();
    }
}
