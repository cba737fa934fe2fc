package io.patchbay.expression;

import static io.patchbay.expression.ValueConversions.asInt;
import static io.patchbay.expression.ValueConversions.asList;
import static io.patchbay.expression.ValueConversions.asString;
import static io.patchbay.expression.ValueConversions.asText;

import io.patchbay.expression.Operator.InvalidOperandException;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** The operators on text and topic names. */
final class TextOperators {
    /** Limits the cost of a search, which is the product of both lengths in the worst case. */
    private static final int MAX_SEARCH_LENGTH = 256;

    private static final int MAX_SEARCH_VALUE_BYTES = 32 << 10;
    private static final int MAX_PARTS = 1 << 16;
    private static final int MAX_JOINED_LENGTH = EvaluationContext.MAX_COST * 16;

    static final List<Operator> ALL =
            List.of(
                    Operator.of(
                            "split",
                            1,
                            1,
                            (text, args) -> split(text, args.getFirst()),
                            TextOperators::searchText),
                    Operator.of("join", 1, 1, (list, args) -> join(asList(list), args.getFirst())),
                    Operator.of(
                            "replace",
                            2,
                            2,
                            (text, args) -> join(split(text, args.getFirst()), args.getLast()),
                            TextOperators::searchText),
                    Operator.of(
                            "level",
                            1,
                            2,
                            TextOperators::level,
                            TextOperators::position,
                            TextOperators::searchText),
                    Operator.of(
                            "slice",
                            1,
                            2,
                            TextOperators::slice,
                            TextOperators::position,
                            TextOperators::position),
                    Operator.of("lower", 0, 0, (text, args) -> LetterCase.lower(asText(text))),
                    Operator.of("upper", 0, 0, (text, args) -> LetterCase.upper(asText(text))),
                    Operator.of("trim", 0, 0, (text, args) -> asText(text).strip()),
                    Operator.of(
                                    "starts_with",
                                    1,
                                    1,
                                    (text, args) ->
                                            asText(text).startsWith(asString(args.getFirst())))
                            .acceptingEmpty(),
                    Operator.of(
                                    "ends_with",
                                    1,
                                    1,
                                    (text, args) ->
                                            asText(text).endsWith(asString(args.getFirst())))
                            .acceptingEmpty(),
                    Operator.of(
                                    "contains",
                                    1,
                                    1,
                                    (text, args) ->
                                            asText(text).contains(asString(args.getFirst())),
                                    TextOperators::searchText)
                            .acceptingEmpty());

    private TextOperators() {}

    /** Charges for the text that an operator is about to create, which can dwarf its operands. */
    static void chargeAhead(
            Operator operator,
            @Nullable Object input,
            List<@Nullable Object> args,
            EvaluationContext evaluation) {
        switch (operator.name()) {
            case "string", "boolean", "equals", "starts_with", "ends_with" -> {
                evaluation.chargeConversion(input);
                args.forEach(evaluation::chargeConversion);
            }
            case "join" -> {
                evaluation.chargeConversion(input);
                chargeSeparators(asList(input).size(), args.getFirst(), evaluation);
            }
            case "split" -> chargeParts(input, args.getFirst(), evaluation);
            case "level" -> chargeParts(input, args.size() == 1 ? "/" : args.getLast(), evaluation);
            case "replace" ->
                    chargeSeparators(
                            chargeParts(input, args.getFirst(), evaluation),
                            args.getLast(),
                            evaluation);
            default -> {}
        }
    }

    /** Returns the number of parts. */
    private static int chargeParts(
            @Nullable Object value, @Nullable Object separatorValue, EvaluationContext evaluation) {
        String text = asText(value);
        String separator = asString(separatorValue);
        int count = 1;
        for (int at = text.indexOf(separator);
                at >= 0 && count < MAX_PARTS;
                at = text.indexOf(separator, at + separator.length())) {
            count++;
        }
        evaluation.chargeItems(count);
        evaluation.chargeCharacters(text.length());
        return count;
    }

    private static void chargeSeparators(
            long count, @Nullable Object separator, EvaluationContext evaluation) {
        evaluation.chargeConversion(separator);
        evaluation.chargeCharacters(
                Math.min(count * asString(separator).length(), MAX_JOINED_LENGTH));
    }

    private static String searchText(@Nullable Object argument) {
        // Rejects a large list or map before it is written as JSON.
        String text =
                DecodeBudget.sizeOf(argument) > MAX_SEARCH_VALUE_BYTES ? "" : asString(argument);
        if (text.isEmpty() || text.length() > MAX_SEARCH_LENGTH) {
            throw new InvalidOperandException(
                    "expected text of 1 to " + MAX_SEARCH_LENGTH + " characters to search for");
        }
        return text;
    }

    private static Integer position(@Nullable Object argument) {
        int position = asInt(argument, -Integer.MAX_VALUE, Integer.MAX_VALUE);
        if (position == 0) {
            throw new InvalidOperandException(
                    "positions count from 1, or from -1 for the last; got 0");
        }
        return position;
    }

    /** Converts a position to a zero-based index, which may be out of bounds. */
    private static int index(@Nullable Object position, int size) {
        int number = asInt(position, -Integer.MAX_VALUE, Integer.MAX_VALUE);
        return number < 0 ? size + number : number - 1;
    }

    /** Splits at a literal separator and keeps empty parts. */
    private static List<String> split(@Nullable Object value, @Nullable Object separatorValue) {
        String text = asText(value);
        String separator = asString(separatorValue);
        var parts = new ArrayList<String>();
        int start = 0;
        for (int end; (end = text.indexOf(separator, start)) >= 0; ) {
            if (parts.size() == MAX_PARTS - 1) {
                throw new InvalidOperandException("the text has more than " + MAX_PARTS + " parts");
            }
            parts.add(text.substring(start, end));
            start = end + separator.length();
        }
        parts.add(text.substring(start));
        return parts;
    }

    private static String join(List<?> items, @Nullable Object separatorValue) {
        String separator = asString(separatorValue);
        var text = new StringBuilder();
        String delimiter = "";
        for (Object item : items) {
            String next = asString(item);
            if ((long) text.length() + delimiter.length() + next.length() > MAX_JOINED_LENGTH) {
                throw new InvalidOperandException("the result is too large");
            }
            text.append(delimiter).append(next);
            delimiter = separator;
        }
        return text.toString();
    }

    private static String level(@Nullable Object topic, List<@Nullable Object> args) {
        List<String> levels = split(topic, args.size() == 1 ? "/" : args.getLast());
        int index = index(args.getFirst(), levels.size());
        if (index < 0 || index >= levels.size()) {
            throw new InvalidOperandException(
                    "no level " + args.getFirst() + " in a topic of " + levels.size() + " levels");
        }
        return levels.get(index);
    }

    /** Returns the items between two inclusive positions, which are clamped to the list. */
    private static List<?> slice(@Nullable Object value, List<@Nullable Object> args) {
        List<?> list = asList(value);
        int size = list.size();
        int from = Math.clamp(index(args.getFirst(), size), 0, size);
        int to = args.size() == 1 ? size : Math.clamp(index(args.getLast(), size) + 1L, from, size);
        return list.subList(from, to);
    }
}
