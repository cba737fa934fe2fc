package io.patchbay.wamp;

/** Data that knows how much memory it retains, so that a queue can charge for it. */
public interface HeapSized {
    /** Returns the estimated heap size in bytes of all parts whose size a client controls. */
    long heapSize();
}
