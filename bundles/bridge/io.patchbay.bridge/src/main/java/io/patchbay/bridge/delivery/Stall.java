package io.patchbay.bridge.delivery;

/**
 * Records of a mapping that are not being delivered.
 *
 * @param description what is stuck and why, for operators
 * @param isPartial whether other records are still delivered
 */
public record Stall(String description, boolean isPartial) {}
