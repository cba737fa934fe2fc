package io.patchbay.expression;

import static io.patchbay.expression.ValueConversions.asInt;
import static io.patchbay.expression.ValueConversions.asNumber;
import static io.patchbay.expression.ValueConversions.narrow;

import io.patchbay.expression.Operator.ArgumentParser;
import io.patchbay.expression.Operator.InvalidOperandException;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.function.BinaryOperator;

/**
 * The arithmetic operators. They compute in decimal, so 0.1 + 0.2 is 0.3. A result is an integer if
 * it has no fraction and both operands are integers, and a {@code Double} otherwise.
 */
final class ArithmeticOperators {
    private static final int MAX_DECIMAL_PLACES = 15;

    static final List<Operator> ALL =
            List.of(
                    binary("add", BigDecimal::add, ValueConversions::asNumber),
                    binary("subtract", BigDecimal::subtract, ValueConversions::asNumber),
                    binary("multiply", BigDecimal::multiply, ValueConversions::asNumber),
                    binary("divide", ArithmeticOperators::divide, ArithmeticOperators::divisor),
                    binary("mod", ArithmeticOperators::floorMod, ArithmeticOperators::divisor),
                    Operator.of(
                            "floor", 0, 0, (value, args) -> round(value, 0, RoundingMode.FLOOR)),
                    Operator.of(
                            "ceil", 0, 0, (value, args) -> round(value, 0, RoundingMode.CEILING)),
                    Operator.of(
                            "round",
                            0,
                            1,
                            (value, args) ->
                                    round(
                                            value,
                                            args.isEmpty() ? 0 : places(args.getFirst()),
                                            RoundingMode.HALF_UP),
                            ArithmeticOperators::places));

    private ArithmeticOperators() {}

    private static Operator binary(
            String name, BinaryOperator<BigDecimal> operation, ArgumentParser parser) {
        Operator.Function function =
                (value, args) -> {
                    BigDecimal left = asNumber(value);
                    BigDecimal right = asNumber(args.getFirst());
                    boolean areIntegers =
                            left.scale() <= 0 && right.scale() <= 0 && !(value instanceof Double);
                    return toValue(operation.apply(left, right), areIntegers);
                };
        return Operator.of(name, 1, 1, function, parser);
    }

    private static BigDecimal divisor(@Nullable Object argument) {
        BigDecimal divisor = asNumber(argument);
        if (divisor.signum() == 0) {
            throw new InvalidOperandException("division by zero");
        }
        return divisor;
    }

    private static int places(@Nullable Object argument) {
        return asInt(argument, 0, MAX_DECIMAL_PLACES);
    }

    private static BigDecimal divide(BigDecimal dividend, BigDecimal divisor) {
        int precision = dividend.precision() + MathContext.DECIMAL128.getPrecision();
        return dividend.divide(divisor, new MathContext(precision));
    }

    /** Returns the remainder with the sign of the divisor, like {@link Math#floorMod}. */
    private static BigDecimal floorMod(BigDecimal dividend, BigDecimal divisor) {
        BigDecimal remainder = dividend.remainder(divisor);
        return remainder.signum() * divisor.signum() < 0 ? remainder.add(divisor) : remainder;
    }

    private static Number round(@Nullable Object value, int places, RoundingMode mode) {
        return toValue(asNumber(value).setScale(places, mode), places == 0);
    }

    private static Number toValue(BigDecimal result, boolean prefersInteger) {
        double approximation = result.doubleValue();
        if (Double.isInfinite(approximation)) {
            throw new InvalidOperandException("the result is out of range");
        }
        if (prefersInteger && (result.scale() <= 0 || result.stripTrailingZeros().scale() <= 0)) {
            return narrow(result.toBigInteger());
        }
        return approximation;
    }
}
