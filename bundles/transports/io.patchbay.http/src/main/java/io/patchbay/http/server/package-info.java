/** HTTP/1.1 and HTTP/2 listeners on which other bundles mount routes and upgrades. */
@NullMarked
package io.patchbay.http.server;

import org.jspecify.annotations.NullMarked;
