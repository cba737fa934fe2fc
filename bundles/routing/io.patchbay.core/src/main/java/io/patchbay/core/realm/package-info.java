/** Realms with their rules and sessions. Internal to the core bundle. */
@NullMarked
package io.patchbay.core.realm;

import org.jspecify.annotations.NullMarked;
