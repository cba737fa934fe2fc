package io.patchbay.json;

/** Thrown when a document is not valid JSON. The message gives the location and the cause. */
public final class InvalidJsonException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean exceedsHeap;

    InvalidJsonException(String message, boolean exceedsHeap) {
        super(message);
        this.exceedsHeap = exceedsHeap;
    }

    /** Returns whether the document needs more memory than its limit allows. */
    public boolean exceedsHeap() {
        return exceedsHeap;
    }
}
