/** Runs the links and discovers other nodes. */
@NullMarked
package io.patchbay.cluster.membership;

import org.jspecify.annotations.NullMarked;
