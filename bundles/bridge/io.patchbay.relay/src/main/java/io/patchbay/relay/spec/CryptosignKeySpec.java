package io.patchbay.relay.spec;

import static io.patchbay.support.spec.RecordBinder.require;

import io.patchbay.api.internal.NodePaths;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The cryptosign key pair with which a relay authenticates. Keys are 32 bytes in hexadecimal.
 * Exactly one source of the private key is set.
 */
public record CryptosignKeySpec(
        String pubkey,
        Optional<String> privkeyEnvVar,
        Optional<String> privkeyFile,
        Optional<String> privkey) {
    /** Describes the format of a key or challenge in error messages. */
    public static final String KEY_FORMAT = "32 bytes in hexadecimal";

    private static final String PRIVATE_KEY_FORMAT =
            KEY_FORMAT + ", optionally followed by the public key";
    private static final Pattern KEY = Pattern.compile("[0-9a-fA-F]{64}");

    public CryptosignKeySpec {
        require(isKey(pubkey), "pubkey", KEY_FORMAT);
        require(
                privkey.isEmpty() || seed(privkey.get(), pubkey).isPresent(),
                "privkey",
                PRIVATE_KEY_FORMAT);
        long count =
                Stream.of(privkeyEnvVar, privkeyFile, privkey).flatMap(Optional::stream).count();
        require(count == 1, "privkey", "exactly one of privkey_env_var, privkey_file and privkey");
    }

    /** Returns whether the string is 32 bytes in hexadecimal. */
    public static boolean isKey(String text) {
        return KEY.matcher(text).matches();
    }

    /** Returns the seed of a private key, to which libsodium's format appends the public key. */
    private static Optional<String> seed(String key, String pubkey) {
        int length = pubkey.length();
        boolean endsWithPubkey =
                key.length() == 2 * length && key.substring(length).equalsIgnoreCase(pubkey);
        return Optional.of(endsWithPubkey ? key.substring(0, length) : key)
                .filter(CryptosignKeySpec::isKey);
    }

    /**
     * Reads the seed of the private key from its source. May block.
     *
     * @param base the directory against which a relative file name is resolved
     * @throws IOException if the key is missing or invalid
     */
    public String loadKey(Path base) throws IOException {
        if (privkey.isPresent()) {
            return seed(privkey.get(), pubkey).orElseThrow();
        }
        String source = privkeyFile.or(() -> privkeyEnvVar).orElseThrow();
        String key =
                privkeyFile.isPresent()
                        ? Files.readString(NodePaths.resolve(base, Path.of(source)))
                        : System.getenv(source);
        Optional<String> seed =
                Optional.ofNullable(key).flatMap(text -> seed(text.strip(), pubkey));
        if (seed.isEmpty()) {
            throw new IOException(
                    "the private key in " + source + " is missing or is not " + PRIVATE_KEY_FORMAT);
        }
        return seed.get();
    }

    /** Returns only the public key. */
    @Override
    public String toString() {
        return pubkey;
    }
}
