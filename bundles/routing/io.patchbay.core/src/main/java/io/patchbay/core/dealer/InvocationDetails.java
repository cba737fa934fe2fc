package io.patchbay.core.dealer;

import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.SessionDetails;
import io.patchbay.spi.realm.DisclosurePolicy;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;

import java.util.LinkedHashMap;

/** Builds {@code INVOCATION.Details}, which are empty for most calls. */
final class InvocationDetails {
    private static final String SESSION_INFO = "_session_info";

    private InvocationDetails() {}

    /**
     * Builds all details except {@code progress}. Runs on the caller's event loop.
     *
     * @param timeout the call timeout in milliseconds, or 0 for none
     */
    static Dict of(PendingCall call, long timeout) {
        CallOptions options = call.options;
        Callee callee = call.callee;
        boolean isPattern = callee.registration().match() != MatchPolicy.EXACT;
        boolean isDisclosed = isDisclosed(call);
        boolean includesSessionInfo =
                callee.disclosesSession
                        && call.caller.policy().callerDisclosure() != DisclosurePolicy.NEVER;
        boolean forwardsTimeout = timeout > 0 && callee.forwardsTimeout();
        if (options == CallOptions.NONE
                && !isPattern
                && !isDisclosed
                && !includesSessionInfo
                && !forwardsTimeout) {
            return Dict.EMPTY;
        }
        var details = new LinkedHashMap<String, Object>(options.custom().asMap());
        if (isPattern) {
            details.put("procedure", call.procedure.toString());
        }
        if (isDisclosed) {
            details.put("caller", call.caller.id());
            details.put("caller_authid", call.caller.identity().authid());
            details.put("caller_authrole", call.caller.identity().authrole());
        }
        if (includesSessionInfo) {
            details.put(SESSION_INFO, SessionDetails.of(call.caller));
        } else {
            details.remove(SESSION_INFO); // prevents spoofing by the caller
        }
        if (call.receivesProgress
                && callee.session().supports(ClientRole.CALLEE, Feature.PROGRESSIVE_CALL_RESULTS)) {
            details.put("receive_progress", true);
        }
        if (forwardsTimeout) {
            details.put("timeout", timeout);
        }
        if (callee.isRelay) {
            details.put(RelayOptions.DETAIL, options.routingOptions(timeout));
        }
        return Dict.of(details);
    }

    /**
     * Returns whether to disclose the caller. Trusted callees can request disclosure even if the
     * realm forbids it.
     */
    private static boolean isDisclosed(PendingCall call) {
        return switch (call.caller.policy().callerDisclosure()) {
            case ALWAYS -> true;
            case NEVER -> call.callee.disclosesCaller && call.callee.session().isTrusted();
            case ON_REQUEST -> call.options.disclosesMe() || call.callee.disclosesCaller;
        };
    }
}
