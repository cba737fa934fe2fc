package io.patchbay.store.replication.replica;

/** A record in transit to another node, with the values of all its versions. */
record RecordTransfer(RecordKey recordKey, RecordVersions entry) {}
