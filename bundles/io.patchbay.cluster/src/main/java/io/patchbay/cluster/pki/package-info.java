/** The command-line tool that creates the cluster's certificate authority and node certificates. */
@NullMarked
package io.patchbay.cluster.pki;

import org.jspecify.annotations.NullMarked;
