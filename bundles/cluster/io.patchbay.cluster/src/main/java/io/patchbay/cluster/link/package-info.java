/** Links to other nodes: the direct and indirect paths to each node, and the channels on them. */
@NullMarked
package io.patchbay.cluster.link;

import org.jspecify.annotations.NullMarked;
