package io.patchbay.support.health;

import java.time.Instant;

/**
 * A condition of this node that needs an operator.
 *
 * @param subject the affected object, as defined by the kind
 * @param message what is wrong
 * @param since when the problem was first raised
 */
public record Problem(ProblemKind kind, String subject, String message, Instant since) {}
