package io.patchbay.gateway.rest.spec;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Validates the field names of a specification. A likely misspelling of an absent field, such as
 * {@code securty}, is rejected because the setting would silently have no effect. Other unknown
 * fields are tolerated, since files written for another gateway may contain them.
 */
final class FieldNameValidator {
    private static final Set<String> COMMON_FIELDS =
            union(SpecScope.INHERITABLE_SETTINGS, "variables", "defaults", "status_codes");

    private static final Set<String> API_FIELDS =
            union(COMMON_FIELDS, "id", "name", "host", "realm_uri", "meta", "versions", "ts");

    private static final Set<String> VERSION_FIELDS =
            union(
                    COMMON_FIELDS,
                    "base_path",
                    "is_active",
                    "is_deprecated",
                    "pool_size",
                    "info",
                    "languages",
                    "traffic",
                    "paths");

    private static final Set<String> PATH_FIELDS =
            union(
                    union(COMMON_FIELDS, "is_collection", "summary", "description"),
                    ApiCompiler.METHODS.toArray(String[]::new));

    private static final Set<String> METHOD_FIELDS =
            union(COMMON_FIELDS, "info", "action", "response");
    private static final Set<String> RESPONSE_FIELDS = Set.of("on_result", "on_error");
    private static final Set<String> RESPONSE_TEMPLATE_FIELDS =
            Set.of("headers", "body", "status_code", "uri");

    private final List<String> unknownFields = new ArrayList<>();

    private FieldNameValidator() {}

    private static Set<String> union(Set<String> base, String... additional) {
        return Stream.concat(base.stream(), Stream.of(additional)).collect(Collectors.toSet());
    }

    /** Checks for misspellings and returns the JSON Pointers of the other unknown fields. */
    static List<String> findUnknownFields(SpecNode api) throws InvalidSpecException {
        var validator = new FieldNameValidator();
        validator.validate(api, API_FIELDS);
        for (SpecNode version : children(api, "versions")) {
            validator.validate(version, VERSION_FIELDS);
            for (SpecNode path : children(version, "paths")) {
                validator.validate(path, PATH_FIELDS);
                for (String method : ApiCompiler.METHODS) {
                    validator.validateMethod(path.child(method));
                }
            }
        }
        return validator.unknownFields;
    }

    private static List<SpecNode> children(SpecNode parent, String name)
            throws InvalidSpecException {
        SpecNode container = parent.child(name);
        var children = new ArrayList<SpecNode>();
        for (Object key : container.fields().keySet()) {
            children.add(container.child(String.valueOf(key)));
        }
        return children;
    }

    private void validateMethod(SpecNode method) throws InvalidSpecException {
        validate(method, METHOD_FIELDS);
        SpecNode response = method.child("response");
        validate(response, RESPONSE_FIELDS);
        for (String name : RESPONSE_FIELDS) {
            validate(response.child(name), RESPONSE_TEMPLATE_FIELDS);
        }
    }

    private void validate(SpecNode node, Set<String> knownFields) throws InvalidSpecException {
        checkSpelling(node, knownFields);
        if (node.get("defaults") instanceof Map<?, ?>) {
            checkSpelling(node.child("defaults"), SpecScope.INHERITABLE_SETTINGS);
        }
        for (Object name : node.fields().keySet()) {
            if (!knownFields.contains(name)) {
                unknownFields.add(node.pointerTo(String.valueOf(name)));
            }
        }
    }

    /**
     * @param knownFields the valid field names for the node
     * @throws InvalidSpecException if a field name is a likely misspelling of one of them
     */
    static void checkSpelling(SpecNode node, Set<String> knownFields) throws InvalidSpecException {
        for (Object key : node.fields().keySet()) {
            String name = String.valueOf(key);
            for (String candidate : knownFields) {
                if (!knownFields.contains(name)
                        && !node.has(candidate)
                        && isLikelyTypo(name, candidate)) {
                    throw node.invalid(name, "the field name " + candidate);
                }
            }
        }
    }

    /**
     * Returns whether the names have the same first letter and a Damerau-Levenshtein distance of at
     * most one, ignoring case.
     */
    private static boolean isLikelyTypo(String name, String candidate) {
        String actual = name.toLowerCase(Locale.ROOT);
        int minLength = Math.min(actual.length(), candidate.length());
        int start = 0;
        while (start < minLength && actual.charAt(start) == candidate.charAt(start)) {
            start++;
        }
        int end = 0;
        while (end < minLength - start
                && actual.charAt(actual.length() - 1 - end)
                        == candidate.charAt(candidate.length() - 1 - end)) {
            end++;
        }
        String actualDiff = actual.substring(start, actual.length() - end);
        String candidateDiff = candidate.substring(start, candidate.length() - end);
        return start > 0
                && ((actualDiff.length() <= 1 && candidateDiff.length() <= 1)
                        || (actualDiff.length() == 2
                                && new StringBuilder(actualDiff)
                                        .reverse()
                                        .toString()
                                        .equals(candidateDiff)));
    }
}
