package io.patchbay.api.internal;

import java.util.regex.Pattern;

/** The two names of the master realm: the URI of the compatible API, and the alias for people. */
public final class MasterRealm {
    public static final String URI = "com.leapsight.bondy";
    public static final String ALIAS = "master";

    /** The URI as a whole word or as the value of a log field, but not as a JSON string. */
    private static final Pattern IN_TEXT =
            Pattern.compile(
                    "(?<![^\\s'(\\[=])%1$s(?=[.,:;?')\\]]*(\\s|$))|(?<==\")%1$s(?=\")"
                            .formatted(Pattern.quote(URI)));

    private MasterRealm() {}

    /** Returns the URI of a realm that a user has named by its URI or alias. */
    public static String resolveAlias(String name) {
        return name.equalsIgnoreCase(ALIAS) ? URI : name;
    }

    /** Names the master realm by its alias. For messages and tables, never for payloads. */
    public static String withAlias(String text) {
        return text.contains(URI) ? IN_TEXT.matcher(text).replaceAll(ALIAS) : text;
    }
}
