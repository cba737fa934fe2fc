package io.patchbay.core.meta;

import static io.patchbay.core.meta.MetaCallException.invalidArgument;

import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.history.ReadRequest;
import io.patchbay.spi.history.SubscriptionName;
import io.patchbay.wamp.IntegerCoercion;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Parses the arguments of {@code wamp.history.*}. Methods throw {@link MetaCallException}. */
final class HistoryReadArguments {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,128}");
    private static final int MAX_POSITION_LENGTH = 16 << 10;
    private static final long DEFAULT_WAIT_MILLIS = 30_000;
    private static final long MAX_WAIT_MILLIS = 60_000;

    private HistoryReadArguments() {}

    static MatchPolicy match(MetaCall call) {
        Object value = call.get("match");
        for (MatchPolicy policy : MatchPolicy.values()) {
            if (value == null || policy.wireName().equals(value)) {
                return policy; // the first is the default
            }
        }
        throw invalidArgument("match", value, "exact, prefix or wildcard");
    }

    static ReadRequest request(MetaCall call, List<LogId> logs, MatchPolicy match, Uri topic) {
        Object name = call.get("name");
        return new ReadRequest(
                logs,
                match,
                topic,
                call.string("after", MAX_POSITION_LENGTH),
                start(call.get("start"), name != null),
                EventHistoryArguments.limit(call.get("limit"), EventHistoryArguments.MAX_EVENTS),
                timeout(call.get("wait")),
                name == null ? null : subscription(call.caller(), name),
                call.caller().policy().security().rules().quotas());
    }

    /** A durable subscription has no default, so that its expiry is reported as a gap. */
    private static @Nullable String start(@Nullable Object value, boolean isDurable) {
        if (value == null) {
            return isDurable ? null : ReadRequest.LATEST;
        }
        if (value.equals(ReadRequest.EARLIEST) || value.equals(ReadRequest.LATEST)) {
            return (String) value;
        }
        throw invalidArgument("start", value, "earliest or latest");
    }

    private static Duration timeout(@Nullable Object value) {
        Long millis =
                value == null ? Long.valueOf(DEFAULT_WAIT_MILLIS) : IntegerCoercion.toLong(value);
        if (millis == null || millis < 0) {
            throw invalidArgument("wait", value, "a number of milliseconds");
        }
        return Duration.ofMillis(Math.min(millis, MAX_WAIT_MILLIS));
    }

    /** Returns the caller's durable subscription with a name. */
    static SubscriptionName subscription(RouterSession caller, @Nullable Object name) {
        if (!(name instanceof String text && NAME.matcher(text).matches())) {
            throw invalidArgument("name", name, "1 to 128 letters, digits, '.', '_' or '-'");
        }
        Identity user = caller.identity();
        if (user.authmethod().equals("anonymous") && user.authprovider().equals("static")) {
            throw new MetaCallException(
                    WampError.NOT_AUTHORIZED,
                    "a durable subscription belongs to a user, but this session is anonymous");
        }
        Authentication verified = user.authentication();
        return new SubscriptionName(
                caller.realm(),
                caller.policy().security().generation(),
                user.authprovider(),
                user.authid(),
                verified == null ? "" : verified.account(),
                text);
    }
}
