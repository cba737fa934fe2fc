package io.patchbay.http.message;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.net.TrustedProxies;
import io.patchbay.support.http.HeaderBuilder;
import io.patchbay.support.log.RateLimitedLog;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Resolves the original client from the forwarding headers of trusted proxies. Only one header
 * family is used, because a proxy that sets one may pass client-supplied values through in the
 * other. Immutable.
 *
 * @param proxies the trusted proxies
 * @param useRfc7239 whether to use {@code forwarded} (RFC 7239) instead of {@code x-forwarded-for},
 *     {@code -proto}, {@code -host} and {@code -port}
 */
public record ForwardedHeaders(TrustedProxies proxies, boolean useRfc7239) {

    private static final Set<String> HEADERS =
            Set.of(
                    "forwarded",
                    "x-forwarded-for",
                    "x-forwarded-host",
                    "x-forwarded-port",
                    "x-forwarded-proto",
                    "x-envoy-external-address",
                    "x-real-ip");

    /** The headers that reveal a proxy. Unlike a string, an AsciiString caches Netty's hash. */
    private static final List<AsciiString> PROXY_HEADERS =
            Stream.concat(
                            HEADERS.stream(),
                            Stream.of(
                                    "via",
                                    "x-forwarded-server",
                                    "x-client-ip",
                                    "true-client-ip",
                                    "cf-connecting-ip"))
                    .map(AsciiString::cached)
                    .toList();

    private static final List<String> CLIENT_HEADERS =
            List.of("forwarded", "x-forwarded-for", "x-real-ip");

    /** The address of a client that a local proxy hides. It is in no range but 0.0.0.0/0. */
    private static final InetSocketAddress UNKNOWN_CLIENT =
            new InetSocketAddress(NetUtil.createInetAddressFromIpAddressString("0.0.0.0"), 0);

    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(ForwardedHeaders.class), 1, 10);

    /** The source address, scheme and requested host of one hop; each is empty if unspecified. */
    private record Hop(String from, String scheme, String host) {}

    /** A client and the host that it requested. */
    record Client(ConnectionInfo connection, UriAuthority authority) {}

    boolean isTrusted(ConnectionInfo peer) {
        return !proxies.isEmpty() && proxies.contains(peer.remote());
    }

    /**
     * Returns whether the header is an untrusted forwarding header that routes must not see, or an
     * alias such as {@code x_real_ip}.
     */
    boolean shouldStrip(String name, boolean isTrusted) {
        boolean isConfigured =
                useRfc7239 ? name.equals("forwarded") : name.startsWith("x-forwarded-");
        boolean isUsed = isTrusted && isConfigured && HEADERS.contains(name);
        return !isUsed && HEADERS.contains(HeaderBuilder.canonicalName(name));
    }

    /** Resolves an untrusted peer, which does not count as local if it forwarded the request. */
    static Client resolveUntrusted(
            ConnectionInfo peer, UriAuthority authority, HttpHeaders headers) {
        if (!isLocal(peer.remote()) || !containsAny(headers, PROXY_HEADERS)) {
            return new Client(peer, authority);
        }
        var client =
                new ConnectionInfo(
                        peer.transport(),
                        peer.listener(),
                        unknownClient(peer),
                        peer.secure(),
                        List.of());
        return new Client(client, authority);
    }

    private static boolean containsAny(HttpHeaders headers, List<? extends CharSequence> names) {
        for (CharSequence name : names) {
            if (headers.contains(name)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isLocal(SocketAddress address) {
        return !(address instanceof InetSocketAddress inet)
                || inet.getAddress() == null
                || inet.getAddress().isLoopbackAddress();
    }

    private static SocketAddress unknownClient(ConnectionInfo proxy) {
        LOG.atWarn(proxy.listener())
                .log(
                        "Listener {} cannot identify the client of a request forwarded by {}; treating it as remote client 0.0.0.0. Check proxy.trusted and proxy.headers",
                        proxy.listener(),
                        proxy.remote());
        return UNKNOWN_CLIENT;
    }

    /** Resolves the client behind a trusted proxy by walking back to the first untrusted hop. */
    Client resolveClient(ConnectionInfo proxy, UriAuthority authority, HttpHeaders headers) {
        List<Hop> hops = useRfc7239 ? parseForwarded(headers) : parseXForwarded(headers);
        InetSocketAddress address = null;
        Hop first = new Hop("", "", "");
        int resolvedHops = 0;
        for (Hop hop : hops.reversed()) {
            first = hop;
            InetSocketAddress next = address(hop.from);
            if (next == null) {
                break;
            }
            address = next;
            resolvedHops++;
            if (!proxies.contains(next)) {
                break;
            }
        }
        SocketAddress remote = address == null ? proxy.remote() : address;
        boolean isClientHidden =
                address == null ? containsAny(headers, CLIENT_HEADERS) : resolvedHops < hops.size();
        if (isClientHidden && isLocal(remote)) {
            remote = unknownClient(proxy);
        } else if (hops.isEmpty()) {
            return new Client(proxy, authority);
        }
        boolean secure =
                first.scheme.isEmpty() ? proxy.secure() : first.scheme.equalsIgnoreCase("https");
        // Certificates are dropped because they identify the proxy.
        var client =
                new ConnectionInfo(proxy.transport(), proxy.listener(), remote, secure, List.of());
        return new Client(client, UriAuthority.parse(first.host).orElse(authority));
    }

    /**
     * Parses {@code x-forwarded-*}. Only {@code for} is per hop; the other headers use their last
     * value.
     */
    private static List<Hop> parseXForwarded(HttpHeaders headers) {
        String scheme = last(headers, "x-forwarded-proto");
        String host = last(headers, "x-forwarded-host");
        String port = last(headers, "x-forwarded-port");
        boolean hasPort = host.lastIndexOf(':') > host.lastIndexOf(']');
        String authority = host.isEmpty() || port.isEmpty() || hasPort ? host : host + ":" + port;
        List<String> from = elements(headers.getAll("x-forwarded-for"), ',');
        if (from.isEmpty() && !(scheme + authority).isEmpty()) {
            return List.of(new Hop("", scheme, authority));
        }
        return from.stream().map(address -> new Hop(address, scheme, authority)).toList();
    }

    private static String last(HttpHeaders headers, String name) {
        List<String> values = elements(headers.getAll(name), ',');
        return values.isEmpty() ? "" : values.get(values.size() - 1);
    }

    private static List<Hop> parseForwarded(HttpHeaders headers) {
        var hops = new ArrayList<Hop>();
        for (String element : elements(headers.getAll("forwarded"), ',')) {
            Map<String, String> pairs = new HashMap<>();
            for (String pair : elements(List.of(element), ';')) {
                String[] parts = pair.split("=", 2);
                if (parts.length == 2) {
                    pairs.put(parts[0].strip().toLowerCase(Locale.ROOT), unquote(parts[1].strip()));
                }
            }
            UnaryOperator<String> value = name -> pairs.getOrDefault(name, "");
            hops.add(new Hop(value.apply("for"), value.apply("proto"), value.apply("host")));
        }
        return hops;
    }

    /**
     * Splits the values at unquoted separators. Scans from right to left, so that an unmatched
     * quote from the client cannot affect the elements that proxies append.
     */
    private static List<String> elements(List<String> values, char separator) {
        var elements = new ArrayList<String>();
        for (String value : values.reversed()) {
            boolean isQuoted = false;
            int end = value.length();
            for (int i = end - 1; i >= -1; i--) {
                if (i < 0 || (value.charAt(i) == separator && !isQuoted)) {
                    elements.add(value.substring(i + 1, end).strip());
                    end = i;
                } else if (value.charAt(i) == '"') {
                    // Within a quoted string, a quote is either escaped or the opening one.
                    isQuoted = !isQuoted || value.startsWith("\\", i - 1);
                }
            }
        }
        elements.removeIf(String::isEmpty);
        return elements.reversed();
    }

    private static String unquote(String value) {
        boolean isQuoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
        return isQuoted ? value.substring(1, value.length() - 1) : value;
    }

    /**
     * Parses an IP address with an optional port. Returns null for a host name, without a DNS
     * lookup.
     */
    private static @Nullable InetSocketAddress address(String text) {
        InetAddress ipAddress = NetUtil.createInetAddressFromIpAddressString(text);
        if (ipAddress != null) {
            return new InetSocketAddress(ipAddress, 0);
        }
        Optional<UriAuthority> parts = UriAuthority.parse(text);
        if (parts.isEmpty()) {
            return null;
        }
        String host = parts.get().host();
        InetAddress address =
                NetUtil.createInetAddressFromIpAddressString(
                        host.startsWith("[") ? host.substring(1, host.length() - 1) : host);
        return address == null ? null : new InetSocketAddress(address, parts.get().port());
    }
}
