package io.patchbay.management.rest.api;

import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.ManagementOperation.Route;
import io.patchbay.api.management.ManagementOperation.Scope;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Parameter.Kind;
import io.patchbay.api.management.Schema;
import io.patchbay.http.spi.PathPattern;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A declared route, with the part of the request that supplies each argument of its operation.
 * Immutable.
 *
 * @param inputs the positional arguments in order, followed by the keyword arguments
 * @see io.patchbay.api.management.ManagementProcedure.Builder#route(String)
 */
record AdminRoute(
        ManagementOperation operation, String method, String path, int status, List<Input> inputs) {
    static final String JSON = "application/json";

    /** A part of an HTTP request. */
    enum Source {
        PATH,
        QUERY,
        /** One query parameter for each member of an object. */
        QUERY_OBJECT,
        BODY,
        BODY_FIELD
    }

    /** The source of one argument. */
    record Input(Source source, Parameter parameter) {
        String name() {
            return parameter.httpNames().getFirst();
        }

        Schema type() {
            return parameter.type();
        }

        boolean isRequired() {
            return source == Source.PATH || parameter.kind() == Kind.REQUIRED;
        }
    }

    static AdminRoute of(ManagementOperation operation, Route route) {
        var positional = new ArrayList<Parameter>();
        if (operation.scope() == Scope.REALM) {
            positional.add(Parameter.required("realm", Schema.STRING));
        }
        positional.addAll(operation.parameters(Kind.REQUIRED));
        positional.addAll(operation.parameters(Kind.OPTIONAL));

        var inputs = new ArrayList<Input>();
        for (String name : PathPattern.parse(route.path()).getFirst().parameterNames()) {
            inputs.add(new Input(Source.PATH, positional.removeFirst().withHttpNames(name)));
        }
        for (Parameter parameter : positional) {
            inputs.add(new Input(sourceOf(parameter, positional, route.method()), parameter));
        }
        for (Parameter keyword : operation.parameters(Kind.KEYWORD)) {
            inputs.add(new Input(Source.QUERY, keyword));
        }
        return new AdminRoute(
                operation, route.method(), route.path(), route.status(), List.copyOf(inputs));
    }

    /** Returns the source of one of the positional arguments that are not in the path. */
    private static Source sourceOf(Parameter parameter, List<Parameter> remaining, String method) {
        boolean needsBody =
                remaining.stream().anyMatch(it -> it.kind() == Kind.REQUIRED || isDocument(it));
        if (!needsBody || method.equals("GET") || method.equals("DELETE")) {
            return isDocument(parameter) ? Source.QUERY_OBJECT : Source.QUERY;
        }
        return remaining.size() == 1 && isDocument(parameter) ? Source.BODY : Source.BODY_FIELD;
    }

    private static boolean isDocument(Parameter parameter) {
        Map<String, Object> type = parameter.type().alternatives().getFirst().keywords();
        return "object".equals(type.get("type")) || type.containsKey("contentMediaType");
    }

    List<Input> inputs(Source source) {
        return inputs.stream().filter(input -> input.source == source).toList();
    }

    /** Returns the query parameters, with an object replaced by its members. */
    List<Input> queryParameters() {
        var parameters = new ArrayList<>(inputs(Source.QUERY));
        inputs(Source.QUERY_OBJECT).forEach(object -> parameters.addAll(members(object)));
        return parameters;
    }

    /** Returns the query parameters that make up an object. */
    static List<Input> members(Input object) {
        return object.type().members().entrySet().stream()
                .map(member -> Parameter.optional(member.getKey(), member.getValue()))
                .map(parameter -> new Input(Source.QUERY, parameter))
                .toList();
    }

    /** Returns the type of the request body by media type, or an empty map if there is no body. */
    Map<String, Schema> bodyTypes() {
        var types = new LinkedHashMap<String, Schema>();
        for (Schema type : bodyType().map(Schema::alternatives).orElse(List.of())) {
            String mediaType = (String) type.keywords().getOrDefault("contentMediaType", JSON);
            types.merge(mediaType, type, (first, second) -> Schema.anyOf(first, second));
        }
        return types;
    }

    private Optional<Schema> bodyType() {
        Schema fields = Schema.object();
        for (Input field : inputs(Source.BODY_FIELD)) {
            fields =
                    field.isRequired()
                            ? fields.required(field.type(), field.name())
                            : fields.optional(field.type(), field.name());
        }
        return fields.members().isEmpty()
                ? inputs(Source.BODY).stream().map(Input::type).findFirst()
                : Optional.of(fields);
    }
}
