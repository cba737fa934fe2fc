package io.patchbay.management.wamp;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.support.log.LogFields;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The caller of an operation that another node has authorized and forwarded.
 *
 * @param via the node to which the caller is connected
 * @param granted the caller's permissions on the URI of the operation; it has no others here
 */
record ForwardedCaller(
        String via,
        long id,
        Uri realm,
        Identity identity,
        ConnectionInfo connection,
        Uri operation,
        List<String> granted)
        implements Session, SessionPermissions {

    /** An address that only the other node can interpret. */
    private static final class RemoteAddress extends SocketAddress {
        private static final long serialVersionUID = 1;

        private final String text;

        RemoteAddress(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** Describes a caller whose call of the operation this node has authorized. */
    static Map<String, Object> describe(Session caller, Uri operation) {
        Identity identity = caller.identity();
        List<String> granted =
                Stream.of(Action.values())
                        .filter(
                                action ->
                                        action == Action.CALL
                                                || caller.permissions()
                                                        .isAllowed(
                                                                action,
                                                                operation,
                                                                MatchPolicy.EXACT))
                        .map(Action::permission)
                        .toList();
        return Map.of(
                "session", caller.id(),
                "realm", caller.realm().toString(),
                "authid", identity.authid(),
                "authrole", identity.authrole(),
                "authmethod", identity.authmethod(),
                "authprovider", identity.authprovider(),
                "transport", caller.connection().transport(),
                "remote", LogFields.address(caller.connection()),
                "granted", granted);
    }

    static ForwardedCaller read(String via, Dict caller, Uri operation) {
        return new ForwardedCaller(
                via,
                caller.integer("session", 0),
                Uri.of(caller.string("realm", "")),
                new Identity(
                        caller.string("authid", ""),
                        caller.string("authrole", ""),
                        caller.string("authmethod", ""),
                        caller.string("authprovider", ""),
                        Dict.EMPTY),
                new ConnectionInfo(
                        caller.string("transport", ""),
                        "cluster",
                        new RemoteAddress(caller.string("remote", "")),
                        false,
                        List.of()),
                operation,
                caller.strings("granted"));
    }

    @Override
    public SessionPermissions permissions() {
        return this;
    }

    @Override
    public DecodeBudget openDecodeBudget(long limit) {
        return NodeMemory.SHARED.realm(realm).openDecodeBudget("a management call", limit);
    }

    @Override
    public boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
        return match == MatchPolicy.EXACT
                && uri.equals(operation)
                && granted.contains(action.permission());
    }

    @Override
    public boolean isCurrent() {
        return true;
    }
}
