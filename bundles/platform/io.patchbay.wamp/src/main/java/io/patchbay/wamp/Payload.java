package io.patchbay.wamp;

import io.patchbay.wamp.format.Ambiguity;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The application payload of a message ({@code Arguments|list, ArgumentsKw|dict}). It holds either
 * validated bytes in their original format or decoded values. Bytes are decoded on demand, and the
 * result is not cached.
 *
 * <p>The payload of a received message <em>borrows</em> the transport's buffer and is valid only
 * until the call that delivered it returns. Call {@link #detach()} before storing it or passing it
 * to another thread. A detached payload is immutable and can be shared.
 */
public final class Payload implements HeapSized {
    public static final Payload EMPTY =
            new Payload(null, new byte[0], 0, 0, 0, List.of(), Map.of());

    private static final int MAX_UNCHARGED_BYTES = 1 << 20;

    private final @Nullable Format format;
    private final byte[] bytes;
    private final int offset;
    private final int length;
    private final int count;
    private final List<Object> args;
    private final Map<String, Object> kwargs;

    /** Caches {@link #heapSize}, or is 0. A race only repeats the computation. */
    private int decodedSize;

    private Payload(
            @Nullable Format format,
            byte[] bytes,
            int offset,
            int length,
            int count,
            List<Object> args,
            Map<String, Object> kwargs) {
        this.format = format;
        this.bytes = bytes;
        this.offset = offset;
        this.length = length;
        this.count = count;
        this.args = args;
        this.kwargs = kwargs;
    }

    /**
     * Wraps the tail of a message, as delimited by a {@link ValueReader} of the given format,
     * without copying it.
     *
     * @param count the number of encoded elements: 1 for args, 2 for args and kwargs
     */
    public static Payload encoded(Format format, byte[] bytes, int offset, int length, int count) {
        return count == 0
                ? EMPTY
                : new Payload(format, bytes, offset, length, count, List.of(), Map.of());
    }

    /**
     * Creates a payload from values without copying them. Supported values are {@code null}, {@code
     * Boolean}, {@code Long}, {@code BigInteger}, {@code Double}, {@code String}, {@code byte[]},
     * and lists and maps of these.
     */
    public static Payload of(List<Object> args, Map<String, Object> kwargs) {
        int count = kwargs.isEmpty() ? args.isEmpty() ? 0 : 1 : 2;
        return count == 0 ? EMPTY : new Payload(null, EMPTY.bytes, 0, 0, count, args, kwargs);
    }

    /** Creates a payload of positional arguments; see {@link #of(List, Map)} for their types. */
    public static Payload of(Object... args) {
        return of(Arrays.asList(args), Map.of());
    }

    /**
     * Returns the number of message elements in this payload: 0, 1 (args) or 2 (args and kwargs).
     */
    public int count() {
        return count;
    }

    /**
     * Returns the format of {@link #bytes}, or {@code null} if this payload holds decoded values.
     */
    public @Nullable Format format() {
        return format;
    }

    /**
     * Returns the array that holds the encoded form at [{@link #offset}, offset + {@link #length}).
     */
    public byte[] bytes() {
        return bytes;
    }

    public int offset() {
        return offset;
    }

    /**
     * Returns the length of the encoded form in bytes, or 0 if this payload holds decoded values.
     */
    public int length() {
        return length;
    }

    /** Returns the estimated heap size in bytes. Takes linear time for decoded values. */
    @Override
    public long heapSize() {
        if (format != null || count == 0) {
            return length;
        }
        int size = decodedSize;
        if (size == 0) {
            size =
                    (int)
                            Math.min(
                                    DecodeBudget.sizeOf(args) + DecodeBudget.sizeOf(kwargs),
                                    Integer.MAX_VALUE);
            decodedSize = size;
        }
        return size;
    }

    /** Returns an equivalent payload that does not borrow a buffer. Encoded bytes are copied. */
    public Payload detach() {
        if (format == null) {
            return this;
        }
        byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
        return new Payload(format, copy, 0, length, count, args, kwargs);
    }

    /**
     * Returns the positional arguments of a small payload, or an empty list. An encoded payload is
     * decoded on every call, and no account is charged; see {@link #decode(DecodeBudget)}.
     *
     * @throws DecodeLimitException if the values need more memory than twice their encoded size
     *     plus 1 MiB
     */
    public List<Object> args() {
        return decodeSmall().args();
    }

    /** Like {@link #args}, for the keyword arguments. */
    public Map<String, Object> kwargs() {
        return decodeSmall().kwargs();
    }

    private DecodedPayload decodeSmall() {
        return decode(new DecodeBudget(MAX_UNCHARGED_BYTES + 2L * length));
    }

    /** Returns whether there is at least one keyword argument, without decoding any values. */
    public boolean hasKwargs() {
        if (count < 2 || format == null) {
            return count == 2;
        }
        ValueReader reader = format.newReader();
        reader.resetToTail(bytes, offset, length, count);
        reader.hasNext();
        reader.skip();
        reader.hasNext();
        reader.beginMap();
        return reader.hasNext();
    }

    /**
     * Returns the values, and charges those that have to be decoded to the budget.
     *
     * @throws DecodeLimitException if the budget is exceeded
     */
    public DecodedPayload decode(DecodeBudget budget) {
        return decode(budget, Format::newReader);
    }

    /**
     * Like {@link #decode(DecodeBudget)}, for callers that decode many payloads.
     *
     * @param readers returns a reader for a format, which is used exclusively during this call
     */
    public DecodedPayload decode(DecodeBudget budget, Function<Format, ValueReader> readers) {
        if (format == null) {
            return values();
        }
        budget.reserveAhead(length);
        ValueReader reader = readers.apply(format);
        reader.resetToTail(bytes, offset, length, count);
        List<Object> list = reader.hasNext() ? reader.readList(budget) : List.of();
        return new DecodedPayload(list, reader.hasNext() ? reader.readMap(budget) : Map.of());
    }

    /**
     * Returns the values of a payload that was created from values.
     *
     * @throws IllegalStateException if the payload is encoded; use {@link #decode(DecodeBudget)}
     */
    public DecodedPayload values() {
        if (format != null) {
            throw new IllegalStateException("the payload is encoded");
        }
        return new DecodedPayload(args, kwargs);
    }

    /**
     * Writes the payload elements to the writer's open list.
     *
     * @param source a reader for {@link #format}, used exclusively during this call, or {@code
     *     null} if this payload holds decoded values
     */
    public void writeTo(ValueWriter writer, @Nullable ValueReader source) {
        if (format != null && source != null) {
            source.resetToTail(bytes, offset, length, count);
            while (source.hasNext()) {
                source.copyTo(writer);
            }
        } else if (count > 0) {
            writer.write(args);
            if (count == 2) {
                writer.write(kwargs);
            }
        }
    }

    /**
     * Returns the first part that a receiver may read differently from the router, without decoding
     * the payload. Its field starts with {@code /args} or {@code /kwargs}.
     *
     * @throws io.patchbay.wamp.format.EncodeLimitException if decoded values are nested too deeply
     */
    public Optional<Ambiguity> findAmbiguity() {
        if (format == null) {
            return Ambiguity.findInDecoded("/args", args)
                    .or(() -> Ambiguity.findInDecoded("/kwargs", kwargs));
        }
        ValueReader reader = format.newReader();
        reader.resetToTail(bytes, offset, length, count);
        reader.hasNext();
        Optional<Ambiguity> inArgs = Ambiguity.findInEncoded("/args", reader);
        return inArgs.isEmpty() && reader.hasNext()
                ? Ambiguity.findInEncoded("/kwargs", reader)
                : inArgs;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Payload that
                && decode(new DecodeBudget()).equals(that.decode(new DecodeBudget()));
    }

    @Override
    public int hashCode() {
        return decode(new DecodeBudget()).hashCode();
    }

    @Override
    public String toString() {
        return format == null
                ? new ArrayList<>(args) + " " + kwargs
                : length + " bytes of " + format.name();
    }
}
