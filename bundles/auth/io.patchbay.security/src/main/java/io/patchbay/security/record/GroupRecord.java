package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A group of users.
 *
 * @param groups the parent groups, whose permissions its members inherit
 * @param meta the metadata sent to its members' sessions
 */
public record GroupRecord(String name, List<String> groups, Map<String, Object> meta) {
    public static final Set<String> FIELDS = Set.of("name", "groups", "meta");

    public GroupRecord {
        groups = List.copyOf(groups);
    }

    public static GroupRecord read(ConfigReader group) {
        return new GroupRecord(
                PrincipalNames.readGroup(group.get("name")),
                PrincipalNames.readGroups(group.get("groups")),
                group.get("meta").asMap());
    }

    public Map<String, Object> toJson() {
        return Map.of("name", name, "groups", groups, "meta", meta);
    }
}
