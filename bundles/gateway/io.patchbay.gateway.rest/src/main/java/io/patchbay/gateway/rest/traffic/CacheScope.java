package io.patchbay.gateway.rest.traffic;

import io.patchbay.api.http.HttpRequest;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * The parts of a request, besides its URI, on which an operation's response can depend.
 *
 * @param isShared whether clients that send equal requests may share a response
 * @param headers the headers that the operation reads by name, in lower case
 * @param readsAllHeaders whether it may also read any other header
 */
public record CacheScope(boolean isShared, List<String> headers, boolean readsAllHeaders) {
    private static final String HEADER_PREFIX = "request.headers.";

    /** The expression paths that differ between anonymous clients with equal requests. */
    private static final Set<String> CLIENT_PATHS =
            Set.of(
                    "request",
                    "request.peername",
                    "security",
                    "security.session",
                    "security.authid",
                    "security.username");

    /** The headers that control caching or identify a single request. */
    private static final Set<String> UNKEYED_HEADERS =
            Set.of(
                    "cache-control",
                    "connection",
                    "if-modified-since",
                    "if-none-match",
                    "pragma",
                    "traceparent",
                    "tracestate",
                    "x-request-id");

    /**
     * @param isPublic whether the operation requires no credentials
     * @param paths the expression paths that the operation's templates reference
     * @param actionReadsRequest whether the action may read the request without a template
     */
    public static CacheScope of(
            boolean isPublic, Collection<String> paths, boolean actionReadsRequest) {
        var headers = new TreeSet<>(List.of("accept", "accept-language"));
        paths.stream()
                .filter(path -> path.startsWith(HEADER_PREFIX))
                .forEach(
                        path ->
                                headers.add(
                                        path.substring(HEADER_PREFIX.length())
                                                .toLowerCase(Locale.ROOT)));
        return new CacheScope(
                isPublic && paths.stream().noneMatch(CLIENT_PATHS::contains),
                List.copyOf(headers),
                actionReadsRequest || paths.contains("request.headers"));
    }

    /** Returns the names of the request's headers that belong in the cache key. */
    Set<String> keyHeaders(HttpRequest request) {
        var names = new TreeSet<String>();
        if (readsAllHeaders) {
            names.addAll(request.headers().keySet());
            names.removeAll(UNKEYED_HEADERS);
        }
        names.addAll(headers);
        names.add("origin");
        return names;
    }
}
