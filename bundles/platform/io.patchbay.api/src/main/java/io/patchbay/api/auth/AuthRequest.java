package io.patchbay.api.auth;

import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

/**
 * An authentication request, built from a client's HELLO.
 *
 * @param realm the realm to join
 * @param session the session ID that the client will have if it is admitted
 * @param details {@code HELLO.Details}
 * @param connection the client's connection
 * @param principal the user that the client claims to be; never {@code null}, even if the user does
 *     not exist or HELLO has no {@code authid}
 */
public record AuthRequest(
        Uri realm, long session, Dict details, ConnectionInfo connection, Principal principal) {}
