package io.patchbay.transport.websocket;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.serializer.Subprotocol;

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
final class OpeningHandshake {
    private static final String GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final String VERSION = "13";
    private static final String VERSION_HEADER = "sec-websocket-version";
    private static final String PROTOCOL_HEADER = "sec-websocket-protocol";
    private static final String EXTENSIONS_HEADER = "sec-websocket-extensions";
    private static final int KEY_BYTES = 16;

    /** The Base64 length including padding, which the JDK decoder does not require. */
    private static final int KEY_LENGTH = 24;

    private final HttpRequest request;
    private final WebSocketSettings settings;
    private final Collection<Serializer> serializers;

    /**
     * Creates the handshake.
     *
     * @param serializers the currently registered serializers
     */
    OpeningHandshake(
            HttpRequest request, WebSocketSettings settings, Collection<Serializer> serializers) {
        this.request = request;
        this.settings = settings;
        this.serializers = serializers;
    }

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
            return rejected(
                    405,
                    UpgradeError.NO_HANDSHAKE,
                    "The WebSocket handshake requires GET",
                    "allow",
                    "GET");
        }
        if (!contains("upgrade", "websocket") || !contains("connection", "upgrade")) {
            return upgradeRequired(UpgradeError.NO_HANDSHAKE, "This is a WebSocket endpoint");
        }
        if (!values(VERSION_HEADER).equals(List.of(VERSION))) {
            return upgradeRequired(
                    UpgradeError.UNSUPPORTED_VERSION, "Only WebSocket version 13 is supported");
        }
        if (values("sec-websocket-key").size() != 1
                || !isValidKey(values("sec-websocket-key").get(0))) {
            return rejected(
                    400, UpgradeError.NO_HANDSHAKE, "Missing or invalid Sec-WebSocket-Key header");
        }
        if (!values("origin").stream().allMatch(settings.origins()::allows)) {
            return rejected(403, UpgradeError.FORBIDDEN_ORIGIN, "Origin not allowed");
        }
        return Subprotocol.choose(tokens(PROTOCOL_HEADER), serializers)
                .map(this::negotiated)
                .orElseGet(this::noSubprotocol);
    }

    private Outcome negotiated(Subprotocol subprotocol) {
        var headers = new LinkedHashMap<String, String>();
        headers.put("upgrade", "websocket");
        headers.put("sec-websocket-accept", acceptKey(values("sec-websocket-key").get(0)));
        headers.put(PROTOCOL_HEADER, subprotocol.name());
        Optional<CompressionNegotiator.Accepted> compression =
                CompressionNegotiator.accept(values(EXTENSIONS_HEADER), settings.compression());
        compression.ifPresent(accepted -> headers.put(EXTENSIONS_HEADER, accepted.header()));
        return new Negotiated(
                subprotocol, compression.map(CompressionNegotiator.Accepted::settings), headers);
    }

    private Outcome noSubprotocol() {
        String supported = String.join(", ", Subprotocol.names(serializers));
        return rejected(
                400,
                UpgradeError.UNSUPPORTED_SUBPROTOCOL,
                supported.isEmpty()
                        ? "No WAMP subprotocol is currently available"
                        : "Supported subprotocols: " + supported);
    }

    private Outcome upgradeRequired(UpgradeError reason, String text) {
        return rejected(426, reason, text, "upgrade", "websocket", VERSION_HEADER, VERSION);
    }

    private static Outcome rejected(
            int status, UpgradeError reason, String text, String... headers) {
        var response = HttpResponse.of(status, "text/plain; charset=utf-8", text + "\n");
        for (int i = 0; i < headers.length; i += 2) {
            response = response.withHeader(headers[i], headers[i + 1]);
        }
        return new Rejected(reason, response);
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
        return tokens(header).stream().anyMatch(token::equalsIgnoreCase);
    }

    private List<String> tokens(String header) {
        var tokens = new ArrayList<String>();
        for (String value : values(header)) {
            for (String token : value.split(",")) {
                tokens.add(token.trim());
            }
        }
        return tokens;
    }

    private List<String> values(String header) {
        return request.headers().getOrDefault(header, List.of());
    }
}
