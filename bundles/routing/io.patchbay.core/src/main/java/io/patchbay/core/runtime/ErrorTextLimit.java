package io.patchbay.core.runtime;

/** Limits the length of ABORT and ERROR text, which may quote arbitrarily long client input. */
public final class ErrorTextLimit {
    private static final int MAX_LENGTH = 200;

    private ErrorTextLimit() {}

    /**
     * Truncates the quoted part if that is sufficient, so that the explanation is preserved.
     * Otherwise truncates the end.
     */
    public static String truncate(String text) {
        int excess = text.length() - MAX_LENGTH;
        if (excess <= 0) {
            return text;
        }
        int quoteEnd = text.lastIndexOf('\'');
        int cut = quoteEnd - excess - 1;
        return cut > text.indexOf('\'')
                ? text.substring(0, cut) + "…" + text.substring(quoteEnd)
                : text.substring(0, MAX_LENGTH) + "…";
    }
}
