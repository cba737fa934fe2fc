package io.patchbay.spi.token;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.wamp.Uri;

import java.util.List;

/**
 * The key of a stored ticket or OAuth 2 grant.
 *
 * @param realm the realm that signed it
 * @param holder the username or external ID to which it was issued
 * @param scope distinguishes the records of one holder. For a ticket, the last element is the realm
 *     that is charged for the record, or empty for the signing realm
 */
public record TokenKey(TokenKind kind, Uri realm, String holder, List<String> scope) {}
