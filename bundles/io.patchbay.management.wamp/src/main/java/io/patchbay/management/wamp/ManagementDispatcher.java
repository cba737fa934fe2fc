package io.patchbay.management.wamp;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.api.store.StoreException;
import io.patchbay.support.log.SecurityEventLog;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Dispatches calls that the realm has authorized to their management procedures. Thread-safe. */
final class ManagementDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(ManagementDispatcher.class);

    /** Bounds memory use: decoded arguments are many times larger than their encoding. */
    private static final int MAX_ARGUMENT_BYTES = 1 << 20;

    private final LocalSessions sessions;
    private final ProcedureRegistry registry;
    private final Executor worker;
    private final SecurityEventLog securityLog = new SecurityEventLog();

    ManagementDispatcher(LocalSessions sessions, ProcedureRegistry registry, Executor worker) {
        this.sessions = sessions;
        this.registry = registry;
        this.worker = worker;
    }

    /**
     * Handles a call on the worker thread.
     *
     * @param details the {@code INVOCATION.Details}, which identify the caller and the procedure
     */
    CompletionStage<Payload> dispatch(Uri realm, Dict details, Payload payload) {
        var response = new CompletableFuture<Payload>();
        try {
            worker.execute(() -> dispatch(realm, details, payload, response));
        } catch (RejectedExecutionException e) {
            response.completeExceptionally(
                    ManagementError.exception(
                            ManagementError.TOO_MANY_REQUESTS,
                            "too many management calls are queued"));
        }
        return response.minimalCompletionStage(); // the caller cannot cancel the operation
    }

    private void dispatch(
            Uri realm, Dict details, Payload payload, CompletableFuture<Payload> response) {
        try {
            ManagementProcedure procedure = findProcedure(details);
            Session caller = findCaller(realm, details);
            ManagementCall call = authorizeAndParse(procedure, caller, payload);
            authorizeAlias(procedure, caller, details)
                    .thenCompose(allowed -> invoke(procedure, call))
                    .whenComplete(
                            (result, failure) -> complete(procedure, response, result, failure));
        } catch (WampException e) {
            response.completeExceptionally(e);
        } catch (RuntimeException e) {
            response.completeExceptionally(internalError(details.string("procedure", ""), e));
        }
    }

    private ManagementCall authorizeAndParse(
            ManagementProcedure procedure, Session caller, Payload payload) {
        try {
            checkGranted(caller, procedure);
            return ManagementCallParser.parse(procedure, caller, decode(payload));
        } catch (WampException e) {
            logRejected(procedure, caller, e);
            throw e;
        }
    }

    private static CompletionStage<Payload> invoke(
            ManagementProcedure procedure, ManagementCall call) {
        CompletionStage<Payload> stage;
        try {
            stage = procedure.handler().handle(call);
        } catch (RuntimeException e) {
            stage = CompletableFuture.failedStage(e);
        }
        return stage.whenComplete(
                (result, failure) -> AuditLog.logCompleted(procedure, call, failure));
    }

    private ManagementProcedure findProcedure(Dict details) {
        String uri = details.string("procedure", "");
        return ProcedureNameResolver.of(uri)
                .flatMap(registry::find)
                .orElseThrow(
                        () ->
                                ManagementError.exception(
                                        WampError.NO_SUCH_PROCEDURE,
                                        "no such procedure: '" + uri + "'"));
    }

    private Session findCaller(Uri realm, Dict details) {
        return sessions.find(realm, details.integer("caller", 0))
                .orElseThrow(
                        () ->
                                ManagementError.exception(
                                        ManagementError.NOT_IN_SESSION,
                                        "the calling session has ended"));
    }

    /** Checks the permission for the canonical URI, so that an alias cannot bypass it. */
    private static void checkGranted(Session caller, ManagementProcedure procedure) {
        Uri uri = canonicalUri(procedure);
        if (!caller.permissions().isGranted(Action.CALL, uri, MatchPolicy.EXACT)) {
            throw notAuthorized(uri);
        }
    }

    /** Asks dynamic authorizers about the canonical URI, unless the dealer already has. */
    private CompletionStage<Void> authorizeAlias(
            ManagementProcedure procedure, Session caller, Dict details) {
        Uri uri = canonicalUri(procedure);
        if (!caller.permissions().requiresAsyncCheck()
                || uri.toString().equals(details.string("procedure"))) {
            return CompletableFuture.completedStage(null);
        }
        return caller.permissions()
                .check(caller.authorizationRequest(Action.CALL, uri, MatchPolicy.EXACT, Dict.EMPTY))
                .thenAccept(
                        isAllowed -> {
                            if (!isAllowed) {
                                WampException rejection = notAuthorized(uri);
                                logRejected(procedure, caller, rejection);
                                throw rejection;
                            }
                        });
    }

    private void logRejected(ManagementProcedure procedure, Session caller, WampException failure) {
        AuditLog.logRejected(procedure, caller, failure);
        if (failure.error().equals(WampError.NOT_AUTHORIZED)) {
            String reason = String.valueOf(failure.payload().args().getFirst());
            securityLog.denied(caller, Action.CALL.permission(), canonicalUri(procedure), reason);
        }
    }

    private static Uri canonicalUri(ManagementProcedure procedure) {
        return Uri.of(ProcedureNameResolver.PREFIX + procedure.name());
    }

    private static WampException notAuthorized(Uri uri) {
        return ManagementError.exception(
                WampError.NOT_AUTHORIZED,
                Action.CALL.permission() + " on '" + uri + "' is not granted");
    }

    private static Payload decode(Payload payload) {
        if (payload.length() > MAX_ARGUMENT_BYTES) {
            throw ManagementError.exception(
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    "the arguments are larger than " + MAX_ARGUMENT_BYTES + " bytes");
        }
        return payload.decoded();
    }

    private static void complete(
            ManagementProcedure procedure,
            CompletableFuture<Payload> response,
            @Nullable Payload result,
            @Nullable Throwable failure) {
        if (result != null) {
            response.complete(result);
            return;
        }
        Throwable cause = WampException.unwrap(failure);
        response.completeExceptionally(
                switch (cause) {
                    case WampException wampException -> wampException;
                    case StoreException e when e.reason() != StoreException.Reason.BACKUP ->
                            storeUnavailable(e);
                    case null, default -> internalError(procedure.name(), cause);
                });
    }

    /** Omits the store's own message, which contains file names. */
    private static WampException storeUnavailable(StoreException cause) {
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
