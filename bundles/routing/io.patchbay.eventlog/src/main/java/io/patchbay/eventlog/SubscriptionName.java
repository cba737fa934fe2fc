package io.patchbay.eventlog;

import static io.patchbay.eventlog.Errors.invalidArgument;

import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.spi.history.HistoryCall;
import io.patchbay.spi.history.LogId;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.regex.Pattern;

/**
 * The identity of a durable subscription: its realm, its user and the name that the user chose.
 *
 * @param generation see {@link LogId#generation}
 * @param account distinguishes a user of the realm from deleted users with the same name; empty for
 *     other principals
 */
record SubscriptionName(
        Uri realm,
        long generation,
        String authprovider,
        String authid,
        String account,
        String name) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,128}");

    /** Returns the caller's durable subscription with a name. */
    static SubscriptionName of(HistoryCall call, @Nullable Object name) {
        if (!(name instanceof String text && NAME.matcher(text).matches())) {
            throw invalidArgument("name", name, "1 to 128 letters, digits, '.', '_' or '-'");
        }
        Identity user = call.identity();
        if (user.authmethod().equals("anonymous") && user.authprovider().equals("static")) {
            throw Errors.of(
                    WampError.NOT_AUTHORIZED,
                    "a durable subscription belongs to a user, but this session is anonymous");
        }
        Authentication verified = user.authentication();
        return new SubscriptionName(
                call.realm().uri(),
                call.realm().generation(),
                user.authprovider(),
                user.authid(),
                verified == null ? "" : verified.account(),
                text);
    }
}
