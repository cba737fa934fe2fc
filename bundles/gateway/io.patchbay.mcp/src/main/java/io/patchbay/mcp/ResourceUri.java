package io.patchbay.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.contract.Contract;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * The URI of a resource, or its template (RFC 6570, level 1). The variables stand for the empty
 * components of a wildcard pattern, or for the rest of a prefix pattern. Immutable.
 */
final class ResourceUri {
    private static final Pattern VARIABLE = Pattern.compile("\\{\\w++}");
    private static final Pattern ABSOLUTE = Pattern.compile("[a-zA-Z][a-zA-Z0-9+.-]*+:[^{}\\s]++");

    /** Bounds the subscriptions that a session keeps between two tokens. */
    private static final int MAX_LENGTH = 1024;

    private final String template;
    private final List<String> literals;
    private final List<String> topicLiterals;

    private ResourceUri(String template, Contract contract) {
        this.template = template;
        this.literals = List.of(VARIABLE.split(template, -1));
        this.topicLiterals = topicLiterals(contract);
    }

    /**
     * Returns {@code wamp:<realm>:<topic>}, with the variables {@code p1}, {@code p2} and so on.
     */
    static ResourceUri of(Uri realm, Contract contract) {
        List<String> parts = topicLiterals(contract);
        var template = new StringBuilder("wamp:" + encode(realm.toString()) + ":");
        template.append(encode(parts.getFirst()));
        for (int i = 1; i < parts.size(); i++) {
            template.append("{p").append(i).append('}').append(encode(parts.get(i)));
        }
        return new ResourceUri(template.toString(), contract);
    }

    /**
     * @throws IllegalArgumentException if the template does not suit the contract
     */
    static ResourceUri parse(String template, Contract contract) {
        var uri = new ResourceUri(template, contract);
        if (uri.literals.size() != uri.topicLiterals.size()
                || !ABSOLUTE.matcher(String.join("_", uri.literals)).matches()) {
            throw new IllegalArgumentException(
                    "'uri' must be an absolute URI with %d variables"
                            .formatted(uri.topicLiterals.size() - 1));
        }
        return uri;
    }

    /** Returns the text around the variable parts of the contract's URI. */
    private static List<String> topicLiterals(Contract contract) {
        String pattern = contract.uri().toString();
        return switch (contract.match()) {
            case EXACT -> List.of(pattern);
            case PREFIX -> List.of(pattern, "");
            case WILDCARD -> {
                // No URI contains the number sign.
                var marked = new StringJoiner(".");
                for (String component : pattern.split("\\.", -1)) {
                    marked.add(component.isEmpty() ? "#" : component);
                }
                yield List.of(marked.toString().split("#", -1));
            }
        };
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    /** Returns the topic for a resource URI, if it matches. Does not backtrack. */
    Optional<Uri> match(String uri) {
        if (uri.length() > MAX_LENGTH || !uri.startsWith(literals.getFirst())) {
            return Optional.empty();
        }
        var values = new ArrayList<String>();
        int position = literals.getFirst().length();
        for (int i = 1; i < literals.size(); i++) {
            String literal = literals.get(i);
            boolean isLast = i == literals.size() - 1;
            int end = isLast ? uri.length() - literal.length() : uri.indexOf(literal, position + 1);
            if (end <= position || !uri.startsWith(literal, end)) {
                return Optional.empty();
            }
            try {
                values.add(
                        URLDecoder.decode(uri.substring(position, end).replace("+", "%2B"), UTF_8));
            } catch (IllegalArgumentException e) {
                return Optional.empty();
            }
            position = end + literal.length();
        }
        return position == uri.length()
                ? Optional.of(topic(values)).filter(topic -> topic.isValid(UriRule.LOOSE))
                : Optional.empty();
    }

    /** Returns the topic in which every variable has the same value. */
    Uri topicWith(String value) {
        return Uri.of(String.join(value, topicLiterals));
    }

    private Uri topic(List<String> values) {
        var topic = new StringBuilder(topicLiterals.getFirst());
        for (int i = 0; i < values.size(); i++) {
            topic.append(values.get(i)).append(topicLiterals.get(i + 1));
        }
        return Uri.of(topic.toString());
    }

    @Override
    public String toString() {
        return template;
    }
}
