package io.patchbay.relay.spec;

import java.util.regex.Pattern;

/**
 * The cryptosign key pair with which a relay authenticates.
 *
 * @param publicKey 32 bytes in hexadecimal
 * @param source the source of the private key
 * @param value the environment variable name, the file path or the private key itself
 */
public record CryptosignKeySpec(String publicKey, Source source, String value) {
    private static final Pattern KEY = Pattern.compile("[0-9a-fA-F]{64}");

    /** The sources of a private key. The lower-case names are fields of the relay specification. */
    public enum Source {
        PRIVKEY_ENV_VAR,
        PRIVKEY_FILE,
        PRIVKEY
    }

    /** Returns whether the string is 32 bytes in hexadecimal. */
    public static boolean isKey(String text) {
        return KEY.matcher(text).matches();
    }

    /** Returns only the public key. */
    @Override
    public String toString() {
        return publicKey;
    }
}
