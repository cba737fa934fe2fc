package io.patchbay.api.http;

import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Map;

/**
 * An OSGi service that provides the login endpoints of a security type, such as the OAuth 2 token
 * endpoint. The gateway mounts the endpoints of each type that an API version uses, and does not
 * require authentication for them.
 */
@ConsumerType
public interface LoginEndpoints {
    /** The prefix of well-known paths (RFC 8615). */
    String WELL_KNOWN = "/.well-known/";

    /** Returns the {@code type} in a path's security settings, for example {@code oauth2}. */
    String type();

    /**
     * Returns the handlers by path relative to the base path of the API version, for example {@code
     * /oauth/token}. A segment that starts with a colon matches any value. Called from any thread;
     * must not block.
     *
     * <p>A path that starts with {@link #WELL_KNOWN} is also mounted with the base path appended
     * instead of prepended (RFC 8414, section 3.1).
     *
     * @param realm the realm of the API
     * @param security the security settings from the specification, including defaults
     * @throws IllegalArgumentException if the settings are invalid; the message must state the
     *     problem and what was expected
     */
    Map<String, HttpHandler> endpoints(Uri realm, Map<String, ?> security);
}
