/** The command-line tool that creates the cluster's certificates. */
@NullMarked
package io.patchbay.cluster.pki;

import org.jspecify.annotations.NullMarked;
