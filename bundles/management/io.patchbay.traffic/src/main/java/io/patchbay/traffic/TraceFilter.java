package io.patchbay.traffic;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.spi.realm.UriPatterns;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Selects the steps of a trace. The user and the session may be the sender or the receiver.
 *
 * @param authid the user, or an empty string for any
 * @param session the session ID, or 0 for any
 * @param uri the URI or pattern; the empty prefix also matches steps without a URI
 */
record TraceFilter(String authid, long session, Uri uri, MatchPolicy match) {
    private static final String AUTHID = "authid";
    private static final String SESSION = "session";
    private static final String URI = "uri";
    private static final String MATCH = "match";

    /**
     * Parses the document of a call or the output of {@link #toMap}.
     *
     * @throws ConfigException if the filter is invalid or could never match
     */
    static TraceFilter read(ConfigReader data) {
        if (!data.has(AUTHID) && !data.has(SESSION) && !data.has(URI)) {
            throw data.error(
                    "needs an authid, a session or a uri; the uri \"*\" matches everything");
        }
        String text = data.getString(URI, "");
        Uri uri = Uri.of(text.equals("*") ? "" : text);
        MatchPolicy match =
                data.has(MATCH) && !uri.toString().isEmpty()
                        ? MatchPolicy.of(
                                Dict.of(
                                        MATCH,
                                        data.getChoice(MATCH, "exact", "prefix", "wildcard")))
                        : MatchPolicy.infer(uri);
        Optional<String> expected = UriPatterns.findMistake(uri, match);
        if (expected.isPresent()) {
            throw data.invalid(URI, expected.get());
        }
        return new TraceFilter(
                data.getString(AUTHID, ""), data.getLong(SESSION, 0, 0, Ids.MAX), uri, match);
    }

    Map<String, Object> toMap() {
        return Map.of(
                AUTHID, authid, SESSION, session, URI, uri.toString(), MATCH, match.wireName());
    }

    /** Returns the criteria that are set, for operators. */
    Map<String, Object> describe() {
        var criteria = new HashMap<String, Object>();
        criteria.put(URI, uri.toString().isEmpty() ? "*" : uri.toString());
        if (!authid.isEmpty()) {
            criteria.put(AUTHID, authid);
        }
        if (session != 0) {
            criteria.put(SESSION, session);
        }
        return criteria;
    }

    boolean matches(TraceStep step) {
        TraceStep.Request request = step.request();
        boolean involvesClient =
                isClient(request.session(), request.authid())
                        || (step.peer() instanceof TraceStep.SessionPeer peer
                                && isClient(peer.session(), peer.authid()));
        Uri target = request.uri();
        if (uri.toString().isEmpty()) {
            return involvesClient && !isCausedByWatching(request);
        }
        return involvesClient && target != null && match.matches(uri, target);
    }

    /** A tenant's tools log in to the traced realm and call these procedures for every poll. */
    private static boolean isCausedByWatching(TraceStep.Request request) {
        String target = Objects.toString(request.uri(), "");
        return target.equals("bondy.trace.read")
                || target.startsWith("bondy.traffic.")
                || (target.equals("bondy.user.logged_in") && request.action().equals("publish"));
    }

    private boolean isClient(long id, String name) {
        return (session == 0 || session == id)
                && (authid.isEmpty() || authid.equalsIgnoreCase(name));
    }
}
