package io.patchbay.eventlog;

/** The totals of one log since it was opened. Confined to the thread of the logs. */
final class LogCounters {
    long appended;
    long unreplicated;
    long writeFailures;
    long gaps;
}
