package io.patchbay.net.outbound;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP proxy.
 *
 * @param authorization the value of {@code Proxy-Authorization}, or null to send none
 */
record HttpProxy(String host, int port, @Nullable String authorization) {
    private static final Pattern URL = Pattern.compile("http://(?:(.*)@)?(.+):([0-9]{1,5})/?");
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})");
    private static final int MAX_HEAD_BYTES = 16 * 1024;

    /** Parses a URL whose credentials are not percent-encoded, so that they can be a secret. */
    static HttpProxy parse(String url) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw new ConfigException("proxy is not a URL with a host and a port");
        }
        String credentials = parts.group(1);
        return new HttpProxy(
                parts.group(2),
                Integer.parseInt(parts.group(3)),
                credentials == null ? null : basic(credentials));
    }

    /** Returns the value of an authorization header (RFC 7617) for {@code user:password}. */
    static String basic(String credentials) {
        return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
    }

    /** Describes a failure to reach the proxy or to open a tunnel. */
    OutboundException failure(String problem) {
        String message = "the proxy %s:%d failed: %s".formatted(host, port, problem);
        return new OutboundException(Reason.PROXY, message, null, true);
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }

    /** One CONNECT exchange (RFC 9110 section 9.3.6), for channels as well as sockets. */
    static final class Tunnel {
        private final HttpProxy proxy;
        private final StringBuilder head = new StringBuilder();

        Tunnel(HttpProxy proxy) {
            this.proxy = proxy;
        }

        byte[] request(String host, int port) {
            String target = (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
            String credentials =
                    proxy.authorization == null
                            ? ""
                            : "Proxy-Authorization: " + proxy.authorization + "\r\n";
            String head = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n";
            return (head + credentials + "\r\n").getBytes(US_ASCII);
        }

        /** Takes the next byte of the response, or -1 at its end. Returns whether it is open. */
        boolean accept(int next) throws OutboundException {
            if (next < 0 || head.length() == MAX_HEAD_BYTES) {
                throw proxy.failure("it sent no HTTP response");
            }
            head.append((char) next);
            if (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
                return false;
            }
            Matcher status = STATUS_LINE.matcher(head);
            if (!status.lookingAt()) {
                throw proxy.failure("it sent no HTTP response");
            }
            if (!status.group(1).startsWith("2")) {
                throw proxy.failure("it refused the tunnel with HTTP status " + status.group(1));
            }
            return true;
        }
    }
}
