package io.patchbay.api.management;

import io.patchbay.api.management.ManagementOperation.Route;
import io.patchbay.api.management.ManagementOperation.Scope;
import io.patchbay.api.management.ManagementOperation.Subject;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Session;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A management operation with its handler. Authorization and the number and size of the arguments
 * are checked before the handler is called.
 *
 * <pre>
 * inRealm("weather.get", "Get the weather of a place", required("place", STRING))
 *         .replicated()
 *         .returns(STRING)
 *         .route("GET /realms/{realm}/weather/{place}")
 *         .answers(call -&gt; "sunny in " + call.stringArg("place"))
 * </pre>
 *
 * @param handler runs the operation on one node
 * @param aggregator combines the results of several nodes
 */
public record ManagementProcedure(
        ManagementOperation operation, Handler handler, NodeAggregator aggregator) {

    /** Creates a procedure with the aggregator {@link NodeAggregator#ROWS}. */
    public ManagementProcedure(ManagementOperation operation, Handler handler) {
        this(operation, handler, NodeAggregator.ROWS);
    }

    /** The implementation of a management procedure. */
    @ConsumerType
    @FunctionalInterface
    public interface Handler {
        /**
         * Handles a call. Calls run sequentially on a management API thread; the handler may
         * perform lookups but must not block.
         *
         * <p>A {@link io.patchbay.api.session.WampException} that is thrown or fails the stage is
         * sent to the caller; see {@link ManagementError}. Any other exception is logged, and the
         * caller receives a generic error.
         */
        CompletionStage<Payload> handle(ManagementCall call);
    }

    /** Starts the declaration of an operation with {@link Scope#SESSION}. */
    public static Builder ofSession(String name, String summary, Parameter... parameters) {
        return new Builder(name, Scope.SESSION, summary, parameters);
    }

    /** Starts the declaration of an operation with {@link Scope#REALM}. */
    public static Builder inRealm(String name, String summary, Parameter... parameters) {
        return new Builder(name, Scope.REALM, summary, parameters);
    }

    /** Starts the declaration of an operation with {@link Scope#MASTER}. */
    public static Builder onMaster(String name, String summary, Parameter... parameters) {
        return new Builder(name, Scope.MASTER, summary, parameters);
    }

    /** Declares a {@link ManagementOperation}, and ends with its handler. Not thread-safe. */
    public static final class Builder {
        private final String name;
        private final Scope scope;
        private final String summary;
        private final List<Parameter> parameters;
        private final List<Route> routes = new ArrayList<>();
        private @Nullable Schema result;
        private boolean isResultOptional;
        private boolean isReadOnly;
        private @Nullable Action permission;
        private int maxBodyBytes;
        private Subject subject = Subject.UNSPECIFIED;
        private NodeAggregator aggregator = NodeAggregator.ROWS;

        private Builder(String name, Scope scope, String summary, Parameter... parameters) {
            this.name = name;
            this.scope = scope;
            this.summary = summary;
            this.parameters = List.of(parameters);
        }

        /** Declares {@link Subject#REPLICATED}. */
        public Builder replicated() {
            subject = Subject.REPLICATED;
            return this;
        }

        /**
         * Declares {@link Subject#NODE}. If a call comes from another node, its caller is not a
         * session of this node, and has only its permissions on the URI of the operation.
         */
        public Builder onNode() {
            subject = Subject.NODE;
            return this;
        }

        /** Like {@link #onNode()}, with another result than rows if all nodes are selected. */
        public Builder onNode(NodeAggregator nodeAggregator) {
            aggregator = nodeAggregator;
            return onNode();
        }

        /**
         * Declares {@link Subject#EVERY_NODE}. The handler is called as for {@link #onNode}, and
         * the declared result is that of the aggregator.
         */
        public Builder onEveryNode(NodeAggregator nodeAggregator) {
            subject = Subject.EVERY_NODE;
            aggregator = nodeAggregator;
            return this;
        }

        /** Declares the type of the result. */
        public Builder returns(Schema type) {
            result = type;
            return this;
        }

        /** Declares the type of a result that not every call has. */
        public Builder mayReturn(Schema type) {
            isResultOptional = true;
            return returns(type);
        }

        /**
         * Declares that calls change nothing and are not audited. This is implied if the operation
         * has routes and all of them use GET.
         */
        public Builder readOnly() {
            isReadOnly = true;
            return this;
        }

        /** Requires a permission on the procedure's URI in addition to {@code wamp.call}. */
        public Builder requires(Action action) {
            permission = action;
            return this;
        }

        /** Allows a large HTTP request body, which is read only after authentication. */
        public Builder maxBodyBytes(int bytes) {
            maxBodyBytes = bytes;
            return this;
        }

        /**
         * Adds a route to the admin API, such as <code>PUT /realms/{realm}/users/{user}</code>.
         *
         * <p>The path parameters are the first positional arguments, in order. For POST and PUT,
         * the remaining ones are the fields of the body, or the whole body if only one object or
         * binary argument remains. For GET and DELETE, or if only optional scalars remain, they are
         * query parameters, like all keyword arguments.
         *
         * @throws IllegalArgumentException if the method or the path is invalid
         */
        public Builder route(String request) {
            return route(request, 200);
        }

        /**
         * Like {@link #route(String)}, with another status.
         *
         * @param status 201 to add a {@code Location} header, or 204 to discard the result
         */
        public Builder route(String request, int status) {
            String method = request.split(" ", -1)[0];
            routes.add(new Route(method, request.substring(method.length()).strip(), status));
            return this;
        }

        /** Ends with a handler that computes the result at once. */
        public ManagementProcedure answers(Function<ManagementCall, Object> query) {
            return runs(call -> CompletableFuture.completedStage(query.apply(call)));
        }

        /** Ends with an asynchronous handler, whose value is discarded if no result is declared. */
        public ManagementProcedure runs(Function<ManagementCall, CompletionStage<?>> action) {
            boolean hasResult = result != null;
            return handledBy(
                    call ->
                            action.apply(call)
                                    .thenApply(
                                            value ->
                                                    hasResult && value != null
                                                            ? Payload.of(value)
                                                            : Payload.EMPTY));
        }

        /** Ends with a handler that builds the payload itself. */
        public ManagementProcedure handledBy(Handler handler) {
            var operation =
                    new ManagementOperation(
                            name,
                            scope,
                            subject,
                            summary,
                            allParameters(),
                            result,
                            isResultOptional,
                            isReadOnly || hasOnlyGetRoutes(),
                            permission,
                            maxBodyBytes,
                            routes);
            return new ManagementProcedure(
                    operation,
                    call -> {
                        checkPermission(operation, call.caller());
                        return handler.handle(call);
                    },
                    aggregator);
        }

        private List<Parameter> allParameters() {
            var all = new ArrayList<>(parameters);
            if (subject.belongsToNode()) {
                String description =
                        subject == Subject.NODE
                                ? "The node, by default the called one"
                                : "The node, by default all";
                all.add(
                        Parameter.keyword(
                                ManagementOperation.NODE, Schema.STRING.describedAs(description)));
            }
            return all;
        }

        private boolean hasOnlyGetRoutes() {
            return !routes.isEmpty()
                    && routes.stream().allMatch(route -> route.method().equals("GET"));
        }

        private static void checkPermission(ManagementOperation operation, Session caller) {
            Action action = operation.permission();
            if (action != null
                    && !caller.permissions()
                            .isAllowed(action, Uri.of(operation.uri()), MatchPolicy.EXACT)) {
                throw ManagementError.exception(
                        WampError.NOT_AUTHORIZED,
                        "%s on '%s' is not granted"
                                .formatted(action.permission(), operation.uri()));
            }
        }
    }
}
