package io.patchbay.jsonschema;

import dev.harrel.jsonschema.JsonNode;
import dev.harrel.jsonschema.MessageProvider;

import io.patchbay.api.schema.JsonSchema.Violation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns the errors of one validation into violations, and keeps only those of the closest variant
 * of each union. The validator lists the error of a keyword after those of its subschemas, so one
 * pass with a stack suffices, and nothing is validated again. Not thread-safe.
 */
final class Diagnosis {
    /** The message key of a reference whose target does not match. */
    static final String MISMATCH = "mismatch";

    private static final String FALSE_SCHEMA = "falseSchema";
    private static final int MAX_VIOLATIONS = 20;
    private static final int MAX_QUOTED_LENGTH = 200;
    private static final MessageProvider MESSAGES = MessageProvider.fromLocale(Locale.ROOT);

    private final List<Message> messages = new ArrayList<>();

    /** The pointers of the values that satisfied some {@code const} or {@code enum}. */
    private final Set<String> recognized = new HashSet<>();

    private final Deque<Failure> stack = new ArrayDeque<>();

    /** A reference that is answered from the cache does not repeat its errors. */
    private final Map<String, Map<String, List<Fault>>> faultsOfReferences = new HashMap<>();

    /** A message of the validator, which is formatted only if it is reported. */
    private record Message(String key, List<?> arguments) {
        String format() {
            return switch (key) {
                case FALSE_SCHEMA -> "Value is not allowed";
                case MISMATCH -> "Value does not match the schema";
                default ->
                        MESSAGES.getMessage(
                                key, arguments.stream().map(Diagnosis::shorten).toArray());
            };
        }

        Collection<?> values(int index) {
            Object argument = arguments.get(index);
            return argument instanceof Collection<?> values ? values : List.of(argument);
        }
    }

    /** A candidate for a violation. Equality is by identity. */
    private static final class Fault {
        final String pointer;
        final int depth;
        final String keyword;
        final Message message;

        Fault(String pointer, String keyword, Message message) {
            this.pointer = pointer;
            this.depth = (int) pointer.chars().filter(c -> c == '/').count();
            this.keyword = keyword;
            this.message = message;
        }

        boolean isLiteral() {
            return keyword.equals("const") || keyword.equals("enum");
        }

        boolean isType() {
            return keyword.equals("type");
        }

        Collection<?> missing() {
            return keyword.equals("required") || keyword.equals("dependentRequired")
                    ? message.values(0)
                    : List.of();
        }

        Violation toViolation() {
            List<String> names = missing().stream().map(String::valueOf).sorted().toList();
            Message sorted = names.isEmpty() ? message : new Message(message.key(), List.of(names));
            return new Violation(pointer, keyword, sorted.format(), names);
        }
    }

    /**
     * @param path the evaluation path of a keyword, or that of a false schema followed by a slash
     */
    private record Failure(String path, List<Fault> faults) {}

    /**
     * A variant that does not match.
     *
     * @param exclusion how clearly the type or a discriminator of the value rules it out
     * @param wrongMembers the number of members that are missing or not allowed
     */
    private record Variant(List<Fault> faults, int exclusion, int wrongMembers) {}

    /** An error has no other data than its text, so that becomes the index of the message. */
    static String message(String key, Object... arguments) {
        var message = new Message(key, Arrays.asList(arguments));
        SchemaEvaluation evaluation = SchemaEvaluation.current();
        if (evaluation == null) {
            return message.format();
        }
        List<Message> messages = evaluation.diagnosis().messages;
        messages.add(message);
        return Integer.toString(messages.size() - 1);
    }

    private static Object shorten(Object argument) {
        return argument instanceof String text && text.length() > MAX_QUOTED_LENGTH
                ? text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED_LENGTH / 2)) + "..."
                : argument;
    }

    void onLiteralMatched(JsonNode node) {
        recognized.add(node.getJsonPointer());
    }

    /** Returns at least one violation for the errors of an invalid value. */
    List<Violation> violations(List<dev.harrel.jsonschema.Error> errors) {
        for (var error : errors) {
            String keyword = Objects.requireNonNullElse(error.getKeyword(), "");
            var own =
                    new Fault(
                            error.getInstanceLocation(),
                            keyword,
                            messages.get(Integer.parseInt(error.getError())));
            String path = error.getEvaluationPath() + (keyword.isEmpty() ? "/" : "");
            List<Fault> causes = popCauses(own, path, error.getSchemaLocation());
            stack.push(new Failure(path, causes.isEmpty() ? List.of(own) : causes));
        }
        List<Violation> violations =
                faults(pop("")).limit(MAX_VIOLATIONS).map(Fault::toViolation).toList();
        return violations.isEmpty()
                ? List.of(new Violation("", "Value does not match the schema"))
                : violations;
    }

    /** Removes the failures of a keyword's subschemas, and returns those that explain its own. */
    private List<Fault> popCauses(Fault own, String path, String schemaLocation) {
        if (own.keyword.equals("if")) {
            String branch = own.message.key().equals("ifThen") ? "/then/" : "/else/";
            List<Fault> causes = limit(pop(path.substring(0, path.lastIndexOf('/')) + branch));
            pop(path + "/");
            return causes;
        }
        List<Failure> failures = pop(path + "/");
        return switch (own.keyword) {
            case "$ref" ->
                    faultsOfReferences
                            .computeIfAbsent(schemaLocation, unused -> new HashMap<>())
                            .merge(
                                    own.pointer,
                                    limit(failures),
                                    (first, now) -> now.isEmpty() ? first : now);
            case "anyOf" -> closestVariant(own, path, failures);
            case "oneOf" ->
                    own.message.values(1).isEmpty()
                            ? closestVariant(own, path, failures)
                            : List.of();
            case "contains" -> List.of();
            default -> limit(failures);
        };
    }

    private List<Failure> pop(String prefix) {
        var failures = new ArrayList<Failure>();
        while (!stack.isEmpty() && stack.element().path().startsWith(prefix)) {
            failures.add(stack.pop());
        }
        return failures.reversed();
    }

    private static Stream<Fault> faults(List<Failure> failures) {
        return failures.stream().flatMap(failure -> failure.faults().stream()).distinct();
    }

    /** Keeps the faults that say most about a variant, so each error takes constant time. */
    private static List<Fault> limit(List<Failure> failures) {
        List<Fault> faults = faults(failures).toList();
        return faults.size() <= MAX_VIOLATIONS
                ? faults
                : faults.stream()
                        .sorted(
                                Comparator.<Fault>comparingInt(fault -> fault.depth)
                                        .thenComparing(fault -> !fault.isLiteral()))
                        .limit(MAX_VIOLATIONS)
                        .toList();
    }

    private List<Fault> closestVariant(Fault union, String path, List<Failure> failures) {
        if (failures.isEmpty()) {
            return List.of();
        }
        var byIndex = new LinkedHashMap<String, List<Failure>>();
        int start = path.length() + 1;
        for (Failure failure : failures) {
            String index = failure.path().substring(start, failure.path().indexOf('/', start));
            byIndex.computeIfAbsent(index, unused -> new ArrayList<>()).add(failure);
        }
        List<Variant> variants =
                byIndex.values().stream().map(each -> rate(limit(each), union.depth)).toList();
        Variant closest =
                Collections.min(
                        variants,
                        Comparator.comparingInt(Variant::exclusion)
                                .thenComparingInt(Variant::wrongMembers)
                                .thenComparingInt(variant -> -variant.faults().getFirst().depth)
                                .thenComparingInt(variant -> variant.faults().size()));
        List<Variant> rivals =
                variants.stream().filter(each -> each.exclusion() == closest.exclusion()).toList();
        if (rivals.size() > 1) {
            for (Fault fault : closest.faults()) {
                if (fault.isLiteral() || (fault.isType() && fault.depth == union.depth)) {
                    List<Fault> alike =
                            rivals.stream().flatMap(rival -> findAlike(fault, rival)).toList();
                    if (alike.size() == rivals.size()) {
                        return List.of(merge(alike));
                    }
                }
            }
        }
        return closest.faults();
    }

    private Variant rate(List<Fault> faults, int unionDepth) {
        int exclusion = 0;
        int wrongMembers = 0;
        for (Fault fault : faults) {
            int level = fault.depth - unionDepth;
            boolean isForbidden = fault.message.key().equals(FALSE_SCHEMA);
            if (level == 0 && (fault.isType() || isForbidden)) {
                exclusion = Integer.MAX_VALUE;
            } else if (fault.isLiteral() && (level == 0 || recognized.contains(fault.pointer))) {
                // A member that another variant expects literally is a discriminator.
                exclusion = Math.max(exclusion, Integer.MAX_VALUE - 1 - level);
            } else if (level == 0) {
                wrongMembers += fault.missing().size();
            } else if (level == 1 && isForbidden) {
                wrongMembers++;
            }
        }
        return new Variant(faults, exclusion, wrongMembers);
    }

    private static Stream<Fault> findAlike(Fault fault, Variant variant) {
        return variant.faults().stream()
                .filter(other -> fault.isType() ? other.isType() : other.isLiteral())
                .filter(other -> other.pointer.equals(fault.pointer))
                .limit(1);
    }

    /** Lists the types or values that the variants expect at one place. */
    private static Fault merge(List<Fault> faults) {
        var expected = new LinkedHashSet<Object>();
        for (Fault fault : faults) {
            for (Object value : fault.message.values(1)) {
                if (expected.size() >= MAX_VIOLATIONS && !expected.contains(value)) {
                    expected.add("...");
                    break;
                }
                expected.add(value);
            }
        }
        Fault first = faults.getFirst();
        String keyword = first.isType() ? "type" : "enum";
        return new Fault(
                first.pointer,
                keyword,
                new Message(keyword, List.of(first.message.arguments().getFirst(), expected)));
    }
}
