package io.patchbay.api.auth;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The authids of users of an external issuer, which have the form {@code issuer#subject} and are
 * case-sensitive. No username has this form, so an external user is a user of a realm only if an
 * administrator has added its ID to that user's aliases. Thread-safe.
 */
public final class ExternalIds {
    /** The maximum length of an ID in UTF-8. */
    public static final int MAX_BYTES = 512;

    private static final char SEPARATOR = '#';

    private ExternalIds() {}

    /**
     * Returns the ID of a subject. Empty if either part is empty, the issuer contains {@code #}, or
     * the ID is too long or contains control characters or unpaired surrogates.
     */
    public static Optional<String> of(String issuer, String subject) {
        String id = issuer + SEPARATOR + subject;
        boolean isValid =
                !issuer.isEmpty()
                        && !subject.isEmpty()
                        && !isExternal(issuer)
                        && id.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES
                        && id.codePoints().allMatch(ExternalIds::isAllowed);
        return isValid ? Optional.of(id) : Optional.empty();
    }

    private static boolean isAllowed(int codePoint) {
        return !Character.isISOControl(codePoint)
                && Character.getType(codePoint) != Character.SURROGATE;
    }

    /** Returns whether a name has the form that is reserved for external IDs. */
    public static boolean isExternal(String name) {
        return name.indexOf(SEPARATOR) >= 0;
    }
}
