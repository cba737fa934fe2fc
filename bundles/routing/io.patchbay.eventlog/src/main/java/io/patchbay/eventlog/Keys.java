package io.patchbay.eventlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.spi.history.LogId;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.disk.DataCatalog;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/** Derives the fixed-size identifiers of nodes, logs and subscriptions from their names. */
final class Keys {
    private Keys() {}

    /** Returns the first 64 bits of the SHA-256 hash of the parts. */
    static long of(Object... parts) {
        var text = new StringBuilder();
        for (Object part : parts) {
            text.append(part.toString().length()).append(':').append(part);
        }
        return ByteBuffer.wrap(Hashes.sha256(text.toString().getBytes(UTF_8))).getLong();
    }

    static long ofLog(LogId log) {
        return of(log.realm(), log.generation(), log.match().wireName(), log.uri());
    }

    /** Returns the key in positions and messages, which changes when the log is purged. */
    static long ofData(String dataId) {
        return DataCatalog.keyOf(dataId).equals(dataId)
                ? HexFormat.fromHexDigitsToLong(dataId)
                : of(dataId);
    }

    static String hex(long key) {
        return HexFormat.of().toHexDigits(key);
    }
}
