/**
 * The bridge runtime. A link is a named connection to an external broker, and a mapping defines
 * which events or records are forwarded over it. Private to this bundle; connectors use {@code
 * io.patchbay.api.bridge}.
 */
@NullMarked
package io.patchbay.bridge;

import org.jspecify.annotations.NullMarked;
