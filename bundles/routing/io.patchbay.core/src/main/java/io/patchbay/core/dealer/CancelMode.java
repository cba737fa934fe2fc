package io.patchbay.core.dealer;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;

/**
 * The values of {@code CANCEL.Options.mode}.
 *
 * <p>Specification: Advanced Profile, "Call Canceling".
 */
enum CancelMode {
    /** The caller receives ERROR immediately; the callee is not interrupted. */
    SKIP("skip"),
    /** The callee is interrupted and its response is forwarded to the caller. */
    KILL("kill"),
    /** The callee is interrupted and the caller receives ERROR immediately. */
    KILL_NO_WAIT("killnowait");

    private final String wireName;

    CancelMode(String wireName) {
        this.wireName = wireName;
    }

    String wireName() {
        return wireName;
    }

    static CancelMode of(Dict options) {
        String mode = options.string("mode", KILL_NO_WAIT.wireName);
        for (CancelMode candidate : values()) {
            if (candidate.wireName.equals(mode)) {
                return candidate;
            }
        }
        throw new InvalidOptionException("mode", mode, "\"skip\", \"kill\" or \"killnowait\"");
    }
}
