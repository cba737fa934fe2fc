package io.patchbay.security.realm;

import static io.patchbay.security.record.AuthidPattern.PLACEHOLDER;

import io.patchbay.security.record.AuthidPattern;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * The URI or pattern of one user's request. To match grants with {@code {authid}}, it puts the
 * placeholder into the request, instead of the name into each grant. Not thread-safe.
 */
final class RequestedUri {
    /** Stands for any other component, including a literal placeholder. */
    private static final String OTHER_NAME = "_";

    private final Uri uri;
    private final MatchPolicy match;
    private final String user;
    private @Nullable Uri[] byPosition = new Uri[0];

    /**
     * @param user the user's name as a URI component, or an empty string
     */
    RequestedUri(Uri uri, MatchPolicy match, String user) {
        this.uri = uri;
        this.match = match;
        this.user = user;
    }

    MatchPolicy match() {
        return match;
    }

    /** Returns the URI to compare with the stored pattern of a grant. */
    Uri forGrant(CompiledGrant grant) {
        AuthidPattern pattern = grant.perUser();
        return pattern == null ? uri : forPosition(pattern.position());
    }

    /** Returns the URI to compare with patterns that have the placeholder in this component. */
    Uri forPosition(int position) {
        if (position >= byPosition.length) {
            byPosition = Arrays.copyOf(byPosition, position + 1);
        }
        Uri rewritten = byPosition[position];
        if (rewritten == null) {
            rewritten = rewrite(position);
            byPosition[position] = rewritten;
        }
        return rewritten;
    }

    private Uri rewrite(int position) {
        String text = uri.toString();
        int start = 0;
        for (int i = 0; i < position; i++) {
            start = text.indexOf('.', start) + 1;
            if (start == 0) {
                return uri;
            }
        }
        int dot = text.indexOf('.', start);
        int end = dot < 0 ? text.length() : dot;
        String component = text.substring(start, end);
        boolean isIncomplete = match == MatchPolicy.PREFIX && dot < 0;
        String replacement;
        if (component.isEmpty() || (isIncomplete && user.startsWith(component))) {
            replacement = ""; // matches the name among others
        } else {
            replacement = component.equals(user) ? PLACEHOLDER : OTHER_NAME;
        }
        return Uri.of(text.substring(0, start) + replacement + text.substring(end));
    }

    /** Returns the number of leading characters of the request that a grant's pattern shares. */
    int commonPrefixLength(CompiledGrant grant) {
        int length = GrantRecord.commonPrefixLength(grant.uri(), forGrant(grant));
        boolean includesName =
                grant.perUser() != null && length > grant.uri().toString().indexOf(PLACEHOLDER);
        return includesName && length < Integer.MAX_VALUE
                ? length - PLACEHOLDER.length() + user.length()
                : length;
    }
}
