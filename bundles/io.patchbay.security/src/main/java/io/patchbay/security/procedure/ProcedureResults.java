package io.patchbay.security.procedure;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure.Handler;
import io.patchbay.api.session.WampException;
import io.patchbay.security.operation.OperationRejectedException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Builds the results and errors of management procedures. */
final class ProcedureResults {
    private ProcedureResults() {}

    /** Returns a completed result with one positional argument. */
    static CompletionStage<Payload> of(Object result) {
        return CompletableFuture.completedStage(Payload.of(result));
    }

    /** Returns the value of an operation as the result once it completes. */
    static CompletionStage<Payload> fromStage(CompletionStage<?> stage) {
        return stage.thenApply(result -> Payload.of(result));
    }

    /** Returns an empty result once an operation completes. */
    static CompletionStage<Payload> emptyAfter(CompletionStage<?> stage) {
        return stage.thenApply(result -> Payload.EMPTY);
    }

    /** Wraps a handler to convert rejected operations to WAMP errors. */
    static Handler withErrorMapping(Handler handler) {
        return call -> {
            try {
                return handler.handle(call)
                        .exceptionallyCompose(
                                failure -> CompletableFuture.failedStage(mapError(failure)));
            } catch (OperationRejectedException e) {
                return CompletableFuture.failedStage(mapError(e));
            }
        };
    }

    private static Throwable mapError(Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        return cause instanceof OperationRejectedException rejection
                ? mapError(rejection)
                : failure;
    }

    private static WampException mapError(OperationRejectedException rejection) {
        Uri error = Uri.of(rejection.error());
        String message = String.valueOf(rejection.getMessage());
        return rejection.field().isEmpty()
                ? ManagementError.exception(error, message)
                : ManagementError.exception(error, message, rejection.field());
    }
}
