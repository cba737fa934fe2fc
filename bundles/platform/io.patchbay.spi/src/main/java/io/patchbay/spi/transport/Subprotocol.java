package io.patchbay.spi.transport;

import io.patchbay.api.serializer.Serializer;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A subprotocol that WebSocket and HTTP clients request by a name such as {@code
 * wamp.2.json.batched}.
 *
 * @param isBatched whether messages are batched in both directions; see {@link BatchReader}
 */
public record Subprotocol(Serializer serializer, boolean isBatched) {
    private static final String BATCHED = ".batched";

    public String name() {
        return serializer.subprotocol() + (isBatched ? BATCHED : "");
    }

    /**
     * Returns the first requested subprotocol whose serializer is available, or empty if there is
     * none.
     */
    public static Optional<Subprotocol> choose(
            Iterable<String> requested, Collection<Serializer> available) {
        for (String name : requested) {
            boolean isBatched = name.endsWith(BATCHED);
            String baseName =
                    isBatched ? name.substring(0, name.length() - BATCHED.length()) : name;
            for (Serializer serializer : available) {
                if (serializer.subprotocol().equals(baseName)) {
                    return Optional.of(new Subprotocol(serializer, isBatched));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the available subprotocol names in alphabetical order, without their batched
     * variants.
     */
    public static List<String> names(Collection<Serializer> available) {
        return available.stream().map(Serializer::subprotocol).sorted().toList();
    }
}
