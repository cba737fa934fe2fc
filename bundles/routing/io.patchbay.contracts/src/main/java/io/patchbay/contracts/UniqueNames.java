package io.patchbay.contracts;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** Derives distinct names that need no escaping in a reference. Not thread-safe. */
final class UniqueNames {
    private static final Pattern UNSAFE = Pattern.compile("[^A-Za-z0-9._-]");

    private final Set<String> used = new HashSet<>();

    String next(String text) {
        String base = text.isEmpty() ? "_" : UNSAFE.matcher(text).replaceAll("_");
        String name = base;
        for (int i = 2; !used.add(name); i++) {
            name = base + i;
        }
        return name;
    }
}
