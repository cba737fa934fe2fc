/** The interceptor plug-ins of a node, and the messages that each selects. Internal to the core. */
@NullMarked
package io.patchbay.core.intercept;

import org.jspecify.annotations.NullMarked;
