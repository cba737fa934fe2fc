package io.patchbay.gateway.rest.action;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.TargetUri;

import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes the URLs in response headers that point to an upstream server point to the gateway. Other
 * URLs stay as they are.
 *
 * @param inbound the URL that the client requested
 * @param upstreamPath the raw path to which the request was forwarded
 * @param sentHost the {@code host} header that replaced the server's own name, or an empty string
 */
record RedirectRewriter(
        UpstreamPool pool, TargetUri inbound, String upstreamPath, String sentHost) {
    static final List<String> HEADERS = List.of("location", "content-location", "refresh");

    /** Matches an absolute URL, in {@code refresh} after a delay. More lenient than {@link URI}. */
    private static final Pattern URL =
            Pattern.compile(
                    "(?is)(?<delay>[0-9.]++\\s*+[;,]\\s*+(?:url\\s*+=\\s*+)?['\"]?)?"
                            + "(?:(?<scheme>https?):)?//(?<host>\\[[^\\]]*+]|[^/?#:'\"]*+)"
                            + "(?::(?<port>[0-9]{1,5}))?(?<path>/[^?#'\"]*+)?(?<rest>[?#'\"].*+)?");

    HttpResponse rewrite(HttpResponse response) {
        var headers = new LinkedHashMap<>(response.headers());
        for (String name : HEADERS) {
            headers.computeIfPresent(
                    name, (key, values) -> values.stream().map(this::rewrite).toList());
        }
        return new HttpResponse(response.status(), headers, response.body(), response.stream());
    }

    String rewrite(String value) {
        Matcher url = URL.matcher(value);
        if (!url.matches() || pool.servers().stream().noneMatch(it -> pointsTo(it.base, url))) {
            return value;
        }
        String path = publicPath(group(url, "path"));
        // Without an origin, a second slash would start a host name.
        String location =
                inbound.host().isEmpty()
                        ? path.replaceFirst("^[/\\\\]*+", "/")
                        : inbound.origin() + path;
        return group(url, "delay") + location + group(url, "rest");
    }

    private static String group(Matcher url, String name) {
        String text = url.group(name);
        return text == null ? "" : text;
    }

    /** Allows for servers that combine their own name or port with the forwarded ones. */
    private boolean pointsTo(URI server, Matcher url) {
        String host = group(url, "host");
        String scheme = group(url, "scheme");
        int port = group(url, "port").isEmpty() ? -1 : Integer.parseInt(url.group("port"));
        int serverPort =
                server.getPort() < 0 ? TargetUri.defaultPort(server.getScheme()) : server.getPort();
        if (!host.equalsIgnoreCase(server.getHost())) {
            return host.equalsIgnoreCase(sentHost.replaceFirst(":[0-9]+$", ""))
                    && port == serverPort
                    && port != inbound.port();
        }
        if (port == serverPort) {
            return true;
        }
        // Rewriting a redirect from http to https would make it a loop.
        boolean keepsScheme =
                scheme.isEmpty()
                        || scheme.equalsIgnoreCase(server.getScheme())
                        || scheme.equalsIgnoreCase(inbound.scheme());
        boolean isPublicName = host.equalsIgnoreCase(inbound.host());
        return keepsScheme && !isPublicName && (port < 0 || port == inbound.port());
    }

    /**
     * Reverses the mapping of the request's path. The segments at the end that both paths share
     * were passed on, and what precedes them was replaced.
     */
    private String publicPath(String path) {
        String publicPrefix = inbound.path();
        String upstreamPrefix = upstreamPath;
        int slash;
        while ((slash = upstreamPrefix.lastIndexOf('/')) >= 0
                && publicPrefix.endsWith(upstreamPrefix.substring(slash))) {
            int shared = upstreamPrefix.length() - slash;
            publicPrefix = publicPrefix.substring(0, publicPrefix.length() - shared);
            upstreamPrefix = upstreamPrefix.substring(0, slash);
        }
        publicPrefix = withoutTrailingSlash(publicPrefix);
        upstreamPrefix = withoutTrailingSlash(upstreamPrefix);
        boolean isBelowPrefix = (path + "/").startsWith(upstreamPrefix + "/");
        return isBelowPrefix ? publicPrefix + path.substring(upstreamPrefix.length()) : path;
    }

    private static String withoutTrailingSlash(String path) {
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }
}
