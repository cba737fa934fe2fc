package io.patchbay.security.procedure;

import static io.patchbay.security.operation.OperationRejectedException.notFound;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.Outcome;
import io.patchbay.security.operation.SourceOperations;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.support.net.Cidr;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.source.*}, {@code bondy.grant.*} and {@code bondy.rbac.*} procedures. */
record SourceAndGrantProcedures(
        SourceOperations sources, GrantOperations grants, StoredRealmDirectory directory) {

    void addTo(ProcedureTable table) {
        table.inRealm("source.add", "data").returnsAsync(this::addSource);
        table.inRealm("source.get", "usernames", "cidr")
                .returns(
                        call -> sources.get(call.realm(), usernames(call), call.stringArg("cidr")));
        table.inRealm("source.list").returns(call -> sources.list(call.realm()));
        table.inRealm("source.match", "username").optional("ip").returns(this::matchSources);
        table.inRealm("source.delete", "usernames", "cidr")
                .reports(
                        call ->
                                sources.remove(
                                        call.realm(), usernames(call), call.stringArg("cidr")));
        table.inRealm("grant.create", "data").reports(this::createGrant);
        table.inRealm("grant.revoke", "data")
                .reports(call -> grants.revoke(call.realm(), call.dictArg("data")));
        table.inRealm("rbac.authorize", "authid", "permission", "resource")
                .optional("context")
                .handledBy(call -> authorization(call).execute());
        table.inRealm("rbac.explain", "authid", "permission", "resource")
                .handledBy(call -> authorization(call).explain());
    }

    private static List<String> usernames(ManagementCall call) {
        return call.stringListArg("usernames");
    }

    private CompletionStage<?> addSource(ManagementCall call) {
        return sources.add(call.realm(), call.dictArg("data"))
                .thenApply(added -> added.size() == 1 ? added.get(0) : added);
    }

    private CompletionStage<Outcome> createGrant(ManagementCall call) {
        Map<String, Object> data = call.dictArg("data");
        boolean isIgnoredDenial =
                "deny".equals(data.get("effect"))
                        && directory
                                .find(call.realm())
                                .filter(realm -> !realm.policy().isSecured())
                                .isPresent();
        String warning = "the denial has no effect while the security of the realm is disabled";
        return grants.create(call.realm(), data)
                .thenApply(done -> new Outcome(true, isIgnoredDenial ? warning : "", List.of()));
    }

    private List<?> matchSources(ManagementCall call) {
        String username = call.stringArg("username");
        InetAddress address = address(call.optionalStringArg("ip"));
        return sources.realmNamedBy(call.realm(), username)
                .filter(realm -> address == null)
                .map(realm -> sources.match(realm, PrincipalNames.ALL, null))
                .orElseGet(() -> sources.match(call.realm(), username, address));
    }

    private static @Nullable InetAddress address(@Nullable String ip) {
        if (ip == null) {
            return null;
        }
        try {
            return Cidr.parseAddress(ip);
        } catch (IllegalArgumentException e) {
            throw invalid("ip", ip, "an IP address");
        }
    }

    private AuthorizeProcedure authorization(ManagementCall call) {
        Uri realm = call.realm();
        StoredRealmSecurity security =
                directory.find(realm).orElseThrow(() -> notFound("realm", realm));
        return new AuthorizeProcedure(security, call);
    }

    static WampException invalid(String argument, Object value, String expected) {
        return ManagementError.exception(
                ManagementError.INVALID_VALUE,
                "argument '%s' is \"%s\", expected %s".formatted(argument, value, expected),
                argument);
    }
}
