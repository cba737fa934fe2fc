package io.patchbay.store.replication.replica;

import java.time.Instant;
import java.util.List;

/**
 * A record with concurrent versions that differ. Contains no values, which may be secret.
 *
 * @param versions the concurrent versions
 */
public record RecordConflict(String map, String key, List<Version> versions) {
    /**
     * @param node the node that wrote the version
     * @param time the writer's clock at that moment
     * @param isWinner whether readers see this value; false for all versions if a merge rule has
     *     combined them
     */
    public record Version(String node, Instant time, boolean isDeletion, boolean isWinner) {
        @Override
        public String toString() {
            String type = isDeletion ? "deletion" : "update";
            return type + " by " + node + " at " + time + (isWinner ? " (winner)" : "");
        }
    }
}
