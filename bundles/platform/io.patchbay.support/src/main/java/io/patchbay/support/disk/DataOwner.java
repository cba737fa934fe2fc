package io.patchbay.support.disk;

import java.util.Locale;

/**
 * What stored data belongs to, for problems and metrics.
 *
 * @param realm the URI of the realm, or empty if it is unknown
 * @param name the history rule or mapping
 */
public record DataOwner(Kind kind, String realm, String name) {
    /** The store, and the uses of a journal. */
    public enum Kind {
        STORE,
        HISTORY,
        QUEUE,
        QUEUE_COPY,
        DEAD_LETTERS;

        /** Returns the name in metrics and JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the subject of the owner's problems. */
    public String subject() {
        return kind.label() + " " + (realm.isEmpty() ? name : realm + " " + name);
    }
}
