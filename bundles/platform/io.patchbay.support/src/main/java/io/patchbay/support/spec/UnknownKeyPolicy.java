package io.patchbay.support.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The policy for unknown keys in a specification. */
public enum UnknownKeyPolicy {
    /** Throws a {@link ConfigException}. Applies to files and management calls. */
    REJECT,
    /** Logs a warning. Applies to stored specifications, which another version may have written. */
    WARN;

    private static final Logger LOG = LoggerFactory.getLogger(UnknownKeyPolicy.class);

    /** Applies the policy to the keys that were not read. */
    public void check(ConfigReader reader) {
        if (this == REJECT) {
            reader.rejectUnknownKeys();
        } else if (!reader.unusedKeys().isEmpty()) {
            LOG.warn("{}: ignoring unknown keys {}", reader.source(), reader.unusedKeys());
        }
    }
}
