/** Ordered message channels that survive the loss of the connections that carry them. */
@NullMarked
package io.patchbay.cluster.channel;

import org.jspecify.annotations.NullMarked;
