/** A separate process that drives autobahn-java through the agent protocol of the interop tests. */
package io.patchbay.itests.autobahn;
