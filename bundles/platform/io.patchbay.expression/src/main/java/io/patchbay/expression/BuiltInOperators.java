package io.patchbay.expression;

import static io.patchbay.expression.ValueConversions.asKey;
import static io.patchbay.expression.ValueConversions.asList;
import static io.patchbay.expression.ValueConversions.asMap;
import static io.patchbay.expression.ValueConversions.asNumber;
import static io.patchbay.expression.ValueConversions.asString;
import static io.patchbay.expression.ValueConversions.narrow;
import static io.patchbay.expression.ValueConversions.typeMismatch;

import io.patchbay.expression.Operator.Function;
import io.patchbay.expression.Operator.InvalidOperandException;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;

/** The built-in operators of the expression language. */
final class BuiltInOperators {
    /** Tests the condition of a {@link ExpressionNode.Conditional}. */
    static final Operator IF =
            Operator.of("if", 2, 2, (value, args) -> !isAbsent(value) && bool(value))
                    .acceptingEmpty();

    /** Declares the syntax of a {@link ExpressionNode.Fallback}, which evaluates it. */
    static final Operator DEFAULT = Operator.of("default", 1, 1, (value, args) -> value);

    private static final Comparator<Object> VALUE_ORDER = BuiltInOperators::compare;
    private static final Map<String, Operator> BY_NAME = new TreeMap<>();

    static {
        registerUnary("integer", value -> narrow(asNumber(value).toBigInteger()));
        registerUnary("float", value -> asNumber(value).doubleValue());
        registerUnary("boolean", BuiltInOperators::bool);
        registerUnary("string", ValueConversions::asString);
        registerUnary("abs", BuiltInOperators::abs);
        registerUnary("head", value -> asList(value).isEmpty() ? "" : asList(value).getFirst());
        registerUnary("last", value -> asList(value).isEmpty() ? "" : asList(value).getLast());
        registerUnary("tail", value -> tail(asList(value)));
        registerUnary("length", value -> (long) asList(value).size());
        registerUnary("size", value -> (long) asMap(value).size());
        registerUnary("min", value -> minimum(value, VALUE_ORDER));
        registerUnary("max", value -> minimum(value, VALUE_ORDER.reversed()));
        registerUnary("base64:encode", BuiltInOperators::encode);
        registerUnary("base64:decode", BuiltInOperators::decode);
        register("nth", 1, 1, BuiltInOperators::nth);
        register("get", 1, 2, BuiltInOperators::get);
        register("put", 2, 2, BuiltInOperators::put);
        register("merge", 1, 2, BuiltInOperators::merge);
        register("with", 1, 1, (map, args) -> filterKeys(map, args, true));
        register("without", 1, 1, (map, args) -> filterKeys(map, args, false));
        registerUnary("without_nulls", BuiltInOperators::withoutNulls);
        registerUnary("not", value -> !bool(value));
        register("and", 1, 1, (value, args) -> bool(value) && bool(args.getFirst()));
        register("or", 1, 1, (value, args) -> bool(value) || bool(args.getFirst()));
        register("has", 1, 1, (map, args) -> asMap(map).containsKey(asKey(args.getFirst())));
        register(Operator.of("equals", 1, 1, BuiltInOperators::isEqual).acceptingEmpty());
        register(Operator.of("empty", 0, 0, (value, args) -> isEmpty(value)).acceptingEmpty());
        registerComparison("greater", order -> order > 0);
        registerComparison("less", order -> order < 0);
        registerComparison("at_least", order -> order >= 0);
        registerComparison("at_most", order -> order <= 0);
        register(Operator.of("random", 1, 1, BuiltInOperators::random).impure());
        register(IF);
        register(DEFAULT);
        FormatOperators.ALL.forEach(BuiltInOperators::register);
        TextOperators.ALL.forEach(BuiltInOperators::register);
        ArithmeticOperators.ALL.forEach(BuiltInOperators::register);
        TimestampOperators.ALL.forEach(BuiltInOperators::register);
    }

    private BuiltInOperators() {}

    static @Nullable Operator named(String name) {
        return BY_NAME.get(name);
    }

    static Set<String> names() {
        return BY_NAME.keySet();
    }

    @FunctionalInterface
    private interface Conversion {
        @Nullable Object apply(@Nullable Object value);
    }

    private static void registerUnary(String name, Conversion conversion) {
        register(name, 0, 0, (value, args) -> conversion.apply(value));
    }

    private static void register(String name, int min, int max, Function function) {
        register(Operator.of(name, min, max, function));
    }

    private static void register(Operator operator) {
        BY_NAME.put(operator.name(), operator);
    }

    private static void registerComparison(String name, IntPredicate test) {
        Function function = (value, args) -> test.test(compareNumbers(value, args.getFirst()));
        register(Operator.of(name, 1, 1, function, ValueConversions::asNumber));
    }

    static boolean isAbsent(@Nullable Object value) {
        return value == null || "".equals(value);
    }

    private static boolean isEmpty(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> map -> map.isEmpty();
            case List<?> list -> list.isEmpty();
            case byte[] bytes -> bytes.length == 0;
            case null, default -> isAbsent(value);
        };
    }

    private static boolean isEqual(@Nullable Object value, List<@Nullable Object> args) {
        return asString(value).equals(asString(args.getFirst()));
    }

    private static int compareNumbers(@Nullable Object left, @Nullable Object right) {
        return asNumber(left).compareTo(asNumber(right));
    }

    private static boolean bool(@Nullable Object value) {
        return switch (asString(value)) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> typeMismatch("true, false, 1 or 0", value);
        };
    }

    private static Object abs(@Nullable Object value) {
        BigDecimal magnitude =
                value instanceof Number ? asNumber(value).abs() : typeMismatch("a number", value);
        if (value instanceof Double || value instanceof Float) {
            return magnitude.doubleValue();
        }
        return value instanceof BigDecimal ? magnitude : narrow(magnitude.toBigInteger());
    }

    private static List<?> tail(List<?> list) {
        return list.isEmpty() ? list : list.subList(1, list.size());
    }

    private static Object minimum(@Nullable Object value, Comparator<Object> order) {
        List<?> list = asList(value);
        if (list.stream().anyMatch(Objects::isNull)) {
            throw new InvalidOperandException(
                    "expected numbers or strings, but the list contains null");
        }
        return list.isEmpty() ? "" : Collections.min(list, order);
    }

    /** Orders numbers before strings and rejects values that cannot be ordered. */
    private static int compare(Object left, Object right) {
        boolean isNumber = left instanceof Number;
        if (isNumber != right instanceof Number) {
            return isNumber ? -1 : 1;
        }
        return isNumber ? compareNumbers(left, right) : asKey(left).compareTo(asKey(right));
    }

    private static String encode(@Nullable Object value) {
        byte[] bytes =
                switch (value) {
                    case byte[] binary -> binary;
                    case String text -> text.getBytes(StandardCharsets.UTF_8);
                    case null, default -> typeMismatch("text", value);
                };
        return Base64.getEncoder().encodeToString(bytes);
    }

    /**
     * Decodes Base64. Returns a string if the result is valid UTF-8, and a byte array otherwise.
     */
    private static Object decode(@Nullable Object value) {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(asKey(value));
        } catch (IllegalArgumentException e) {
            throw new InvalidOperandException("the string is not valid Base64");
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            return bytes;
        }
    }

    private static int intInRange(@Nullable Object argument, int min, int max) {
        BigInteger number = asNumber(argument).toBigInteger();
        if (number.compareTo(BigInteger.valueOf(min)) < 0
                || number.compareTo(BigInteger.valueOf(max)) > 0) {
            throw new InvalidOperandException(
                    asString(argument) + " is out of range for a list of " + max + " items");
        }
        return number.intValue();
    }

    private static @Nullable Object nth(@Nullable Object value, List<@Nullable Object> args) {
        List<?> list = asList(value);
        return list.get(intInRange(args.getFirst(), 1, list.size()) - 1);
    }

    private static Object random(@Nullable Object value, List<@Nullable Object> args) {
        var list = new ArrayList<@Nullable Object>(asList(value));
        int sampleSize = intInRange(args.getFirst(), 0, list.size());
        for (int i = 0; i < sampleSize; i++) {
            Collections.swap(list, i, ThreadLocalRandom.current().nextInt(i, list.size()));
        }
        return new ArrayList<>(list.subList(0, sampleSize));
    }

    private static @Nullable Object get(@Nullable Object value, List<@Nullable Object> args) {
        Map<?, ?> map = asMap(value);
        String key = asKey(args.getFirst());
        if (map.containsKey(key)) {
            return map.get(key);
        }
        if (args.size() == 1) {
            throw new InvalidOperandException("no such field '" + key + "'");
        }
        return args.get(1);
    }

    private static Object put(@Nullable Object value, List<@Nullable Object> args) {
        var map = new LinkedHashMap<@Nullable Object, @Nullable Object>(asMap(value));
        map.put(asKey(args.getFirst()), args.get(1));
        return map;
    }

    /** Merges two maps; the right one wins for duplicate keys. {@code _} denotes the piped map. */
    private static Object merge(@Nullable Object value, List<@Nullable Object> args) {
        Object left = args.size() == 1 ? "_" : args.getFirst();
        Object right = args.getLast();
        if (args.size() == 2 && "_".equals(left) == "_".equals(right)) {
            throw new InvalidOperandException(
                    "exactly one argument must be _, the placeholder for the piped map");
        }
        var map =
                new LinkedHashMap<@Nullable Object, @Nullable Object>(
                        asMap("_".equals(left) ? value : left));
        map.putAll(asMap("_".equals(right) ? value : right));
        return map;
    }

    private static Object withoutNulls(@Nullable Object value) {
        var map = new LinkedHashMap<@Nullable Object, @Nullable Object>(asMap(value));
        map.values().removeIf(member -> member == null);
        return map;
    }

    private static Object filterKeys(
            @Nullable Object value, List<@Nullable Object> args, boolean keep) {
        // Lists and maps cannot be keys, and a hash set of them can take quadratic time.
        var names = new HashSet<@Nullable Object>();
        for (Object name : asList(args.getFirst())) {
            if (name instanceof String) {
                names.add(name);
            }
        }
        var map = new LinkedHashMap<@Nullable Object, @Nullable Object>();
        for (Map.Entry<?, ?> entry : asMap(value).entrySet()) {
            if (names.contains(entry.getKey()) == keep) {
                map.put(entry.getKey(), entry.getValue());
            }
        }
        return map;
    }
}
