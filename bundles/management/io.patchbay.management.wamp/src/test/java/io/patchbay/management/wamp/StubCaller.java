package io.patchbay.management.wamp;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** A session that may call every procedure except those whose URI ends with the denied suffix. */
record StubCaller(Uri realm, Identity identity, String deniedSuffix)
        implements Session, SessionPermissions {
    @Override
    public DecodeBudget openDecodeBudget(long limit) {
        return new DecodeBudget(limit);
    }

    static final long ID = 4711;

    @Override
    public long id() {
        return ID;
    }

    @Override
    public ConnectionInfo connection() {
        var remote = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return new ConnectionInfo("test", "test", remote, false, List.of());
    }

    @Override
    public SessionPermissions permissions() {
        return this;
    }

    @Override
    public boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
        return action == Action.CALL && !uri.toString().endsWith(deniedSuffix);
    }

    @Override
    public boolean isCurrent() {
        return true;
    }
}
