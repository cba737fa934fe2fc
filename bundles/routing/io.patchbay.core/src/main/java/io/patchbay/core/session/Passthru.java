package io.patchbay.core.session;

import io.patchbay.spi.realm.Feature;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.codec.ProtocolViolationException;

import java.util.List;

/**
 * Validates payload passthru mode, in which the router forwards an opaque payload, such as an
 * encrypted one, and its {@code ppt_*} attributes unchanged.
 *
 * <p>Specification: Advanced Profile, "Payload Passthru Mode".
 */
public final class Passthru {
    private static final String SCHEME = "ppt_scheme";
    private static final List<String> ATTRIBUTES =
            List.of(SCHEME, "ppt_serializer", "ppt_cipher", "ppt_keyid");

    private Passthru() {}

    /**
     * Returns whether a message uses passthru mode.
     *
     * @param custom the options that the router forwards
     */
    public static boolean isUsed(Dict custom) {
        return custom.get(SCHEME) != null;
    }

    /**
     * Returns {@code false} if the options use passthru mode and client and router did not both
     * announce it. Messages from other nodes were already checked there.
     *
     * @param custom the options that the router forwards
     * @throws InvalidOptionException if a passthru attribute has the wrong type
     */
    public static boolean isAllowed(RouterSession sender, ClientRole role, Dict custom) {
        return !hasAttributes(custom)
                || sender.isTrusted()
                || sender.supports(role, Feature.PAYLOAD_PASSTHRU_MODE);
    }

    private static boolean hasAttributes(Dict custom) {
        boolean found = false;
        for (String attribute : ATTRIBUTES) {
            found |= custom.string(attribute) != null;
        }
        return found;
    }

    /**
     * Validates a client's message.
     *
     * @param role the role in which the client sent the message
     * @param custom the options that the router forwards
     * @return whether the message uses passthru mode
     * @throws ProtocolViolationException if the mode is used but was not announced by both sides
     * @throws InvalidOptionException if the scheme is missing or the message has keyword arguments
     */
    public static boolean check(
            RouterSession sender, ClientRole role, Dict custom, Payload payload) {
        if (custom.isEmpty() || !hasAttributes(custom)) {
            return false;
        }
        if (!isAllowed(sender, role, custom)) {
            throw new ProtocolViolationException(
                    "received a message in payload passthru mode, but the feature was"
                            + " not announced by both client and router");
        }
        if (custom.string(SCHEME, "").isEmpty()) {
            throw new InvalidOptionException(
                    SCHEME, custom.get(SCHEME), "a scheme name when ppt_* options are used");
        }
        if (payload.hasKwargs()) {
            throw new InvalidOptionException(
                    SCHEME, custom.get(SCHEME), "no keyword arguments in payload passthru mode");
        }
        return true;
    }
}
