package io.patchbay.mcp;

import io.patchbay.api.session.LocalSession;
import io.patchbay.mcp.ProtectedResource.Credentials;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The WAMP session for one token. After a newer token has replaced it, it stays open until its
 * requests have ended. Confined to the loop of the MCP session.
 */
final class Login {
    private final String tokenDigest;
    private final CompletableFuture<LocalSession> session;
    private int requests;
    private boolean isRetired;

    Login(String tokenDigest, CompletionStage<LocalSession> session) {
        this.tokenDigest = tokenDigest;
        this.session = session.toCompletableFuture();
    }

    CompletionStage<LocalSession> session() {
        return session;
    }

    /** Returns whether a request with this verified token can use the session. */
    boolean serves(Credentials credentials) {
        boolean isUsable =
                switch (session.state()) {
                    case RUNNING -> true;
                    case SUCCESS -> session.resultNow().isOpen();
                    case FAILED, CANCELLED -> false;
                };
        return isUsable && tokenDigest.equals(credentials.digest());
    }

    void retain() {
        requests++;
    }

    void release() {
        requests--;
        closeIfUnused();
    }

    void retire() {
        isRetired = true;
        closeIfUnused();
    }

    private void closeIfUnused() {
        if (isRetired && requests == 0) {
            session.thenAccept(LocalSession::close);
        }
    }
}
