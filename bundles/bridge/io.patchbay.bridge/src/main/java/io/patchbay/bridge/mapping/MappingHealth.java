package io.patchbay.bridge.mapping;

/**
 * The state of a mapping on this node, from which its status, events and problems derive.
 *
 * @param error what is stuck, or an empty string
 * @param isLasting whether the state has outlasted the errors of a start or a redeployment
 */
public record MappingHealth(State state, String error, boolean isLasting) {
    /** The states, whose string form is the one that operators see. */
    public enum State {
        /** An inbound mapping has no error, but has not subscribed at the broker yet. */
        STARTING("starting"),
        /** Data flows, or would. */
        RUNNING("running"),
        PAUSED("paused"),
        /** A part of the data is stuck or lost, and the rest flows. */
        DEGRADED("degraded"),
        /** Nothing is delivered. */
        FAILING("failing");

        private final String text;

        State(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
