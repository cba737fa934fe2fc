package io.patchbay.api.management;

import io.patchbay.api.permission.Action;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The declaration of a management operation, from which its WAMP procedure, its routes in the admin
 * API, their OpenAPI description and the reference derive. Create it with {@link
 * ManagementProcedure#inRealm} or one of its siblings. Immutable.
 *
 * @param name the URI without the {@code bondy.} prefix, or one with {@link #REFLECTION_PREFIX}
 * @param summary what the operation does, as an imperative phrase without a period
 * @param result the type of the first positional result, or {@code null} if there is none
 * @param isResultOptional whether a call may return nothing instead of the result
 * @param isReadOnly whether calls change nothing, and are therefore not audited
 * @param permission what the caller needs on the URI besides {@code wamp.call}, or {@code null}
 * @param maxBodyBytes the size limit of an HTTP request body, or 0 for that of the listener
 */
public record ManagementOperation(
        String name,
        Scope scope,
        Subject subject,
        String summary,
        List<Parameter> parameters,
        @Nullable Schema result,
        boolean isResultOptional,
        boolean isReadOnly,
        @Nullable Action permission,
        int maxBodyBytes,
        List<Route> routes) {

    /** The keyword argument that selects the node on which an operation runs. */
    public static final String NODE = "node";

    /** The value of {@link #NODE} that selects all members of the cluster. */
    public static final String ALL_NODES = "*";

    /** The start of the only names that are complete URIs, which the WAMP specification defines. */
    public static final String REFLECTION_PREFIX = "wamp.reflection.";

    /**
     * The target of an operation, which restricts its callers in addition to their grants. Except
     * with {@link #MASTER}, it also limits the arguments to 5,000 values, 262,144 characters and 32
     * levels of nesting.
     */
    public enum Scope {
        /** Acts on the calling session. Open to all sessions, including anonymous ones. */
        SESSION,
        /**
         * Acts on the caller's realm. Sessions of the master realm may target another realm through
         * an additional first argument. Not open to anonymous sessions.
         */
        REALM,
        /** Acts on the whole router. Open only to non-anonymous sessions of the master realm. */
        MASTER
    }

    /** Where the data of an operation is, which decides the nodes that run it. */
    public enum Subject {
        /** Not declared. The operation runs on the called node. Only for plug-ins. */
        UNSPECIFIED,

        /** The same through every node, so the operation runs on the called one. */
        REPLICATED,

        /**
         * Belongs to a node. The operation runs on the called node, or on the one that the keyword
         * argument {@code node} names. If it is read-only, {@code *} selects all nodes, and the
         * result is by default {@link NodeResults#rows}.
         */
        NODE,

        /**
         * Each node has a part. The operation runs on all nodes, or on the one that the keyword
         * argument {@code node} names, and a {@link NodeAggregator} builds the result.
         */
        EVERY_NODE;

        /** Returns whether the operation has the keyword argument {@code node}. */
        public boolean belongsToNode() {
            return this == NODE || this == EVERY_NODE;
        }
    }

    /**
     * A route of the admin API; see {@link ManagementProcedure.Builder#route(String)}.
     *
     * @param path a template such as <code>/realms/{realm}/users</code>
     * @param status the status of a response that has a result, or 204 to discard the result
     */
    public record Route(String method, String path, int status) {
        private static final Pattern SYNTAX =
                Pattern.compile("(GET|POST|PUT|DELETE) (/([\\w.-]+|\\{\\w+}))+");

        public Route {
            if (!SYNTAX.matcher(method + " " + path).matches()) {
                throw new IllegalArgumentException(
                        "route is '%s %s', expected the form 'GET /items/{item}'"
                                .formatted(method, path));
            }
        }
    }

    /**
     * @throws IllegalArgumentException if a route has more path parameters than the operation has
     *     positional ones, or if that of a realm's operation does not name the realm
     */
    public ManagementOperation {
        parameters = List.copyOf(parameters);
        routes = List.copyOf(routes);
        long positional =
                parameters.stream().filter(it -> it.kind() != Parameter.Kind.KEYWORD).count();
        for (Route route : routes) {
            if (scope == Scope.REALM && !route.path().startsWith("/realms/{realm}/")) {
                throw new IllegalArgumentException(
                        "a route of " + name + " does not start with /realms/{realm}/");
            }
            long inPath = route.path().chars().filter(c -> c == '{').count();
            if (inPath > positional + (scope == Scope.REALM ? 1 : 0)) {
                throw new IllegalArgumentException(
                        "a route of " + name + " has too many path parameters");
            }
        }
    }

    /** Returns the canonical URI of the procedure. */
    public String uri() {
        return name.startsWith(REFLECTION_PREFIX) ? name : "bondy." + name;
    }

    /** Returns the parameters of one kind, in order. */
    public List<Parameter> parameters(Parameter.Kind kind) {
        return parameters.stream().filter(parameter -> parameter.kind() == kind).toList();
    }
}
