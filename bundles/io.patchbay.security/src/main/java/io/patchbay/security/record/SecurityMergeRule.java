package io.patchbay.security.record;

import io.patchbay.api.store.MergeRule;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;

import java.util.Set;

/**
 * Resolves concurrent changes to a security record on partitioned nodes in favor of the more
 * restrictive version. For users, deletion has the highest priority, followed by disabling.
 */
@Component(immediate = true)
public final class SecurityMergeRule implements MergeRule {
    private static final Set<String> MAPS =
            Set.of(
                    RecordId.REALMS,
                    RecordId.GROUPS,
                    RecordId.USERS,
                    RecordId.SOURCES,
                    RecordId.GRANTS,
                    RecordId.TICKETS,
                    RecordId.TOKENS);
    private static final int DELETION_PRIORITY = 10_000;

    @Override
    public Set<String> maps() {
        return MAPS;
    }

    @Override
    public int priority(String map, String key, byte @Nullable [] value) {
        var id = new RecordId(map, key);
        return switch (map) {
            case RecordId.USERS -> value == null ? DELETION_PRIORITY : isEnabled(id, value) ? 0 : 1;
            case RecordId.GRANTS -> value != null ? 0 : id.isDenyGrant() ? -1 : DELETION_PRIORITY;
            default -> value == null ? DELETION_PRIORITY : 0;
        };
    }

    private static boolean isEnabled(RecordId id, byte[] value) {
        return RecordView.read(id, value, UserRecord::readStored)
                .filter(UserRecord::isEnabled)
                .isPresent();
    }
}
