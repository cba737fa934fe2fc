package io.patchbay.management.wamp;

import io.patchbay.api.internal.MasterRealm;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.ManagementOperation.Scope;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Parameter.Kind;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the caller against a procedure's scope and binds the arguments to a {@link
 * ManagementCall}.
 */
final class ManagementCallParser {
    private static final String ANONYMOUS = "anonymous";

    private ManagementCallParser() {}

    /**
     * Parses a call. For a realm-scoped procedure, the first argument is the realm if there are
     * more arguments than required parameters.
     *
     * @throws WampException if the caller may not manage the realm or the number of arguments is
     *     wrong
     */
    static ManagementCall parse(
            ManagementOperation operation, Session caller, DecodedPayload payload) {
        List<Object> args = payload.args();
        boolean hasRealmArgument =
                operation.scope() == Scope.REALM
                        && args.size() > operation.parameters(Kind.REQUIRED).size();
        return new ManagementCall(
                caller,
                hasRealmArgument ? targetRealm(args.get(0), caller) : caller.realm(),
                bindArguments(operation, hasRealmArgument ? args.subList(1, args.size()) : args),
                payload.kwargs());
    }

    /** Throws a {@link WampException} unless the scope admits the caller. */
    static void checkScope(Scope scope, Session caller) {
        if (scope != Scope.SESSION && isAnonymous(caller)) {
            throw notAuthorized("anonymous clients are not allowed to call this procedure");
        }
        if (scope == Scope.MASTER && !isOnMaster(caller)) {
            throw notAuthorized(
                    "this procedure requires a session in realm '" + RealmDirectory.MASTER + "'");
        }
    }

    static boolean isAnonymous(Session caller) {
        return caller.identity().authrole().equals(ANONYMOUS)
                || caller.identity().authmethod().equals(ANONYMOUS);
    }

    static boolean isOnMaster(Session caller) {
        return caller.realm().equals(RealmDirectory.MASTER);
    }

    private static WampException notAuthorized(String message) {
        return ManagementError.exception(WampError.NOT_AUTHORIZED, message);
    }

    /**
     * Parses the case-insensitive realm argument and checks that the caller may manage that realm.
     */
    private static Uri targetRealm(@Nullable Object argument, Session caller) {
        if (!(argument instanceof String text)) {
            throw ManagementError.exception(
                    ManagementError.INVALID_DATATYPE,
                    "argument 'realm_uri' is not a string",
                    "realm_uri");
        }
        Uri realm = Uri.of(MasterRealm.resolveAlias(LetterCase.lower(text)));
        if (!realm.equals(caller.realm()) && !isOnMaster(caller)) {
            throw notAuthorized(
                    "managing other realms requires a session in realm '"
                            + RealmDirectory.MASTER
                            + "'");
        }
        return realm;
    }

    static List<String> names(ManagementOperation operation, Kind kind) {
        return operation.parameters(kind).stream().map(Parameter::name).toList();
    }

    private static Map<String, Object> bindArguments(
            ManagementOperation operation, List<Object> args) {
        List<String> required = names(operation, Kind.REQUIRED);
        List<String> optional = names(operation, Kind.OPTIONAL);
        if (args.size() < required.size()) {
            String missing = required.get(args.size());
            throw ManagementError.exception(
                    ManagementError.MISSING_REQUIRED_VALUE,
                    "argument '" + missing + "' is missing",
                    missing);
        }
        if (args.size() > required.size() + optional.size()) {
            throw ManagementError.exception(
                    WampError.INVALID_ARGUMENT,
                    "too many arguments; required: " + required + ", optional: " + optional);
        }
        var named = new HashMap<String, Object>();
        for (int i = 0; i < args.size(); i++) {
            boolean isRequired = i < required.size();
            named.put(
                    isRequired ? required.get(i) : optional.get(i - required.size()), args.get(i));
        }
        return named;
    }
}
