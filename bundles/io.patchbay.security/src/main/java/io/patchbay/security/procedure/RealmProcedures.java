package io.patchbay.security.procedure;

import static io.patchbay.api.management.ManagementProcedure.onMaster;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.RealmOperations;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.realm.*} procedures. */
final class RealmProcedures {
    private final RealmOperations realms;
    private final GrantOperations grants;

    RealmProcedures(RealmOperations realms, GrantOperations grants) {
        this.realms = realms;
        this.grants = grants;
    }

    List<ManagementProcedure> all() {
        return List.of(
                onMaster("realm.create", this::create, "data"),
                onMaster("realm.get", this::get, "uri"),
                onMaster("realm.list", call -> ProcedureResults.of(realms.list())),
                onMaster("realm.update", this::update, "uri", "data"),
                onMaster("realm.delete", this::delete, "uri"),
                onMaster("realm.grants", this::grants, "uri"),
                onMaster("realm.security.enable", call -> setSecurityEnabled(call, true), "uri"),
                onMaster("realm.security.disable", call -> setSecurityEnabled(call, false), "uri"),
                onMaster("realm.security.status", this::status, "uri"),
                onMaster("realm.security.is_enabled", this::isEnabled, "uri"));
    }

    private static Uri uri(ManagementCall call) {
        return Uri.of(PrincipalNames.normalize(call.stringArg("uri")));
    }

    private CompletionStage<Payload> create(ManagementCall call) {
        return ProcedureResults.fromStage(realms.create(call.dictArg("data")));
    }

    private CompletionStage<Payload> get(ManagementCall call) {
        return ProcedureResults.of(realms.get(uri(call)));
    }

    private CompletionStage<Payload> update(ManagementCall call) {
        return ProcedureResults.fromStage(realms.update(uri(call), call.dictArg("data")));
    }

    private CompletionStage<Payload> delete(ManagementCall call) {
        return ProcedureResults.emptyAfter(realms.delete(uri(call), call.booleanKwarg("force")));
    }

    private CompletionStage<Payload> grants(ManagementCall call) {
        return ProcedureResults.of(grants.list(uri(call)));
    }

    private CompletionStage<Payload> setSecurityEnabled(ManagementCall call, boolean secured) {
        return ProcedureResults.emptyAfter(realms.setSecurityEnabled(uri(call), secured));
    }

    private CompletionStage<Payload> status(ManagementCall call) {
        return ProcedureResults.of(realms.isSecured(uri(call)) ? "enabled" : "disabled");
    }

    private CompletionStage<Payload> isEnabled(ManagementCall call) {
        return ProcedureResults.of(realms.isSecured(uri(call)));
    }
}
