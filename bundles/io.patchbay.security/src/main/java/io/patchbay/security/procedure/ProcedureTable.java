package io.patchbay.security.procedure;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedure.Handler;
import io.patchbay.api.management.ManagementProcedure.Scope;
import io.patchbay.api.session.WampException;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.OperationRejectedException;
import io.patchbay.security.operation.Outcome;
import io.patchbay.security.record.RecordLimits;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Collects management procedures and converts their results and rejections to WAMP payloads and
 * errors.
 */
final class ProcedureTable {
    private final List<ManagementProcedure> procedures = new ArrayList<>();

    /** The signature of a procedure. Specifying its handler adds the procedure to the table. */
    final class Signature {
        private final String name;
        private final Scope scope;
        private final List<String> required;
        private List<String> optional = List.of();

        private Signature(String name, Scope scope, String... required) {
            this.name = name;
            this.scope = scope;
            this.required = List.of(required);
        }

        Signature optional(String... arguments) {
            optional = List.of(arguments);
            return this;
        }

        /** Responds with the value of a query. */
        void returns(Function<ManagementCall, Object> query) {
            returnsAsync(call -> CompletableFuture.completedStage(query.apply(call)));
        }

        /** Responds with the value of an operation once it completes. */
        void returnsAsync(Function<ManagementCall, CompletionStage<?>> operation) {
            handledBy(call -> operation.apply(call).thenApply(result -> Payload.of(result)));
        }

        /** Responds with an empty result once an operation completes. */
        void runs(Function<ManagementCall, CompletionStage<?>> operation) {
            handledBy(call -> operation.apply(call).thenApply(result -> Payload.EMPTY));
        }

        /** Responds with the effect of an operation that removes access. */
        void reports(Function<ManagementCall, CompletionStage<Outcome>> operation) {
            handledBy(call -> operation.apply(call).thenApply(Outcome::toPayload));
        }

        void handledBy(Handler handler) {
            procedures.add(
                    new ManagementProcedure(
                            name, scope, required, optional, call -> handle(scope, handler, call)));
        }
    }

    Signature ofSession(String name, String... required) {
        return new Signature(name, Scope.SESSION, required);
    }

    Signature inRealm(String name, String... required) {
        return new Signature(name, Scope.REALM, required);
    }

    Signature onMaster(String name, String... required) {
        return new Signature(name, Scope.MASTER, required);
    }

    List<ManagementProcedure> procedures() {
        return List.copyOf(procedures);
    }

    private static CompletionStage<Payload> handle(
            Scope scope, Handler handler, ManagementCall call) {
        try {
            if (scope != Scope.MASTER) {
                checkSize(call);
            }
            return OperationExecutor.onBehalfOf(call.caller().realm(), () -> handler.handle(call))
                    .exceptionallyCompose(ProcedureTable::toWampError);
        } catch (OperationRejectedException e) {
            return toWampError(e);
        }
    }

    private static void checkSize(ManagementCall call) {
        if (!RecordLimits.ARGUMENTS.allows(List.of(call.arguments(), call.keywords()))) {
            throw new OperationRejectedException(
                    OperationRejectedException.INVALID_DATA,
                    "the arguments are too large, expected " + RecordLimits.ARGUMENTS);
        }
    }

    private static CompletionStage<Payload> toWampError(Throwable failure) {
        if (!(WampException.unwrap(failure) instanceof OperationRejectedException rejection)) {
            return CompletableFuture.failedStage(failure);
        }
        Uri error = Uri.of(rejection.error());
        String message = String.valueOf(rejection.getMessage());
        return CompletableFuture.failedStage(
                rejection.field().isEmpty()
                        ? ManagementError.exception(error, message)
                        : ManagementError.exception(error, message, rejection.field()));
    }
}
