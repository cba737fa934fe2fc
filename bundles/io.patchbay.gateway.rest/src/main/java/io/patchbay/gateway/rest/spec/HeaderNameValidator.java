package io.patchbay.gateway.rest.spec;

import java.util.regex.Pattern;

/** Validates HTTP header names (RFC 9110 section 5.1). */
public final class HeaderNameValidator {
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~-]+");

    private HeaderNameValidator() {}

    public static boolean isValid(String name) {
        return TOKEN.matcher(name).matches();
    }
}
