package io.patchbay.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FrameBufferPoolTest {
    private static final int SIZE = 64 * 1024;
    private static final byte[] START = {1, 2, 3};

    private final FrameBufferPool buffers = new FrameBufferPool(FrameBufferPool.MAX_BYTES);

    @Test
    void reusesReleasedArray() {
        byte[] first = buffers.grow(START, START.length, SIZE, SIZE);

        buffers.release(first);

        assertThat(buffers.grow(new byte[0], 0, 4, SIZE)).isSameAs(first);
        assertThat(buffers.grow(new byte[0], 0, SIZE, SIZE)).isNotSameAs(first);
    }

    @Test
    void copiesUsedBytesWhenGrowing() {
        buffers.release(new byte[SIZE]);

        byte[] grown = buffers.grow(START, 2, SIZE, SIZE);

        assertThat(grown).startsWith(1, 2, 0);
    }

    @Test
    void releasesOldArrayWhenGrowing() {
        byte[] grown = buffers.grow(new byte[SIZE], 1, 2 * SIZE, 2 * SIZE);

        assertThat(grown).hasSize(2 * SIZE);
        assertThat(buffers.idleBytes()).isEqualTo(SIZE);
    }

    @Test
    void allocatesAtMostTwiceTheRequiredCapacity() {
        assertThat(buffers.grow(new byte[0], 0, 1000, 1 << 24)).hasSize(2000);
        assertThat(buffers.grow(new byte[0], 0, 1000, 1200)).hasSize(1200);
        assertThat(buffers.grow(new byte[0], 0, 1000, 0)).hasSize(1000);
    }

    @Test
    void limitsPoolSize() {
        for (int i = 0; i < 1000; i++) {
            buffers.release(new byte[300_000]);
        }
        buffers.release(new byte[FrameBufferPool.MAX_BYTES + 1]);

        assertThat(buffers.idleBytes()).isPositive().isLessThanOrEqualTo(FrameBufferPool.MAX_BYTES);
    }
}
