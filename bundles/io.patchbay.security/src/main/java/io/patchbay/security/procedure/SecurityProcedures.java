package io.patchbay.security.procedure;

import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.security.authentication.LoginThrottle;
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
import java.util.function.Supplier;

/** Assembles all management procedures of the security bundle. */
public final class SecurityProcedures {
    private SecurityProcedures() {}

    /**
     * @param throttle supplies the current throttle, which is replaced on reconfiguration
     * @param directory the active realms
     */
    public static List<ManagementProcedure> all(
            OperationExecutor executor,
            AsyncPasswordHasher hasher,
            Supplier<LoginThrottle> throttle,
            StoredRealmDirectory directory,
            TicketIssuer tickets,
            OAuthTokenIssuer tokens) {
        var realms = new RealmOperations(executor, hasher);
        var users = new UserOperations(executor, hasher);
        var groups = new GroupOperations(executor);
        var sources = new SourceOperations(executor);
        var grants = new GrantOperations(executor);
        var table = new ProcedureTable();
        new RealmProcedures(realms, grants).addTo(table);
        new UserProcedures(users, grants, throttle).addTo(table);
        new GroupProcedures(groups, grants).addTo(table);
        new SourceAndGrantProcedures(sources, grants, directory).addTo(table);
        new TicketProcedures(tickets).addTo(table);
        new OAuthProcedures(tokens, users, groups).addTo(table);
        return table.procedures();
    }
}
