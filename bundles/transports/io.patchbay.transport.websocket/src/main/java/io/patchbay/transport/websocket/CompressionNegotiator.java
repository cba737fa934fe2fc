package io.patchbay.transport.websocket;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Negotiates permessage-deflate from the client's {@code sec-websocket-extensions} header (RFC 7692
 * section 7.1).
 */
final class CompressionNegotiator {
    private static final String NAME = "permessage-deflate";
    private static final String LEGACY_EXTENSION = "x-webkit-deflate-frame";
    private static final String SERVER_NO_TAKEOVER = "server_no_context_takeover";
    private static final String CLIENT_NO_TAKEOVER = "client_no_context_takeover";
    private static final String SERVER_WINDOW = "server_max_window_bits";
    private static final String CLIENT_WINDOW = "client_max_window_bits";
    private static final Set<String> WINDOW_BITS =
            Set.of("8", "9", "10", "11", "12", "13", "14", "15");

    private CompressionNegotiator() {}

    /** Accepts the first supported offer, if any. */
    static Optional<Accepted> accept(List<String> headers, CompressionSettings settings) {
        if (!settings.enabled() || (!settings.contextTakeover() && isFromNetty(headers))) {
            return Optional.empty();
        }
        return headers.stream()
                .flatMap(header -> Stream.of(header.split(",")))
                .filter(CompressionNegotiator::isAcceptable)
                .findFirst()
                .map(offer -> negotiate(offer, settings));
    }

    /**
     * Detects Netty's client by the legacy extension that it offers. That client rejects response
     * parameters that it did not offer, although RFC 7692 allows them, and never offers to disable
     * context takeover.
     */
    private static boolean isFromNetty(List<String> headers) {
        return headers.stream().anyMatch(header -> header.contains(LEGACY_EXTENSION));
    }

    private static boolean isAcceptable(String offer) {
        String[] parts = offer.split(";", -1);
        if (!parts[0].trim().equalsIgnoreCase(NAME)) {
            return false;
        }
        var seen = new HashSet<String>();
        for (int i = 1; i < parts.length; i++) {
            String[] pair = parts[i].split("=", 2);
            String name = pair[0].trim().toLowerCase(Locale.ROOT);
            String value = pair.length < 2 ? "" : pair[1].trim().replace("\"", "");
            if (!seen.add(name) || !isAcceptable(name, value)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Checks an offer parameter. The JDK deflates only with a 15-bit window but inflates any size.
     */
    private static boolean isAcceptable(String name, String value) {
        return switch (name) {
            case SERVER_NO_TAKEOVER, CLIENT_NO_TAKEOVER -> value.isEmpty();
            case SERVER_WINDOW -> value.equals("15");
            case CLIENT_WINDOW -> value.isEmpty() || WINDOW_BITS.contains(value);
            default -> false;
        };
    }

    private static Accepted negotiate(String offer, CompressionSettings settings) {
        String lower = offer.toLowerCase(Locale.ROOT);
        boolean takeover =
                settings.contextTakeover()
                        && !lower.contains(SERVER_NO_TAKEOVER)
                        && !lower.contains(CLIENT_NO_TAKEOVER);
        String answer =
                takeover ? NAME : NAME + "; " + SERVER_NO_TAKEOVER + "; " + CLIENT_NO_TAKEOVER;
        return new Accepted(
                lower.contains(SERVER_WINDOW) ? answer + "; " + SERVER_WINDOW + "=15" : answer,
                new CompressionSettings(true, settings.thresholdBytes(), takeover));
    }

    /**
     * An accepted offer.
     *
     * @param header the value of the response header
     * @param settings the negotiated settings
     */
    record Accepted(String header, CompressionSettings settings) {}
}
