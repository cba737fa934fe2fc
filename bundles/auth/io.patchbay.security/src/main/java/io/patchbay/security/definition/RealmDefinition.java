package io.patchbay.security.definition;

import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A realm with its groups, users, sources and grants. */
public record RealmDefinition(
        RealmRecord realm,
        List<GroupRecord> groups,
        List<UserDefinition> users,
        List<SourceRecord> sources,
        List<GrantRecord> grants) {
    /** Returns the JSON of the groups, sources and grants to store, by ID. */
    public Map<RecordId, Map<String, Object>> policyRecords() {
        Uri uri = realm.uri();
        var records = new LinkedHashMap<RecordId, Map<String, Object>>();
        groups.forEach(group -> records.put(RecordId.group(uri, group.name()), group.toJson()));
        sources.forEach(source -> records.put(RecordId.source(uri, source), source.toJson()));
        for (GrantRecord grant : GrantRecord.splitByPermission(grants)) {
            records.put(RecordId.grant(uri, grant), grant.toJson());
        }
        return records;
    }
}
