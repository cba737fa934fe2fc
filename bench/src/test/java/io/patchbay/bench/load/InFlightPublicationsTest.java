package io.patchbay.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class InFlightPublicationsTest {
    private static final long SECOND = 1_000_000_000L;

    private final InFlightPublications publications = new InFlightPublications(2);

    @Test
    void staysInFlightUntilDeliveredToAllReceivers() {
        long sequence = publications.begin(100);

        assertThat(publications.recordDelivery(sequence)).isEqualTo(100);
        assertThat(publications.inFlight()).isEqualTo(1);
        assertThat(publications.recordDelivery(sequence)).isEqualTo(100);
        assertThat(publications.inFlight()).isZero();
    }

    @Test
    void returnsUnknownForUnexpectedDelivery() {
        long sequence = publications.begin(100);
        publications.recordDelivery(sequence);
        publications.recordDelivery(sequence);

        assertThat(publications.recordDelivery(sequence)).isEqualTo(InFlightPublications.UNKNOWN);
        assertThat(publications.recordDelivery(99)).isEqualTo(InFlightPublications.UNKNOWN);
        assertThat(publications.recordDelivery(-1)).isEqualTo(InFlightPublications.UNKNOWN);
    }

    @Test
    void countsDeliveriesAsLostAfterOneSecond() {
        long first = publications.begin(1);
        publications.begin(SECOND);
        publications.recordDelivery(first);

        publications.expire(SECOND + 2);

        assertThat(publications.inFlight()).isEqualTo(1);
        assertThat(publications.lost()).isEqualTo(1 + 2);
    }

    @Test
    void expiryFreesCapacity() {
        while (!publications.isFull()) {
            publications.begin(1);
        }

        publications.expire(2 * SECOND);

        assertThat(publications.isFull()).isFalse();
        assertThat(publications.inFlight()).isZero();
    }
}
