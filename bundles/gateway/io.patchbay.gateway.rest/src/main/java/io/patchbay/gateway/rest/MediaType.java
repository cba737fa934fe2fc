package io.patchbay.gateway.rest;

import io.patchbay.wamp.format.LetterCase;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Media type parsing and content negotiation (RFC 9110 sections 8.3 and 12.5.1). */
final class MediaType {

    private static final Pattern PARAMETER =
            Pattern.compile(";\\s*+([^=;\\s]++)=(?:\"([^\"]*+)\"|([^;\\s]*+))");

    private MediaType() {}

    private record Range(String type, double quality) {
        boolean matches(String offered) {
            return includes(type, offered) || includes(offered, type);
        }
    }

    /** Returns whether a media type or range includes a type. Both are without parameters. */
    static boolean includes(String range, String type) {
        return range.equals("*/*")
                || range.equals(type)
                || (range.endsWith("/*")
                        && type.startsWith(range.substring(0, range.length() - 1)));
    }

    /** Returns a parameter of a header value such as {@code text/plain; charset="utf-8"}. */
    static Optional<String> parameter(String value, String name) {
        Matcher parameter = PARAMETER.matcher(value);
        while (parameter.find()) {
            if (parameter.group(1).equalsIgnoreCase(name)) {
                return Optional.of(
                        parameter.group(2) != null ? parameter.group(2) : parameter.group(3));
            }
        }
        return Optional.empty();
    }

    /** Returns the media type in lower case and without parameters. */
    static String baseType(String type) {
        int end = type.indexOf(';');
        return LetterCase.lower((end < 0 ? type : type.substring(0, end)).strip());
    }

    /** Returns the offered type with the highest quality value, or empty if none is acceptable. */
    static Optional<String> negotiate(List<String> accept, List<String> offered) {
        if (accept.isEmpty() || (accept.size() == 1 && accept.getFirst().equals("*/*"))) {
            return offered.isEmpty() ? Optional.empty() : Optional.of(offered.getFirst());
        }
        return accept.stream()
                .flatMap(header -> Stream.of(header.split(",")))
                .map(part -> new Range(baseType(part), quality(part)))
                .filter(range -> range.quality > 0)
                .sorted(Comparator.comparingDouble(Range::quality).reversed())
                .flatMap(range -> offered.stream().filter(type -> range.matches(baseType(type))))
                .findFirst();
    }

    private static double quality(String range) {
        int index = range.indexOf("q=");
        if (index < 0) {
            return 1;
        }
        try {
            return Double.parseDouble(range.substring(index + 2).split(";")[0].strip());
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
