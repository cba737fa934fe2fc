package io.patchbay.security.file;

import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordLookup;
import io.patchbay.security.record.SecurityRepository;
import io.patchbay.wamp.Uri;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The stored records that did not come from the static realm file. The file may reference these
 * without declaring them.
 *
 * @param fileRecordIds the records declared by the previously loaded file
 */
record RecordsOutsideRealmFile(SecurityRepository repository, Set<RecordId> fileRecordIds)
        implements RecordLookup {
    @Override
    public Optional<RealmRecord> realm(Uri uri) {
        return fileRecordIds.contains(RecordId.realm(uri))
                ? Optional.empty()
                : repository.realm(uri);
    }

    @Override
    public Map<String, GroupRecord> groups(Uri realm) {
        var groups = new TreeMap<String, GroupRecord>(repository.groups(realm));
        groups.keySet().removeIf(name -> fileRecordIds.contains(RecordId.group(realm, name)));
        return groups;
    }

    @Override
    public boolean hasUser(Uri realm, String username) {
        return !fileRecordIds.contains(RecordId.user(realm, username))
                && repository.hasUser(realm, username);
    }

    @Override
    public Optional<String> alias(Uri realm, String alias) {
        return fileRecordIds.contains(RecordId.alias(realm, alias))
                ? Optional.empty()
                : repository.alias(realm, alias);
    }
}
