package io.patchbay.cluster.channel;

/** Identifies one channel of a protocol between two nodes. */
public record ChannelKey(String protocol, int index) {
    @Override
    public String toString() {
        return protocol + "/" + index;
    }
}
