package io.patchbay.api.management;

import java.util.List;

/**
 * A parameter of a management operation.
 *
 * @param name the name by which {@link ManagementCall} and error messages refer to the argument
 * @param httpNames the names of its query parameter or body field, of which the first is documented
 */
public record Parameter(String name, Schema type, Kind kind, List<String> httpNames) {
    /** The size of a page; see {@link ManagementCall#limit}. */
    public static final Parameter LIMIT = limit(ManagementCall.MAX_PAGE_SIZE);

    /** The text that entries must contain; see {@link ManagementCall#searchFilter()}. */
    public static final Parameter SEARCH = keyword("search", Schema.STRING);

    /** How a WAMP caller passes an argument. Positional arguments are in this order. */
    public enum Kind {
        REQUIRED,
        OPTIONAL,
        KEYWORD
    }

    public Parameter {
        httpNames = List.copyOf(httpNames);
    }

    /** Returns a required positional parameter. */
    public static Parameter required(String name, Schema type) {
        return new Parameter(name, type, Kind.REQUIRED, List.of(name));
    }

    /** Returns an optional positional parameter. */
    public static Parameter optional(String name, Schema type) {
        return new Parameter(name, type, Kind.OPTIONAL, List.of(name));
    }

    /** Returns an optional keyword parameter. */
    public static Parameter keyword(String name, Schema type) {
        return new Parameter(name, type, Kind.KEYWORD, List.of(name));
    }

    /** Returns the keyword {@code limit} of a list whose pages have at most the given size. */
    public static Parameter limit(int max) {
        return keyword("limit", Schema.INTEGER.with("minimum", 1).with("maximum", max));
    }

    /** Returns a copy that has other names as a query parameter or body field. */
    public Parameter withHttpNames(String... names) {
        return new Parameter(name, type, kind, List.of(names));
    }
}
