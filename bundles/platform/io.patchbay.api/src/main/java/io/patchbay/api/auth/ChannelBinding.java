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
        byte[] data = request.connection().channelBinding(kind).filter(isSupported).orElse(null);
        if (data == null) {
            String expected =
                    "no value, or a type available on this connection: "
                            + request.connection().channelBindings();
            throw new InvalidOptionException("authextra.channel_binding", kind, expected);
        }
        return new ChannelBinding(kind, data);
    }

    /** Returns whether the client requested no channel binding. */
    public boolean isNone() {
        return kind == null;
    }
}
