package io.patchbay.eventlog;

import io.patchbay.spi.realm.HistoryRule;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps a restored backup from shortening a log. The limits of the rule's latest revision are noted
 * in the catalog, which a restore does not roll back. Only a later {@linkplain
 * HistoryRule#confirmedRevision confirmed revision} can lower them.
 */
final class KeptLimits {
    private static final Pattern NOTE =
            Pattern.compile("([0-9a-f]{16}) ([0-9]{1,10}) ([0-9]{1,18}) ([0-9]{1,18})");

    private KeptLimits() {}

    /** Returns a text that sorts after those of all earlier revisions. */
    static String noteOf(HistoryRule rule) {
        return rule.revision() == 0
                ? ""
                : String.format(
                        Locale.ROOT,
                        "%016x %d %d %d",
                        rule.revision(),
                        rule.events(),
                        rule.bytes(),
                        rule.age().toMillis());
    }

    /** Returns the rule with limits that are no lower than those of a note, unless confirmed. */
    static HistoryRule apply(HistoryRule rule, String note) {
        Matcher fields = NOTE.matcher(note);
        if (rule.revision() == 0
                || !fields.matches()
                || rule.confirmedRevision() > Long.parseUnsignedLong(fields.group(1), 16)) {
            return rule;
        }
        long events = Math.min(Long.parseLong(fields.group(2)), HistoryRule.UNLIMITED_EVENTS);
        long ageMillis = Long.parseLong(fields.group(4));
        return new HistoryRule(
                rule.match(),
                rule.uri(),
                Math.max(rule.events(), (int) events),
                Math.max(rule.bytes(), Long.parseLong(fields.group(3))),
                rule.age().isZero() || ageMillis == 0
                        ? Duration.ZERO
                        : Duration.ofMillis(Math.max(rule.age().toMillis(), ageMillis)),
                rule.isDurable(),
                rule.revision(),
                rule.confirmedRevision());
    }

    /** Describes the limits with the keys of a rule. */
    static String describe(HistoryRule rule) {
        return (rule.hasEventLimit() ? "events_max " + rule.events() + ", " : "")
                + "bytes_max "
                + rule.bytes()
                + ", age_max_s "
                + rule.age().toSeconds();
    }
}
