/**
 * Offers the cataloged procedures and topics of a realm as tools and resources of the Model Context
 * Protocol, over Streamable HTTP. Internal to this bundle, which uses only the public API.
 */
@NullMarked
package io.patchbay.mcp;

import org.jspecify.annotations.NullMarked;
