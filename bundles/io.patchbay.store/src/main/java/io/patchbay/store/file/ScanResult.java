package io.patchbay.store.file;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The result of scanning a data file.
 *
 * @param commitRecord the commit record against which the records were verified
 * @param records all readable records
 * @param problems file-level errors, such as missing commits; excludes corrupt values
 */
record ScanResult(CommitRecord commitRecord, List<StoredRecord> records, List<String> problems) {
    /**
     * Opens, scans and closes the file that the position refers to.
     *
     * @throws CorruptStoreException if the file cannot be opened
     */
    static ScanResult scan(StoreDirectory directory, ManifestFile.Position position)
            throws IOException {
        DataFile file = DataFile.open(directory, position.fileNumber());
        try {
            return scan(file, position);
        } finally {
            file.closeImmediately();
        }
    }

    static ScanResult scan(DataFile file, ManifestFile.Position position) {
        return scan(file, position, record -> true);
    }

    /** Verifies all records, but retains only those that match the filter. */
    static ScanResult scan(
            DataFile file, ManifestFile.Position position, Predicate<StoredRecord> filter) {
        ScanResult read = file.read(filter);
        var problems = new ArrayList<>(read.problems);
        CommitRecord commitRecord = file.commitRecord();
        if (commitRecord.format() > CommitRecord.FORMAT) {
            problems.clear();
            problems.add(
                    "unsupported store format %d; this version supports formats up to %d"
                            .formatted(commitRecord.format(), CommitRecord.FORMAT));
        }
        if (commitRecord.sequence() < position.sequence()) {
            problems.add(
                    "the last %d acknowledged commits are missing"
                            .formatted(position.sequence() - commitRecord.sequence()));
        }
        return new ScanResult(commitRecord, read.records, problems);
    }

    boolean isIntact() {
        return problems.isEmpty() && records.stream().allMatch(StoredRecord::isIntact);
    }

    boolean isBehind(ManifestFile.Position position) {
        return commitRecord.sequence() < position.sequence();
    }
}
