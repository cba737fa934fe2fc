package io.patchbay.api.auth;

import io.patchbay.wamp.InvalidOptionException;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/**
 * A TLS channel binding, which ties an authentication to its connection.
 *
 * @param kind the binding type from {@code authextra.channel_binding}, or {@code null} for none
 * @param data the channel binding data, or an empty array for none
 */
public record ChannelBinding(@Nullable String kind, byte[] data) {

    /**
     * Returns the channel binding requested in HELLO.
     *
     * @param isSupported tests whether the authentication method can use the binding data
     * @throws InvalidOptionException if the connection has no usable binding of the requested type
     */
    public static ChannelBinding fromRequest(AuthRequest request, Predicate<byte[]> isSupported) {
        String kind = request.details().dict("authextra").string("channel_binding");
        if (kind == null) {
            return new ChannelBinding(null, new byte[0]);
        }
        return request.connection()
                .channelBinding(kind)
                .filter(isSupported)
                .map(data -> new ChannelBinding(kind, data))
                .orElseThrow(
                        () ->
                                new InvalidOptionException(
                                        "authextra.channel_binding",
                                        kind,
                                        "no value, or a type available on this connection: "
                                                + request.connection().channelBindings()));
    }

    /** Returns whether the client requested no channel binding. */
    public boolean isNone() {
        return kind == null;
    }
}
