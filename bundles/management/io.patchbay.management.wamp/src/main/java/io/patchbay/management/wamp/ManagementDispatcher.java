package io.patchbay.management.wamp;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.store.StoreException;
import io.patchbay.support.log.SecurityEventLog;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.support.memory.ValueLimits;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Dispatches calls that the realm has authorized to their management procedures. Thread-safe. */
final class ManagementDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(ManagementDispatcher.class);

    private static final Uri INVALID_DATA = Uri.of("bondy.error.invalid_data");

    private static final int MAX_ARGUMENT_BYTES = 1 << 20;

    /** Decoded arguments can be fifty times as large as their encoding. */
    private static final int MAX_DECODED_BYTES = 4 << 20;

    /** The limits of every operation that sessions outside the master realm can call. */
    private static final ValueLimits ARGUMENTS = new ValueLimits(5_000, 256 * 1024, 32);

    private final LocalSessions sessions;
    private final ProcedureRegistry registry;
    private final Worker worker;
    private final NodeCalls nodes;
    private final SecurityEventLog securityLog = new SecurityEventLog();
    private final AuditLog auditLog = new AuditLog(securityLog);

    /** Runs calls one at a time. */
    @FunctionalInterface
    interface Worker {
        /**
         * Queues work of the given size. The stage fails if the work throws, or with a {@link
         * WampException} if it is dropped.
         *
         * @param client identifies the callers within the realm that share a turn
         */
        CompletionStage<Void> submit(Uri realm, Object client, long bytes, Runnable work);
    }

    ManagementDispatcher(
            LocalSessions sessions,
            ProcedureRegistry registry,
            Worker worker,
            Supplier<Optional<Cluster>> cluster) {
        this.sessions = sessions;
        this.registry = registry;
        this.worker = worker;
        this.nodes = new NodeCalls(cluster, worker, this::serveForwarded);
    }

    /** Returns the protocol over which the nodes forward calls. */
    NodeCalls protocol() {
        return nodes;
    }

    /** Runs the call of another node, which has authorized it, on this node only. */
    private CompletionStage<Payload> serveForwarded(String uri, ManagementCall call) {
        ManagementProcedure procedure = findProcedure(uri);
        ManagementOperation operation = procedure.operation();
        Session caller = call.caller();
        if (!operation.subject().belongsToNode()) {
            throw notAuthorized(Uri.of(uri));
        }
        ManagementCallParser.checkScope(operation.scope(), caller);
        var started = new CompletableFuture<CompletionStage<Payload>>();
        // The channel has charged the arguments.
        return worker.submit(
                        caller.realm(),
                        caller.identity().authid(),
                        0,
                        () -> started.complete(runLocally(procedure, call)))
                .thenCompose(ran -> started.resultNow())
                .whenComplete(
                        (result, failure) ->
                                auditLog.logCompleted(operation, call, result, failure, false));
    }

    private static CompletionStage<Payload> runLocally(
            ManagementProcedure procedure, ManagementCall call) {
        return CompletableFuture.completedStage(call)
                .thenCompose(procedure.handler()::handle)
                .exceptionally(
                        failure -> {
                            throw toWampException(procedure.operation(), failure);
                        });
    }

    /**
     * Authorizes a call, checks its size and queues it for the worker thread.
     *
     * @param details the {@code INVOCATION.Details}, which identify the caller and the procedure
     */
    CompletionStage<Payload> dispatch(Uri realm, Dict details, Payload payload) {
        try {
            var request =
                    new Request(
                            findProcedure(details.string("procedure", "")),
                            findCaller(realm, details.integer("caller", 0)));
            request.start(details, payload);
            return request.response
                    .minimalCompletionStage(); // the caller cannot cancel the operation
        } catch (WampException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    /** One call. Its steps run on different threads, one after the other. */
    private final class Request {
        private final ManagementOperation operation;
        private final ManagementProcedure procedure;
        private final Session caller;

        /** Holds the arguments, which asynchronous procedures keep even if the caller leaves. */
        private final DecodeBudget budget;

        private final CompletableFuture<Payload> response = new CompletableFuture<>();
        private volatile boolean isPartial;

        Request(ManagementProcedure procedure, Session caller) {
            this.operation = procedure.operation();
            this.procedure = procedure;
            this.caller = caller;
            long limit =
                    allowsLargeArguments() ? DecodeBudget.DEFAULT_LIMIT_BYTES : MAX_DECODED_BYTES;
            this.budget =
                    NodeMemory.SHARED
                            .realm(caller.realm())
                            .openDecodeBudget("a management call", limit);
        }

        void start(Dict details, Payload payload) {
            try {
                authorize();
                long bytes = checkSize(payload) + details.heapSize();
                // Anonymous clients share one turn, because each of them has another authid.
                String client =
                        ManagementCallParser.isAnonymous(caller) ? "" : caller.identity().authid();
                authorizeAlias(operation, caller, details)
                        .thenCompose(
                                allowed ->
                                        worker.submit(
                                                caller.realm(), client, bytes, () -> run(payload)))
                        .exceptionally(
                                failure -> {
                                    reject(failure);
                                    return null;
                                });
            } catch (RuntimeException e) {
                reject(e);
            }
        }

        private void authorize() {
            checkGranted(caller, operation);
            ManagementCallParser.checkScope(operation.scope(), caller);
        }

        /** Administrators of the router may pass large documents and jars through the admin API. */
        private boolean allowsLargeArguments() {
            return operation.scope() == ManagementOperation.Scope.MASTER;
        }

        /** Returns the size that the arguments have in the queue. */
        private long checkSize(Payload payload) {
            if (payload.length() > MAX_ARGUMENT_BYTES) {
                throw tooLarge("the arguments", MAX_ARGUMENT_BYTES);
            }
            long bytes = payload.heapSize();
            if (allowsLargeArguments()) {
                return Math.min(bytes, MAX_ARGUMENT_BYTES);
            }
            if (bytes > MAX_DECODED_BYTES) {
                throw tooLarge("the decoded arguments", MAX_DECODED_BYTES);
            }
            return bytes;
        }

        private void run(Payload payload) {
            // The caller may have lost its session or its grant while the call was queued.
            findCaller(caller.realm(), caller.id());
            authorize();
            ManagementCall call = ManagementCallParser.parse(operation, caller, decode(payload));
            checkValues(call);
            invoke(call)
                    .whenComplete(
                            (result, failure) -> {
                                try {
                                    auditLog.logCompleted(
                                            operation, call, result, failure, isPartial);
                                } finally {
                                    finish(result, failure);
                                }
                            });
        }

        private DecodedPayload decode(Payload payload) {
            try {
                return payload.decode(budget);
            } catch (DecodeLimitException e) {
                throw ManagementError.exception(
                        WampException.of(e).error(), String.valueOf(e.getMessage()));
            }
        }

        private void checkValues(ManagementCall call) {
            if (!allowsLargeArguments()
                    && !ARGUMENTS.allows(List.of(call.arguments(), call.keywords()))) {
                throw ManagementError.exception(
                        INVALID_DATA, "the arguments are too large, expected " + ARGUMENTS);
            }
        }

        private CompletionStage<Payload> invoke(ManagementCall call) {
            try {
                return nodes.run(
                        procedure,
                        call,
                        part -> runLocally(procedure, part),
                        () -> isPartial = true);
            } catch (RuntimeException e) {
                return CompletableFuture.failedStage(e);
            }
        }

        private void reject(Throwable failure) {
            if (WampException.unwrap(failure) instanceof WampException e
                    && e.error().equals(WampError.NOT_AUTHORIZED)) {
                String reason = e.text();
                securityLog.denied(
                        caller, Action.CALL.permission(), Uri.of(operation.uri()), reason);
            } else {
                auditLog.logRejected(operation, caller, failure);
            }
            finish(null, failure);
        }

        private void finish(@Nullable Payload result, @Nullable Throwable failure) {
            budget.close();
            if (result != null) {
                response.complete(result);
            } else {
                response.completeExceptionally(toWampException(operation, failure));
            }
        }
    }

    private ManagementProcedure findProcedure(String uri) {
        return ProcedureNameResolver.of(uri)
                .flatMap(registry::find)
                .orElseThrow(
                        () ->
                                ManagementError.exception(
                                        WampError.NO_SUCH_PROCEDURE,
                                        "no such procedure: '" + uri + "'"));
    }

    private Session findCaller(Uri realm, long id) {
        return sessions.find(realm, id)
                .orElseThrow(
                        () ->
                                ManagementError.exception(
                                        ManagementError.NOT_IN_SESSION,
                                        "the calling session has ended"));
    }

    /** Checks the permission for the canonical URI, so that an alias cannot bypass it. */
    private static void checkGranted(Session caller, ManagementOperation operation) {
        Uri uri = Uri.of(operation.uri());
        if (!caller.permissions().isGranted(Action.CALL, uri, MatchPolicy.EXACT)) {
            throw notAuthorized(uri);
        }
    }

    /** Asks dynamic authorizers about the canonical URI, unless the dealer already has. */
    private static CompletionStage<Void> authorizeAlias(
            ManagementOperation operation, Session caller, Dict details) {
        Uri uri = Uri.of(operation.uri());
        if (!caller.permissions().requiresAsyncCheck()
                || uri.toString().equals(details.string("procedure"))) {
            return CompletableFuture.completedStage(null);
        }
        return caller.permissions()
                .check(caller.authorizationRequest(Action.CALL, uri, MatchPolicy.EXACT, Dict.EMPTY))
                .thenAccept(
                        isAllowed -> {
                            if (!isAllowed) {
                                throw notAuthorized(uri);
                            }
                        });
    }

    private static WampException notAuthorized(Uri uri) {
        return ManagementError.exception(
                WampError.NOT_AUTHORIZED,
                Action.CALL.permission() + " on '" + uri + "' is not granted");
    }

    private static WampException tooLarge(String subject, long limit) {
        return ManagementError.exception(
                WampError.PAYLOAD_SIZE_EXCEEDED, subject + " are larger than " + limit + " bytes");
    }

    private static WampException toWampException(
            ManagementOperation operation, @Nullable Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        return switch (cause) {
            case WampException wampException -> wampException;
            case StoreException e when e.reason() != StoreException.Reason.BACKUP ->
                    storeUnavailable(e);
            case null, default -> internalError(operation.name(), cause);
        };
    }

    /** Omits the store's own message, which contains file names. */
    private static WampException storeUnavailable(StoreException cause) {
        if (cause.reason() == StoreException.Reason.TIMED_OUT) {
            return ManagementError.exception(
                    WampError.UNAVAILABLE, String.valueOf(cause.getMessage()));
        }
        String reason =
                switch (cause.reason()) {
                    case OVERLOADED -> "the store is overloaded";
                    case QUOTA_EXCEEDED -> String.valueOf(cause.getMessage());
                    default ->
                            "the store of this node cannot be written, for example because its disk is full";
                };
        return ManagementError.exception(
                WampError.UNAVAILABLE, "the change was not saved: " + reason);
    }

    private static WampException internalError(String procedure, @Nullable Throwable cause) {
        PluginGuard.logFailure(
                LOG, "The management procedure " + procedure + " failed", null, cause);
        return ManagementError.exception(ManagementError.INTERNAL_ERROR, "the procedure failed");
    }
}
