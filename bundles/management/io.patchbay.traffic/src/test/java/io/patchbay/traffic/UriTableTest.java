package io.patchbay.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.traffic.UriTable.Usage;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

class UriTableTest {
    private static final int CAPACITY = 16;
    private static final long MILLISECOND = 1_000_000;

    private final AtomicLong now = new AtomicLong();
    private final UriTable table = new UriTable(() -> CAPACITY, now::get);

    private Usage usage(String uri) {
        return table.usages().stream()
                .filter(usage -> usage.uri().equals(uri))
                .findAny()
                .orElseThrow();
    }

    private void flood(int from, int to) {
        for (int i = from; i < to; i++) {
            table.countCall(Uri.of("unique." + i), 1, MILLISECOND, null);
        }
    }

    @Test
    void keepsTheBusiestTheSlowestAndTheFailingAmongUniqueUris() {
        flood(0, 20_000);
        table.countCall(Uri.of("slow"), 1, 900 * MILLISECOND, null);
        table.countRejection(Uri.of("failing"), WampError.NO_SUCH_PROCEDURE);
        for (int i = 20_000; i < 100_000; i += 10) {
            flood(i, i + 10);
            table.countCall(Uri.of("busy"), 1, MILLISECOND, null);
        }

        assertThat(table.usages()).hasSizeLessThanOrEqualTo(2 * CAPACITY);
        assertThat(usage("busy").total().requests()).isGreaterThan(4000);
        assertThat(usage("slow").maxNanos()).isEqualTo(900 * MILLISECOND);
        assertThat(usage("failing").lastError()).isEqualTo("wamp.error.no_such_procedure");
        assertThat(table.totals().requests()).isEqualTo(108_002);
    }

    @Test
    void forgetsRecentValuesAfterTwoWindows() {
        Uri uri = Uri.of("app.work");
        table.countCall(uri, 10, 4 * MILLISECOND, null);
        table.countRejection(uri, WampError.NOT_AUTHORIZED);
        now.addAndGet(TimeUnit.SECONDS.toNanos(30));

        table.startWindow();
        Usage afterOne = usage("app.work");
        table.startWindow();
        Usage afterTwo = usage("app.work");

        assertThat(afterOne.seconds()).isEqualTo(30);
        assertThat(afterOne.recent().meanNanos()).isEqualTo(4.0 * MILLISECOND);
        assertThat(afterTwo.recent()).isEqualTo(UriTable.Counts.ZERO);
        assertThat(afterTwo.maxNanos()).isZero();
        assertThat(afterTwo.total().errors()).isEqualTo(1);
    }

    @Test
    void abbreviatesLongUris() {
        table.countRejection(Uri.of("x".repeat(100_000)), WampError.INVALID_URI);

        assertThat(table.usages().getFirst().uri()).hasSizeLessThan(300);
    }
}
