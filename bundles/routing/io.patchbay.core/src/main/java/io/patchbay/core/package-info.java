/** The router component, which connects realms, sessions and plug-ins. Not exported. */
@NullMarked
package io.patchbay.core;

import org.jspecify.annotations.NullMarked;
