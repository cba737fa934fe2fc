/** Keeps the member lists of topics across the cluster. Private to this bundle. */
@NullMarked
package io.patchbay.presence;

import org.jspecify.annotations.NullMarked;
