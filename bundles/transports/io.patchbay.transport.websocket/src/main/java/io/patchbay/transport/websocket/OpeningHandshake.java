package io.patchbay.transport.websocket;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.http.spi.OriginCheck;
import io.patchbay.spi.transport.Subprotocol;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Validates a client's opening handshake and negotiates the subprotocol and compression (RFC 6455
 * section 4.2).
 */
record OpeningHandshake(
        HttpRequest request, WebSocketSettings settings, Collection<Serializer> serializers) {
    private static final String GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final String VERSION = "13";
    private static final String VERSION_HEADER = "sec-websocket-version";
    private static final String PROTOCOL_HEADER = "sec-websocket-protocol";
    private static final String EXTENSIONS_HEADER = "sec-websocket-extensions";
    private static final int KEY_BYTES = 16;

    /** The Base64 length including padding, which the JDK decoder does not require. */
    private static final int KEY_LENGTH = 24;

    /** The result of the handshake. */
    sealed interface Outcome {}

    record Rejected(UpgradeError reason, HttpResponse response) implements Outcome {}

    /**
     * A successful handshake.
     *
     * @param compression the negotiated compression settings, if any
     */
    record Negotiated(
            Subprotocol subprotocol,
            Optional<CompressionSettings> compression,
            Map<String, String> headers)
            implements Outcome {}

    Outcome negotiate() {
        if (!request.method().equals("GET")) {
            HttpResponse response = text(405, "The WebSocket handshake requires GET");
            return new Rejected(UpgradeError.NO_HANDSHAKE, response.withHeader("allow", "GET"));
        }
        if (!contains("upgrade", "websocket") || !contains("connection", "upgrade")) {
            return upgradeRequired(UpgradeError.NO_HANDSHAKE, "This is a WebSocket endpoint");
        }
        if (!request.header(VERSION_HEADER).equals(List.of(VERSION))) {
            return upgradeRequired(
                    UpgradeError.UNSUPPORTED_VERSION, "Only WebSocket version 13 is supported");
        }
        List<String> keys = request.header("sec-websocket-key");
        if (keys.size() != 1 || !isValidKey(keys.getFirst())) {
            HttpResponse response = text(400, "Missing or invalid Sec-WebSocket-Key header");
            return new Rejected(UpgradeError.NO_HANDSHAKE, response);
        }
        if (!OriginCheck.passes(settings.origins(), request.header("origin"))) {
            return new Rejected(UpgradeError.FORBIDDEN_ORIGIN, text(403, "Origin not allowed"));
        }
        return Subprotocol.choose(tokens(PROTOCOL_HEADER), serializers)
                .map(this::negotiated)
                .orElseGet(this::noSubprotocol);
    }

    private Outcome negotiated(Subprotocol subprotocol) {
        var headers = new LinkedHashMap<String, String>();
        headers.put("upgrade", "websocket");
        headers.put("sec-websocket-accept", acceptKey(request.header("sec-websocket-key").get(0)));
        headers.put(PROTOCOL_HEADER, subprotocol.name());
        Optional<CompressionNegotiator.Accepted> compression =
                CompressionNegotiator.accept(
                        request.header(EXTENSIONS_HEADER), settings.compression());
        compression.ifPresent(accepted -> headers.put(EXTENSIONS_HEADER, accepted.header()));
        return new Negotiated(
                subprotocol, compression.map(CompressionNegotiator.Accepted::settings), headers);
    }

    private Outcome noSubprotocol() {
        String supported = String.join(", ", Subprotocol.names(serializers));
        String message =
                supported.isEmpty()
                        ? "No WAMP subprotocol is currently available"
                        : "Supported subprotocols: " + supported;
        return new Rejected(UpgradeError.UNSUPPORTED_SUBPROTOCOL, text(400, message));
    }

    private static Outcome upgradeRequired(UpgradeError reason, String message) {
        HttpResponse response = text(426, message).withHeader("upgrade", "websocket");
        return new Rejected(reason, response.withHeader(VERSION_HEADER, VERSION));
    }

    private static HttpResponse text(int status, String message) {
        return HttpResponse.of(status, "text/plain; charset=utf-8", message + "\n");
    }

    private static boolean isValidKey(String key) {
        try {
            return key.length() == KEY_LENGTH
                    && Base64.getDecoder().decode(key).length == KEY_BYTES;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static String acceptKey(String key) {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-1")
                            .digest((key + GUID).getBytes(StandardCharsets.US_ASCII));
            return Base64.getEncoder().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-1 is not available", e);
        }
    }

    private boolean contains(String header, String token) {
        for (String candidate : tokens(header)) {
            if (candidate.equalsIgnoreCase(token)) {
                return true;
            }
        }
        return false;
    }

    private List<String> tokens(String header) {
        var tokens = new ArrayList<String>();
        for (String value : request.header(header)) {
            for (String token : value.split(",", -1)) {
                tokens.add(token.trim());
            }
        }
        return tokens;
    }
}
