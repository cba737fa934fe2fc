package io.patchbay.gateway.rest.openapi;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;

/** An OpenAPI path template, such as <code>/items/{item-id}.json</code>. */
record PathTemplate(String text) {
    private static final Pattern PARAMETER = Pattern.compile("\\{([^}/]+)}");

    /** Matches syntax that the gateway reserves, or that no request path could match. */
    private static final Pattern UNSUPPORTED = Pattern.compile("[?#%\\[]|/:|\\{}\\{}");

    boolean isSupported() {
        return !UNSUPPORTED.matcher(key()).find();
    }

    /** Returns a key that is equal for templates that match the same requests. */
    String key() {
        return (PARAMETER.matcher(text).replaceAll("{}") + "/").replaceAll("/+", "/");
    }

    /** Returns the declared parameter names in path order. */
    List<String> parameterNames() {
        return PARAMETER.matcher(text).results().map(match -> match.group(1)).toList();
    }

    /** Returns unique names that expressions can use for the parameters, in path order. */
    List<String> bindingNames() {
        var names = new ArrayList<String>();
        for (String declared : parameterNames()) {
            String name = declared.replaceAll("\\W", "_");
            names.add(names.contains(name) ? name + "_" + names.size() : name);
        }
        return names;
    }

    /** Returns the path in the syntax of an API specification. */
    String pattern() {
        if (isReserved()) {
            return text + "/"; // allowed below a base path, but not in this spelling
        }
        Iterator<String> names = bindingNames().iterator();
        return PARAMETER
                .matcher(text)
                .replaceAll(match -> "{" + names.next() + "}")
                .replaceAll("(?<=/)\\{(\\w+)}(?=/|$)", ":$1");
    }

    /** Returns whether the router itself serves this path. */
    boolean isReserved() {
        return text.equals("/") || text.equals("/ws");
    }
}
