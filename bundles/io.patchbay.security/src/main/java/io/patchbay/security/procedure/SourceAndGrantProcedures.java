package io.patchbay.security.procedure;

import static io.patchbay.api.management.ManagementProcedure.inRealm;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.session.WampException;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.SourceOperations;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.support.net.Cidr;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.source.*}, {@code bondy.grant.*} and {@code bondy.rbac.*} procedures. */
final class SourceAndGrantProcedures {
    private final SourceOperations sources;
    private final GrantOperations grants;
    private final StoredRealmDirectory directory;

    SourceAndGrantProcedures(
            SourceOperations sources, GrantOperations grants, StoredRealmDirectory directory) {
        this.sources = sources;
        this.grants = grants;
        this.directory = directory;
    }

    List<ManagementProcedure> all() {
        return List.of(
                inRealm("source.add", this::addSource, "data"),
                inRealm("source.get", this::getSources, "usernames", "cidr"),
                inRealm("source.list", call -> ProcedureResults.of(sources.list(call.realm()))),
                inRealm("source.match", this::matchSources, "username").withOptionalArgs("ip"),
                inRealm("source.delete", this::deleteSources, "usernames", "cidr"),
                inRealm("grant.create", this::createGrant, "data"),
                inRealm("grant.revoke", this::revokeGrant, "data"),
                inRealm("rbac.authorize", this::authorize, "authid", "permission", "resource")
                        .withOptionalArgs("context"));
    }

    private CompletionStage<Payload> addSource(ManagementCall call) {
        return ProcedureResults.fromStage(
                sources.add(call.realm(), call.dictArg("data"))
                        .thenApply(added -> added.size() == 1 ? added.get(0) : added));
    }

    private CompletionStage<Payload> getSources(ManagementCall call) {
        return ProcedureResults.of(
                sources.get(call.realm(), call.stringListArg("usernames"), call.stringArg("cidr")));
    }

    private CompletionStage<Payload> matchSources(ManagementCall call) {
        return ProcedureResults.of(
                sources.match(
                        call.realm(),
                        call.stringArg("username"),
                        address(call.optionalStringArg("ip"))));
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

    private CompletionStage<Payload> deleteSources(ManagementCall call) {
        return ProcedureResults.emptyAfter(
                sources.remove(
                        call.realm(), call.stringListArg("usernames"), call.stringArg("cidr")));
    }

    private CompletionStage<Payload> createGrant(ManagementCall call) {
        return ProcedureResults.emptyAfter(grants.create(call.realm(), call.dictArg("data")));
    }

    private CompletionStage<Payload> revokeGrant(ManagementCall call) {
        return ProcedureResults.emptyAfter(grants.revoke(call.realm(), call.dictArg("data")));
    }

    private CompletionStage<Payload> authorize(ManagementCall call) {
        StoredRealmSecurity security =
                directory
                        .find(call.realm())
                        .orElseThrow(() -> notFound("realm", call.realm().toString()));
        return new AuthorizeProcedure(security, call).execute();
    }

    static WampException notFound(String kind, String name) {
        return ManagementError.exception(
                ManagementError.NOT_FOUND, kind + " '" + name + "' does not exist");
    }

    static WampException invalid(String argument, Object value, String expected) {
        return ManagementError.exception(
                ManagementError.INVALID_VALUE,
                "argument '%s' is \"%s\", expected %s".formatted(argument, value, expected),
                argument);
    }
}
