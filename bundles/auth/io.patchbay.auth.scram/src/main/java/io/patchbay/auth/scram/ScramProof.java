package io.patchbay.auth.scram;

import io.patchbay.api.auth.ChannelBinding;
import io.patchbay.support.crypto.Hashes;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;

/** Verification of SCRAM client proofs. Specification: "SCRAM Algorithms". */
final class ScramProof {

    private ScramProof() {}

    static boolean verify(byte[] storedKey, String authMessage, byte[] proof) {
        byte[] signature = Hashes.hmacSha256(storedKey, authMessage);
        if (proof.length != signature.length) {
            return false;
        }
        byte[] clientKey = signature.clone();
        for (int i = 0; i < clientKey.length; i++) {
            clientKey[i] ^= proof[i];
        }
        return MessageDigest.isEqual(Hashes.sha256(clientKey), storedKey);
    }

    /** Builds the {@code CBindInput} defined by the specification. */
    static byte[] channelBindingInput(ChannelBinding binding) {
        String flag = (binding.isNone() ? "n" : "p=" + binding.kind()) + ",,";
        byte[] header = flag.getBytes(StandardCharsets.UTF_8);
        byte[] input = Arrays.copyOf(header, header.length + binding.data().length);
        System.arraycopy(binding.data(), 0, input, header.length, binding.data().length);
        return input;
    }
}
