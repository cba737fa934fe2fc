package io.patchbay.security.record;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.format.LetterCase;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Validates and normalizes user and group names, which are case-insensitive. */
public final class PrincipalNames {
    public static final String ALL = "all";
    public static final String ANONYMOUS = "anonymous";

    private static final Set<String> RESERVED =
            Set.of(ALL, ANONYMOUS, "any", "from", "on", "to", Identity.TRUSTED);
    private static final int MAX_NAME_BYTES = 254;
    private static final int MIN_USERNAME_BYTES = 3;

    private PrincipalNames() {}

    /** Returns a name in lower case, or an {@linkplain ExternalIds external ID} unchanged. */
    public static String normalize(String name) {
        return ExternalIds.isExternal(name) ? name : LetterCase.lower(name);
    }

    public static List<String> normalize(Collection<String> names) {
        return names.stream().map(PrincipalNames::normalize).toList();
    }

    /** Parses an alias, which may be an external ID that links that identity to the user. */
    public static String readAlias(ConfigReader reader) {
        String[] parts = reader.asString().split("#", 2);
        if (parts.length == 1) {
            return readUsername(reader);
        }
        return ExternalIds.of(parts[0], parts[1])
                .orElseThrow(
                        () ->
                                reader.invalid(
                                        "issuer#subject, with up to "
                                                + ExternalIds.MAX_BYTES
                                                + " bytes and no control characters"));
    }

    public static String readUsername(ConfigReader reader) {
        return readName(reader, MIN_USERNAME_BYTES, "a username");
    }

    public static String readGroup(ConfigReader reader) {
        return readName(reader, 1, "the name of a group");
    }

    /** Parses a list of group names, rejecting duplicates. */
    public static List<String> readGroups(ConfigReader list) {
        var names = new LinkedHashSet<String>();
        for (ConfigReader item : list.optionalItems("an array of group names")) {
            if (!names.add(readGroup(item))) {
                throw item.invalid("a group that is not listed twice");
            }
        }
        return List.copyOf(names);
    }

    private static String readName(ConfigReader reader, int minBytes, String description) {
        String name = normalize(reader.asString());
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes < minBytes || bytes > MAX_NAME_BYTES) {
            throw reader.invalid(
                    "%s of %d to %d bytes".formatted(description, minBytes, MAX_NAME_BYTES));
        }
        if (ExternalIds.isExternal(name)) {
            throw reader.invalid(description + " without \"#\", which marks external identities");
        }
        if (RESERVED.contains(name)) {
            String reserved = String.join(", ", new TreeSet<>(RESERVED));
            throw reader.invalid(description + " other than " + reserved + ", which are reserved");
        }
        if (name.chars().anyMatch(Character::isISOControl) || RoleNameFormat.isQualified(name)) {
            throw reader.invalid(
                    description
                            + " without control characters that does not begin with \"user/\" or \"group/\"");
        }
        return name;
    }
}
