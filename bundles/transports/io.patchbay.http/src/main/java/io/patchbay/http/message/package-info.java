/**
 * Parsing and construction of HTTP request and response heads, error responses and content
 * encoding.
 */
@NullMarked
package io.patchbay.http.message;

import org.jspecify.annotations.NullMarked;
