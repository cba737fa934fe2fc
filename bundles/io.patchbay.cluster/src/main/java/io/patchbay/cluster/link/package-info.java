/**
 * Links to other nodes. A link consists of a control connection and the channels of the cluster
 * protocols.
 */
@NullMarked
package io.patchbay.cluster.link;

import org.jspecify.annotations.NullMarked;
