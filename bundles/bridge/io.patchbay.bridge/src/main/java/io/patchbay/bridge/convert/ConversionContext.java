package io.patchbay.bridge.convert;

import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.spec.EncodingSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.MappingStats;

/** The objects that a converter needs in addition to its mapping's specification. */
public record ConversionContext(
        TemplateContext templates,
        LoopDetector loopDetector,
        FormatLookup formats,
        MappingStats stats,
        ConverterLookup converters) {
    /** Creates a context that has only the built-in encodings. */
    public ConversionContext(
            TemplateContext templates,
            LoopDetector loopDetector,
            FormatLookup formats,
            MappingStats stats) {
        this(templates, loopDetector, formats, stats, ConverterLookup.NONE);
    }

    /**
     * Opens an encoding.
     *
     * @throws IllegalStateException if its serializer is currently unavailable
     * @throws ConnectorException if its converter is currently unavailable
     */
    PayloadEncoding open(EncodingSpec spec) {
        return spec.isBuiltIn()
                ? PayloadEncoding.forName(spec.type(), formats)
                : converters.open(spec);
    }

    /** Opens the encoding of a mapping's keys, which by default are text or binary. */
    PayloadEncoding openKeyEncoding(MappingSpec mapping) {
        return EncodingSpec.read(mapping, EncodingSpec.KEY)
                .map(this::open)
                .orElseGet(PayloadEncoding.TextOrBinary::new);
    }
}
