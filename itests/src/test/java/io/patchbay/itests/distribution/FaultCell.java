package io.patchbay.itests.distribution;

import java.util.List;
import java.util.Locale;

/** One cell of the table in {@link BridgeFaultsIT}. */
record FaultCell(String route, Fault fault, Scope scope, Outcome outcome) {
    /** The topic that every fault affects, wholly or in part. */
    static final String BAD_TOPIC = "orders";

    static final String GOOD_TOPIC = "prices";
    static final List<String> TOPICS = List.of(BAD_TOPIC, GOOD_TOPIC);

    /** The key within {@link #BAD_TOPIC} that every fault affects, wholly or in part. */
    static final String BAD_KEY = "d";

    static final List<String> KEYS = List.of(BAD_KEY, "b", "c");

    enum Fault {
        /** The content is invalid or too large. */
        REJECTED,
        /** A permission is missing. */
        REFUSED,
        /** The receiver answers with an unspecific error. */
        ERROR,
        /** The broker, topic, partition leader or callee is missing or out of service. */
        ABSENT,
        /** No answer arrives within the timeout. */
        SLOW
    }

    enum Scope {
        RECORD,
        KEY,
        TOPIC,
        EVERYTHING
    }

    /** What must happen to the affected messages. */
    enum Outcome {
        /**
         * They become dead letters: at once if they are invalid, or after a short retry timeout.
         */
        DEAD,
        /** They are kept until an operator skips them. */
        SKIP,
        /** They are kept, and the mapping is degraded. */
        WAIT,
        /** Like {@link #WAIT}, but those that would fill the broker's window are dead letters. */
        SPILL,
        /** They are kept, and the mapping is failing. */
        BLOCK
    }

    /** A test message, which cannot be delivered during the fault if it is {@code affected}. */
    record Message(long number, String topic, String key, boolean affected) {
        boolean hasBadKey() {
            return topic.equals(BAD_TOPIC) && key.equals(BAD_KEY);
        }

        @Override
        public String toString() {
            return topic + "/" + key + "#" + number;
        }
    }

    /** Returns the name of the mapping, and the prefix of topics and procedures. */
    String name() {
        return (route + "-" + fault + "-" + scope).toLowerCase(Locale.ROOT);
    }

    String connector() {
        return route.split("-")[0];
    }

    boolean isOutbound() {
        return route.endsWith("-out");
    }

    boolean isAtCallee() {
        return route.endsWith("-callee");
    }

    /** A short timeout must not end the retries of an outage. Other faults wait only without it. */
    String retryTimeout() {
        return outcome == Outcome.DEAD || fault == Fault.ABSENT ? "2s" : "never";
    }

    /** Returns whether the fault is in the network between the router and the broker. */
    boolean isInNetwork() {
        return !isAtCallee()
                && scope == Scope.EVERYTHING
                && (fault == Fault.ABSENT || fault == Fault.SLOW);
    }

    /** Returns whether the fault affects the message at an index among those of its key. */
    boolean affects(String topic, String key, int index) {
        return switch (scope) {
            case RECORD -> topic.equals(BAD_TOPIC) && key.equals(BAD_KEY) && index == 0;
            case KEY -> topic.equals(BAD_TOPIC) && key.equals(BAD_KEY);
            case TOPIC -> topic.equals(BAD_TOPIC);
            case EVERYTHING -> true;
        };
    }
}
