/** Runs ScaleCube's SWIM membership protocol over the control connections. */
@NullMarked
package io.patchbay.cluster.swim;

import org.jspecify.annotations.NullMarked;
