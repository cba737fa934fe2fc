package io.patchbay.security.procedure;

import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedure.Handler;
import io.patchbay.security.authentication.LoginThrottle;
import io.patchbay.security.operation.AsyncPasswordHasher;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.GroupOperations;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.RealmOperations;
import io.patchbay.security.operation.SourceOperations;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.spi.realm.AuthorizerPlugins;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Assembles all management procedures of the security bundle. */
public final class SecurityProcedures {
    private SecurityProcedures() {}

    /**
     * @param throttle supplies the current throttle, which is replaced on reconfiguration
     * @param directory the active realms
     * @param plugins consulted by permission checks
     */
    public static List<ManagementProcedure> all(
            OperationExecutor executor,
            AsyncPasswordHasher hasher,
            Supplier<LoginThrottle> throttle,
            StoredRealmDirectory directory,
            Supplier<AuthorizerPlugins> plugins) {
        var realms = new RealmOperations(executor, hasher);
        var users = new UserOperations(executor, hasher);
        var groups = new GroupOperations(executor);
        var sources = new SourceOperations(executor);
        var grants = new GrantOperations(executor);
        return Stream.of(
                        new RealmProcedures(realms, grants).procedures(),
                        new UserProcedures(users, grants, throttle).procedures(),
                        new GroupProcedures(groups, grants).procedures(),
                        new SourceAndGrantProcedures(sources, grants, directory, plugins)
                                .procedures(),
                        new OAuthProcedures(users, groups).procedures())
                .flatMap(List::stream)
                .map(SecurityProcedures::guard)
                .toList();
    }

    /** Queues the changes of a procedure by the caller's realm. */
    private static ManagementProcedure guard(ManagementProcedure procedure) {
        Handler handler = procedure.handler();
        return new ManagementProcedure(
                procedure.operation(),
                call ->
                        OperationExecutor.onBehalfOf(
                                call.caller().realm(), () -> handler.handle(call)));
    }
}
