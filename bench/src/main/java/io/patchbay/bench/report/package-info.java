/**
 * Summarizes the JSON results of many runs as tables of medians, ratios and ranges. Independent of
 * the load generator.
 */
@NullMarked
package io.patchbay.bench.report;

import org.jspecify.annotations.NullMarked;
