package io.patchbay.core.meta;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.stream.LongStream;

class PageCollectorTest {
    @Test
    void stopsCollectingOnceTheResultWouldBeRejected() {
        var collector = new PageCollector(PageRequest.ALL, bytes -> true);

        LongStream.rangeClosed(1, PageRequest.MAX_IDS + 10).forEach(collector::offer);

        assertThat(collector.ids().size()).isEqualTo(PageRequest.MAX_IDS + 1);
    }
}
