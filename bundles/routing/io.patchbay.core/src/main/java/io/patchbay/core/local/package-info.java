/** In-process sessions. Internal to the core bundle. */
@NullMarked
package io.patchbay.core.local;

import org.jspecify.annotations.NullMarked;
