package io.patchbay.core.cluster;

import static io.patchbay.support.binary.LengthPrefixed.readString;
import static io.patchbay.support.binary.LengthPrefixed.writeString;

import io.patchbay.core.broker.RetainedVersion;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.ByteSink;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary codec of the lists that a {@link RetainedEventExchange} sends. A list starts with its
 * length (4 bytes). A topic is length-prefixed. A version consists of the publication ID (8), the
 * timestamp (8), the tombstone flag (1) and the topic.
 */
final class RetainedVersionCodec {
    private RetainedVersionCodec() {}

    static void writeVersions(List<RetainedVersion> versions, ByteSink sink) {
        sink.putInt(versions.size());
        for (RetainedVersion version : versions) {
            sink.putLong(version.publication());
            sink.putLong(version.publishedMicros());
            sink.put(version.isTombstone() ? 1 : 0);
            writeString(sink, version.topic().toString());
        }
    }

    static List<RetainedVersion> readVersions(ByteBuffer buffer) {
        var versions = new ArrayList<RetainedVersion>();
        for (int remaining = buffer.getInt(); remaining > 0; remaining--) {
            long publication = buffer.getLong();
            long publishedMicros = buffer.getLong();
            boolean isTombstone = buffer.get() != 0;
            Uri topic = Uri.of(readString(buffer));
            versions.add(new RetainedVersion(topic, publication, publishedMicros, isTombstone));
        }
        return versions;
    }

    static void writeTopics(List<Uri> topics, ByteSink sink) {
        sink.putInt(topics.size());
        topics.forEach(topic -> writeString(sink, topic.toString()));
    }

    static List<Uri> readTopics(ByteBuffer buffer) {
        var topics = new ArrayList<Uri>();
        for (int remaining = buffer.getInt(); remaining > 0; remaining--) {
            topics.add(Uri.of(readString(buffer)));
        }
        return topics;
    }
}
