package io.patchbay.security.procedure;

import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.security.oauth.OAuthAccountOperations;
import io.patchbay.security.oauth.OAuthTokenIssuer;
import io.patchbay.security.operation.AsyncPasswordHasher;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.GroupOperations;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.RealmOperations;
import io.patchbay.security.operation.SourceOperations;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.ticket.TicketIssuer;

import java.util.List;
import java.util.stream.Stream;

/** Assembles all management procedures of the security bundle. */
public final class SecurityProcedures {
    private SecurityProcedures() {}

    /**
     * @param directory the active realms
     */
    public static List<ManagementProcedure> all(
            OperationExecutor executor,
            AsyncPasswordHasher hasher,
            StoredRealmDirectory directory,
            TicketIssuer tickets,
            OAuthTokenIssuer tokens) {
        var realms = new RealmOperations(executor, hasher);
        var users = new UserOperations(executor, hasher);
        var groups = new GroupOperations(executor);
        var sources = new SourceOperations(executor);
        var grants = new GrantOperations(executor);
        return Stream.of(
                        new RealmProcedures(realms, grants).all(),
                        new UserProcedures(users, grants).all(),
                        new GroupProcedures(groups, grants).all(),
                        new SourceAndGrantProcedures(sources, grants, directory).all(),
                        new TicketProcedures(tickets).all(),
                        new OAuthProcedures(
                                        tokens,
                                        OAuthAccountOperations.clients(users, groups),
                                        OAuthAccountOperations.owners(users, groups))
                                .all())
                .flatMap(List::stream)
                .map(SecurityProcedures::withErrorMapping)
                .toList();
    }

    private static ManagementProcedure withErrorMapping(ManagementProcedure procedure) {
        return new ManagementProcedure(
                procedure.name(),
                procedure.scope(),
                procedure.required(),
                procedure.optional(),
                ProcedureResults.withErrorMapping(procedure.handler()));
    }
}
