package io.patchbay.spi.history;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

/**
 * The identity of an event log, which is the same on all nodes.
 *
 * @param generation distinguishes the realm from deleted realms with the same URI
 * @param uri the topic or pattern of the history rule
 */
public record LogId(Uri realm, long generation, MatchPolicy match, Uri uri) {}
