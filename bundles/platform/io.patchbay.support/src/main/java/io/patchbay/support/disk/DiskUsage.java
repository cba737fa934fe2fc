package io.patchbay.support.disk;

import java.util.List;

/**
 * A snapshot of the budget of one file system.
 *
 * @param disk the mount point
 * @param reserveBytes the part of the free space that is kept for the store
 */
public record DiskUsage(String disk, long freeBytes, long reserveBytes, List<Realm> realms) {
    /**
     * The open and detached journals of a realm.
     *
     * @param shareBytes the size up to which they may currently grow
     * @param refusals the records that were refused because the share was full or the disk stalled
     */
    public record Realm(String uri, long usedBytes, long shareBytes, long refusals) {}
}
