package io.patchbay.spi.realm;

import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.ScramKey;

/** A principal whose password also has keys for AutobahnPython's dialect of WAMP-SCRAM. */
public interface AutobahnScramPrincipal extends Principal {
    /**
     * Returns the keys that are derived from the Base64 text of the Argon2 hash. They have the salt
     * and parameters of {@link #scram}.
     */
    ScramKey autobahnScram();
}
