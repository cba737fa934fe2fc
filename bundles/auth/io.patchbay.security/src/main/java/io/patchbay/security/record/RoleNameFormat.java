package io.patchbay.security.record;

/**
 * The format of role names in grants: {@code all} (every non-anonymous client), {@code anonymous},
 * {@code user/name} or {@code group/name}.
 */
public final class RoleNameFormat {
    public static final String USER_PREFIX = "user/";
    public static final String GROUP_PREFIX = "group/";

    private RoleNameFormat() {}

    public static String user(String username) {
        return USER_PREFIX + username;
    }

    public static String group(String name) {
        return GROUP_PREFIX + name;
    }

    /** Returns whether the name starts with {@code user/} or {@code group/}. */
    static boolean isQualified(String name) {
        return name.startsWith(USER_PREFIX) || name.startsWith(GROUP_PREFIX);
    }
}
