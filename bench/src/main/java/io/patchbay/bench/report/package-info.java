/**
 * Summarizes the JSON results of many runs as a Markdown table and SVG charts. Independent of the
 * load generator.
 */
@NullMarked
package io.patchbay.bench.report;

import org.jspecify.annotations.NullMarked;
