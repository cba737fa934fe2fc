package io.patchbay.bridge.convert;

import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.support.MappingStats;

/** The objects that a converter needs in addition to its mapping's specification. */
public record ConversionContext(
        TemplateContext templates,
        LoopDetector loopDetector,
        FormatLookup formats,
        MappingStats stats) {}
