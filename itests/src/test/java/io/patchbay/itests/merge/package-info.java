/** Tests of the security operations on replicas in a simulated network. */
package io.patchbay.itests.merge;
