package io.patchbay.support.memory;

import java.util.Locale;

/** The responses to memory pressure, in order of escalation. */
public enum PressureAction {
    BACK_PRESSURE("pausing the senders of"),
    REFUSE("refusing a request or message of"),
    DISCONNECT("disconnecting");

    final String logText;

    PressureAction(String logText) {
        this.logText = logText;
    }

    /** Returns the value of the {@code action} label in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
