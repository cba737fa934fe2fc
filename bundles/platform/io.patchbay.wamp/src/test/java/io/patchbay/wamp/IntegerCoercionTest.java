package io.patchbay.wamp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.math.BigInteger;

class IntegerCoercionTest {
    @Test
    void convertsIntegralNumbers() {
        assertThat(IntegerCoercion.toLong(7L)).isEqualTo(7);
        assertThat(IntegerCoercion.toLong(Long.MIN_VALUE)).isEqualTo(Long.MIN_VALUE);
        assertThat(IntegerCoercion.toLong(5_000_000_000.0)).isEqualTo(5_000_000_000L);
        assertThat(IntegerCoercion.toLong(BigInteger.TEN)).isEqualTo(10);
    }

    @Test
    void returnsNullForOtherValues() {
        assertThat(IntegerCoercion.toLong(null)).isNull();
        assertThat(IntegerCoercion.toLong("7")).isNull();
        assertThat(IntegerCoercion.toLong(7.5)).isNull();
        assertThat(IntegerCoercion.toLong(Double.NaN)).isNull();
        assertThat(IntegerCoercion.toLong(1e300)).isNull();
        assertThat(IntegerCoercion.toLong(BigInteger.TWO.pow(64))).isNull();
    }
}
