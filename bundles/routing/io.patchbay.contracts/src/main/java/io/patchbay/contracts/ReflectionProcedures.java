package io.patchbay.contracts;

import static io.patchbay.api.management.ManagementProcedure.ofSession;
import static io.patchbay.api.management.Parameter.optional;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.STRING;

import io.patchbay.api.contract.Contract;
import io.patchbay.api.contract.Contract.Kind;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Session;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The procedures {@code wamp.reflection.*}, with which a client reads the contracts that concern
 * it. Specification: Advanced Profile, "Interface Reflection".
 */
final class ReflectionProcedures {
    private static final String REALM = "realm";
    private static final String URI = "uri";

    /** Bondy's clients may pass their realm first, which moves the URI to this argument. */
    private static final String URI_AFTER_REALM = "uri_after_realm";

    private final StoredCatalog catalog;

    ReflectionProcedures(StoredCatalog catalog) {
        this.catalog = catalog;
    }

    List<ManagementProcedure> procedures() {
        var procedures = new ArrayList<ManagementProcedure>();
        for (Kind kind : Kind.values()) {
            String noun = kind.wireName();
            String prefix = ManagementOperation.REFLECTION_PREFIX + noun;
            procedures.add(
                    ofSession(
                                    prefix + ".list",
                                    "List the described " + noun + "s that the caller may use",
                                    optional(REALM, STRING))
                            .replicated()
                            .returns(STRING.list())
                            .readOnly()
                            .answers(call -> list(call, kind)));
            procedures.add(
                    ofSession(
                                    prefix + ".describe",
                                    "Get the contract of one " + noun,
                                    required(URI, STRING),
                                    optional(URI_AFTER_REALM, STRING))
                            .replicated()
                            .returns(ContractProcedures.CONTRACT)
                            .readOnly()
                            .answers(call -> describe(call, kind)));
        }
        return procedures;
    }

    private List<String> list(ManagementCall call, Kind kind) {
        checkRealm(call, call.optionalStringArg(REALM));
        return catalog.of(call.realm()).contracts(kind).stream()
                .filter(contract -> isVisible(call.caller(), contract))
                .map(contract -> contract.uri().toString())
                .distinct()
                .toList();
    }

    /** Takes the URI as that of an entry, or else as a concrete URI that a pattern may match. */
    private Map<String, Object> describe(ManagementCall call, Kind kind) {
        boolean hasRealm = call.has(URI_AFTER_REALM);
        checkRealm(call, hasRealm ? call.stringArg(URI) : null);
        Uri uri = Uri.of(call.stringArg(hasRealm ? URI_AFTER_REALM : URI));
        RealmCatalog realm = catalog.of(call.realm());
        for (MatchPolicy match : MatchPolicy.values()) {
            CatalogEntry declared = realm.get(new CatalogEntry.Key(kind, uri, match));
            if (declared != null && isVisible(call.caller(), declared.contract())) {
                return declared.toJson();
            }
        }
        CatalogEntry matching = uri.isValid(UriRule.LOOSE) ? realm.find(kind, uri) : null;
        if (matching == null || !mayUse(call.caller(), kind, uri, MatchPolicy.EXACT)) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND, "no such " + kind.wireName() + " is described", URI);
        }
        return matching.toJson();
    }

    private static void checkRealm(ManagementCall call, @Nullable String realm) {
        if (realm != null && !Uri.of(LetterCase.lower(realm)).equals(call.realm())) {
            throw ManagementError.exception(
                    WampError.NOT_AUTHORIZED,
                    "reflection covers only the caller's realm; use bondy.contract.list",
                    REALM);
        }
    }

    /** A pattern also concerns a user whose grants cover only the part with the user's name. */
    private static boolean isVisible(Session caller, Contract contract) {
        Kind kind = contract.kind();
        if (mayUse(caller, kind, contract.uri(), contract.match())) {
            return true;
        }
        String authid = Uri.toComponent(caller.identity().authid());
        String pattern = contract.uri().toString();
        return switch (contract.match()) {
            case EXACT -> false;
            case PREFIX ->
                    mayUse(caller, kind, Uri.of(pattern + authid), MatchPolicy.EXACT)
                            || mayUse(
                                    caller,
                                    kind,
                                    Uri.of(pattern + authid + "."),
                                    MatchPolicy.PREFIX);
            case WILDCARD -> mayUse(caller, kind, fill(pattern, authid), MatchPolicy.EXACT);
        };
    }

    private static Uri fill(String wildcard, String value) {
        return Uri.of(
                Stream.of(wildcard.split("\\.", -1))
                        .map(component -> component.isEmpty() ? value : component)
                        .collect(Collectors.joining(".")));
    }

    private static boolean mayUse(Session caller, Kind kind, Uri uri, MatchPolicy match) {
        List<Action> actions =
                switch (kind) {
                    case PROCEDURE -> List.of(Action.CALL, Action.REGISTER);
                    case TOPIC -> List.of(Action.SUBSCRIBE, Action.PUBLISH);
                    case ERROR -> List.of();
                };
        return actions.isEmpty()
                || actions.stream()
                        .anyMatch(action -> caller.permissions().isAllowed(action, uri, match));
    }
}
