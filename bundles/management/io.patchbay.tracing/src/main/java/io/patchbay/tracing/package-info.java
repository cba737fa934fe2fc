/** Exports traces with the OpenTelemetry SDK. Internal to the bundle. */
@NullMarked
package io.patchbay.tracing;

import org.jspecify.annotations.NullMarked;
