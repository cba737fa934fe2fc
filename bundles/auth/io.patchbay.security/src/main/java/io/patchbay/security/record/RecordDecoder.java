package io.patchbay.security.record;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.management.ManagementError;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.WampError;

import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decodes the records of one listing, within a share of the heap. The quota keeps a realm below
 * that share, but not the records of a backup or of a node with a larger heap. Not thread-safe.
 */
public final class RecordDecoder {
    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(RecordDecoder.class));

    private long remainingBytes = MemoryPolicy.STORED_RECORDS.bytes();

    /**
     * Parses a record, or logs the error and returns empty if it is invalid.
     *
     * @throws io.patchbay.api.session.WampException if the listing has become too large
     */
    public <R> Optional<R> read(RecordId id, byte[] value, Function<ConfigReader, R> parser) {
        return read(id, value, parser, record -> true);
    }

    /** Like {@link #read(RecordId, byte[], Function)}, but skips records that fail a condition. */
    public <R> Optional<R> read(
            RecordId id, byte[] value, Function<ConfigReader, R> parser, Predicate<R> condition) {
        Optional<R> record;
        try {
            record = Optional.of(RecordView.parse(id, value, parser)).filter(condition);
        } catch (ConfigException e) {
            LOG.warn(
                    id.realm(),
                    id,
                    "Ignoring invalid security record",
                    "record",
                    id,
                    "cause",
                    e.getMessage());
            return Optional.empty();
        }
        remainingBytes -= record.isPresent() ? RecordLimits.decodedSize(value) : 0;
        if (remainingBytes < 0) {
            throw ManagementError.exception(
                    WampError.UNAVAILABLE,
                    "memory limit reached: the records of "
                            + id.map()
                            + " are too large to list at once");
        }
        return record;
    }
}
