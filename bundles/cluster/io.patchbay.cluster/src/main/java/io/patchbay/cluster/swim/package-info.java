/** Runs ScaleCube's SWIM membership protocol over the links. */
@NullMarked
package io.patchbay.cluster.swim;

import org.jspecify.annotations.NullMarked;
