/** The session lifecycle, from HELLO to GOODBYE. Internal to the core bundle. */
@NullMarked
package io.patchbay.core.session;

import org.jspecify.annotations.NullMarked;
