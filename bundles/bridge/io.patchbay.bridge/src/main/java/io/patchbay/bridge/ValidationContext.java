package io.patchbay.bridge;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.bridge.convert.ConversionContext;
import io.patchbay.bridge.mapping.ConverterRegistry;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.support.SecretFilter;

import java.util.Map;
import java.util.function.Consumer;

/** What {@link SpecValidator} needs from a running node, or from {@link OfflineValidation}. */
interface ValidationContext {
    /** Runs a validation, unless the connector is absent, hangs or fails unexpectedly. */
    void validate(String connector, SecretFilter secrets, Consumer<BridgeConnector> validation);

    /** Returns the filter for the errors of a link. */
    SecretFilter secretFilter(LinkSpec link, Map<String, Object> resolved);

    /** Returns whether the link is open with exactly this specification. */
    boolean isOpen(LinkSpec link);

    /** Returns a context for the mappings of a link, with only the built-in encodings. */
    ConversionContext conversionContext(String link);

    /** Returns the name under which this node opens the sink of a mapping. */
    String sinkName(String mapping);

    ConverterRegistry converters();
}
