/** Established sessions: permissions, output and flow control. Internal to the core bundle. */
@NullMarked
package io.patchbay.core.session;

import org.jspecify.annotations.NullMarked;
