package io.patchbay.core.session;

import io.patchbay.wamp.Message.Event;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Lets subscribers share an event that each of them gets at another time, such as a retained one.
 * It keeps no encoding that their queues have released. Thread-safe.
 */
public final class SharedEncodings {
    /** Must be referenced by its encoding, so that both are collected together. */
    record Key(long subscription, long publication, Format format) {
        Key(Event event, Format format) {
            this(event.subscription(), event.publication(), format);
        }
    }

    private final Map<Key, WeakReference<SharedEncoding>> encodings = new WeakHashMap<>();

    synchronized @Nullable SharedEncoding get(Key key) {
        WeakReference<SharedEncoding> reference = encodings.get(key);
        return reference == null ? null : reference.get();
    }

    /** Returns the encoding for the key, which another thread may have added first. */
    synchronized SharedEncoding add(Key key, byte[] bytes) {
        SharedEncoding encoding = get(key);
        if (encoding == null) {
            encoding = new SharedEncoding(bytes, key);
            encodings.remove(key); // put would keep the earlier key
            encodings.put(key, new WeakReference<>(encoding));
        }
        return encoding;
    }
}
