package io.patchbay.api.management;

import io.patchbay.wamp.Payload;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The definition of a management procedure. Authorization and the argument count are checked before
 * the handler is called.
 *
 * @param name the URI without the {@code bondy.} prefix
 * @param required the names of the required positional arguments
 * @param optional the names of the optional positional arguments that follow them
 */
public record ManagementProcedure(
        String name, Scope scope, List<String> required, List<String> optional, Handler handler) {

    /** The target of a procedure, which restricts its callers in addition to the realm's grants. */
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

    public ManagementProcedure {
        required = List.copyOf(required);
        optional = List.copyOf(optional);
    }

    /** Defines a procedure with {@link Scope#SESSION}. */
    public static ManagementProcedure ofSession(String name, Handler handler, String... required) {
        return of(name, Scope.SESSION, handler, required);
    }

    /** Defines a procedure with {@link Scope#REALM}. */
    public static ManagementProcedure inRealm(String name, Handler handler, String... required) {
        return of(name, Scope.REALM, handler, required);
    }

    /** Defines a procedure with {@link Scope#MASTER}. */
    public static ManagementProcedure onMaster(String name, Handler handler, String... required) {
        return of(name, Scope.MASTER, handler, required);
    }

    private static ManagementProcedure of(
            String name, Scope scope, Handler handler, String... required) {
        return new ManagementProcedure(name, scope, List.of(required), List.of(), handler);
    }

    /** Returns a copy with the given optional positional arguments. */
    public ManagementProcedure withOptionalArgs(String... arguments) {
        return new ManagementProcedure(name, scope, required, List.of(arguments), handler);
    }
}
