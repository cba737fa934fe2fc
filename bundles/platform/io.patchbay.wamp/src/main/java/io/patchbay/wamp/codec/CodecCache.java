package io.patchbay.wamp.codec;

import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.internal.InternTable;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;

/**
 * A per-thread cache with one codec per format. Readers, writers and intern tables are large, so
 * all sessions on a thread share them. Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // Formats are compared by identity.
public final class CodecCache {
    private static final int URI_SLOTS = 2048;

    private final InternTable<Uri> uris = new InternTable<>(URI_SLOTS, Uri::of);
    private final List<MessageCodec> codecs = new ArrayList<>();

    /**
     * Held weakly, because a stored payload can still be sent after its format has been
     * unregistered.
     */
    private final List<WeakReference<CachedReader>> readers = new ArrayList<>();

    private record CachedReader(Format format, ValueReader reader) {}

    /** Returns the codec for a format, creating it on first use. */
    public MessageCodec of(Format format) {
        for (int i = 0; i < codecs.size(); i++) {
            if (codecs.get(i).format() == format) {
                return codecs.get(i);
            }
        }
        var codec = new MessageCodec(format, uris, this::reader);
        codecs.add(codec);
        return codec;
    }

    /**
     * Returns the shared reader for payloads in the given format. It can process one payload at a
     * time.
     */
    private ValueReader reader(Format format) {
        for (int i = 0; i < readers.size(); i++) {
            CachedReader cached = readers.get(i).get();
            if (cached != null && cached.format == format) {
                return cached.reader;
            }
        }
        readers.removeIf(reference -> reference.get() == null);
        var created = new CachedReader(format, format.newReader());
        readers.add(new WeakReference<>(created));
        return created.reader;
    }

    /** Removes the codec of a format that is being unregistered. */
    public void evict(Format format) {
        codecs.removeIf(
                codec -> codec.format() == format || codec.format() == format.lenientVariant());
    }
}
