package io.patchbay.http.message;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Provides the {@code Date} header value, cached for each second. Thread-safe. */
final class DateHeader {
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
                    .withZone(ZoneOffset.UTC);

    private record CachedDate(long second, String text) {}

    private static volatile CachedDate last = new CachedDate(-1, "");

    private DateHeader() {}

    static String now() {
        long second = System.currentTimeMillis() / 1000;
        CachedDate cached = last;
        if (cached.second != second) {
            cached = new CachedDate(second, FORMAT.format(Instant.ofEpochSecond(second)));
            last = cached;
        }
        return cached.text;
    }
}
