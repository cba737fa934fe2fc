package io.patchbay.management.rest.api;

import io.patchbay.management.rest.api.ArgumentSource.Body;
import io.patchbay.management.rest.api.ArgumentSource.BodyField;
import io.patchbay.management.rest.api.ArgumentSource.PathParam;
import io.patchbay.management.rest.api.ArgumentSource.PathParamAsId;
import io.patchbay.management.rest.api.ArgumentSource.PathParamAsList;
import io.patchbay.management.rest.api.ArgumentSource.QueryParam;
import io.patchbay.support.http.PathPattern;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Maps an HTTP method and path to a procedure call. Immutable.
 *
 * @param method the HTTP method
 * @param summary the summary for the OpenAPI document
 * @param inputs the sources of the positional arguments
 * @param keywords the query parameters passed as keyword arguments, with their JSON types
 * @param schema the name of the body schema, or {@code null} if the operation takes no body
 * @param status the status of a successful response that has a body, or 204 to discard the result
 */
record AdminOperation(
        String method,
        PathPattern path,
        String procedure,
        String summary,
        List<ArgumentSource> inputs,
        Map<String, String> keywords,
        @Nullable String schema,
        int status) {

    static final int DOCUMENT_MAX_BYTES = 16 << 20;

    /** Creates an operation whose leading arguments are its path parameters. */
    static AdminOperation of(String method, String path, String procedure, String summary) {
        PathPattern pattern = PathPattern.parse(path).getFirst();
        List<ArgumentSource> inputs =
                pattern.parameterNames().stream().<ArgumentSource>map(PathParam::new).toList();
        return new AdminOperation(method, pattern, procedure, summary, inputs, Map.of(), null, 200);
    }

    /** Returns a copy that passes the entire body as the next argument. */
    AdminOperation body(String schemaName) {
        return with(new Body()).schema(schemaName);
    }

    /** Like {@link #body}, for a procedure that would ignore keys other than the given ones. */
    AdminOperation bodyWithKeys(String schemaName, String... names) {
        return with(new ArgumentSource.BodyWithKeys(List.of(names))).schema(schemaName);
    }

    /** Returns a copy that passes a binary body as the next argument. */
    AdminOperation jar() {
        return with(new ArgumentSource.Jar());
    }

    /**
     * Returns whether the body is an API document, which may be YAML and as large as {@link
     * #DOCUMENT_MAX_BYTES}.
     */
    boolean takesDocument() {
        return "ApiSpec".equals(schema);
    }

    boolean takesJar() {
        return inputs.contains(new ArgumentSource.Jar());
    }

    /** Returns a copy that passes a required body field as the next argument. */
    AdminOperation bodyField(String... names) {
        return with(new BodyField(List.of(names), true));
    }

    /** Returns a copy that passes an optional body field as the next argument. */
    AdminOperation optionalBodyField(String... names) {
        return with(new BodyField(List.of(names), false));
    }

    /** Returns a copy that passes a required query parameter as the next argument. */
    AdminOperation query(String name) {
        return with(new QueryParam(name));
    }

    /** Returns a copy that passes a query parameter, wrapped in an object, as the next argument. */
    AdminOperation queryObject(String name) {
        return with(new ArgumentSource.QueryObject(name));
    }

    /** Returns the names of the accepted query parameters. */
    List<String> queryParameters() {
        var names = new ArrayList<String>();
        for (ArgumentSource input : inputs) {
            if (input instanceof QueryParam(String name)) {
                names.add(name);
            } else if (input instanceof ArgumentSource.QueryObject(String name)) {
                names.add(name);
            }
        }
        names.addAll(keywords.keySet());
        return names;
    }

    /** Returns a copy that passes the last path parameter as a single-element list. */
    AdminOperation lastAsList() {
        return withLast(new PathParamAsList(path.parameterNames().getLast()));
    }

    /** Returns a copy that passes the last path parameter as a numeric ID. */
    AdminOperation lastAsId() {
        return withLast(new PathParamAsId(path.parameterNames().getLast()));
    }

    boolean isId(String name) {
        return inputs.contains(new PathParamAsId(name));
    }

    private AdminOperation withLast(ArgumentSource input) {
        var changed = new ArrayList<>(inputs);
        changed.set(changed.size() - 1, input);
        return new AdminOperation(
                method, path, procedure, summary, changed, keywords, schema, status);
    }

    /**
     * Returns a copy that passes a query parameter as a keyword argument of the given JSON type.
     */
    AdminOperation keyword(String name, String type) {
        var copy = new TreeMap<>(keywords);
        copy.put(name, type);
        return new AdminOperation(method, path, procedure, summary, inputs, copy, schema, status);
    }

    /** Returns a copy that accepts the pagination parameters {@code limit} and {@code after}. */
    AdminOperation paginated(String cursorType) {
        return keyword("limit", "integer").keyword("after", cursorType);
    }

    /** Returns a copy that accepts the parameter {@code search}. */
    AdminOperation searchable() {
        return keyword("search", "string");
    }

    AdminOperation schema(String name) {
        return new AdminOperation(method, path, procedure, summary, inputs, keywords, name, status);
    }

    AdminOperation created() {
        return new AdminOperation(method, path, procedure, summary, inputs, keywords, schema, 201);
    }

    /** Returns a copy that discards the procedure's result and responds with 204. */
    AdminOperation noContent() {
        return new AdminOperation(method, path, procedure, summary, inputs, keywords, schema, 204);
    }

    private AdminOperation with(ArgumentSource input) {
        var copy = new ArrayList<>(inputs);
        copy.add(input);
        return new AdminOperation(method, path, procedure, summary, copy, keywords, schema, status);
    }
}
