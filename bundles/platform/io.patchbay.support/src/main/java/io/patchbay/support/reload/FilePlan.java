package io.patchbay.support.reload;

import java.util.List;
import java.util.Locale;

/**
 * The changes of stored records that an edit of a file would cause. It contains no declared values.
 *
 * @param file the name of the file
 * @param id identifies the steps and the values that they write and replace
 * @param steps the changes, those that need confirmation first
 */
public record FilePlan(String file, String id, List<Step> steps) {

    /** What a step does to its record. */
    public enum Action {
        CREATE,
        UPDATE,
        DELETE;

        /** Returns the name in messages and JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The change of one record.
     *
     * @param record the kind and name of the record
     * @param fields the names of the fields that an update changes
     * @param reason why the step needs confirmation, or empty if it does not
     */
    public record Step(Action action, String record, List<String> fields, String reason) {

        boolean needsConfirmation() {
            return !reason.isEmpty();
        }

        @Override
        public String toString() {
            return action.label() + " " + record + (needsConfirmation() ? " (" + reason + ")" : "");
        }
    }
}
