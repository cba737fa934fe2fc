package io.patchbay.launcher;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;

import io.patchbay.api.internal.MasterRealm;

import java.util.regex.Pattern;

/**
 * A pattern layout for text that may quote a peer, also in the message of an exception. It limits
 * the size of an entry, replaces control characters, and indents continuation lines so that they
 * cannot pass for entries. It also names the master realm by its alias.
 */
final class SanitizingLayout extends PatternLayout {
    private static final int MAX_LENGTH = 32 * 1024;
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}&&[^\\n\\t]]");
    private static final Pattern CONTINUATION = Pattern.compile("\\n(?=[^\\t])");

    SanitizingLayout(String pattern) {
        setPattern(pattern);
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        String text = MasterRealm.withAlias(truncate(super.doLayout(event)));
        String printable = CONTROL.matcher(text).replaceAll("?");
        return CONTINUATION.matcher(printable).replaceAll("\n\t");
    }

    /** Omits the middle of a long text, because a stack trace ends with its root cause. */
    static String truncate(String text) {
        return text.length() <= MAX_LENGTH
                ? text
                : text.substring(0, MAX_LENGTH / 2)
                        + " ... "
                        + text.substring(text.length() - MAX_LENGTH / 2);
    }
}
