package io.patchbay.security.procedure;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.Outcome;
import io.patchbay.security.operation.RealmOperations;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.wamp.Uri;

import java.util.concurrent.CompletionStage;

/** The {@code bondy.realm.*} procedures. */
record RealmProcedures(RealmOperations realms, GrantOperations grants) {
    void addTo(ProcedureTable table) {
        table.onMaster("realm.create", "data")
                .returnsAsync(call -> realms.create(call.dictArg("data")));
        table.onMaster("realm.get", "uri").returns(call -> realms.get(uri(call)));
        table.onMaster("realm.list").returns(call -> realms.list());
        table.onMaster("realm.update", "uri", "data")
                .returnsAsync(call -> realms.update(uri(call), call.dictArg("data")));
        table.onMaster("realm.delete", "uri")
                .runs(call -> realms.delete(uri(call), call.booleanKwarg("force")));
        table.onMaster("realm.grants", "uri").returns(call -> grants.list(uri(call)));
        table.onMaster("realm.security.enable", "uri").reports(this::enableSecurity);
        table.onMaster("realm.security.disable", "uri")
                .runs(call -> realms.setSecurityEnabled(uri(call), false));
        table.onMaster("realm.security.status", "uri")
                .returns(call -> realms.isSecured(uri(call)) ? "enabled" : "disabled");
        table.onMaster("realm.security.is_enabled", "uri")
                .returns(call -> realms.isSecured(uri(call)));
    }

    private CompletionStage<Outcome> enableSecurity(ManagementCall call) {
        Outcome outcome = Outcome.of(!realms.isSecured(uri(call)), "security is already enabled");
        return realms.setSecurityEnabled(uri(call), true).thenApply(realm -> outcome);
    }

    private static Uri uri(ManagementCall call) {
        return Uri.of(PrincipalNames.normalize(call.stringArg("uri")));
    }
}
