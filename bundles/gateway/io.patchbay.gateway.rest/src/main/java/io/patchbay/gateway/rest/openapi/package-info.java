/**
 * Import and export of APIs as OpenAPI 3.1 documents.
 *
 * <p>Not exported.
 */
@NullMarked
package io.patchbay.gateway.rest.openapi;

import org.jspecify.annotations.NullMarked;
