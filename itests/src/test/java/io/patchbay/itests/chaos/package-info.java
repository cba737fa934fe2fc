/**
 * Chaos tests that kill, freeze, partition and throttle cluster nodes on virtual hosts while
 * clients verify the delivery guarantees.
 */
package io.patchbay.itests.chaos;
