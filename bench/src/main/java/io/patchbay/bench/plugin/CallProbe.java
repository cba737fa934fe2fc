package io.patchbay.bench.plugin;

import io.netty.channel.Channel;
import io.patchbay.wamp.Message;

import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/**
 * A caller and a callee that exchange 1,000 calls per second. Latency counts from the scheduled
 * time of a call, so it includes pauses of the JVM.
 */
final class CallProbe implements MemorySession.Script {
    private static final long INTERVAL_NANOS = 1_000_000;
    private static final int MAX_CALLS = 100_000;

    private final Window window = new Window();
    private final MemorySession callee;
    private final MemorySession caller;

    /** By request ID: the scheduled time, which the result replaces with the latency. */
    private final long[] nanos = new long[MAX_CALLS];

    private volatile boolean isStopped;

    /** A task during which calls are measured. */
    interface Task {
        void run() throws InterruptedException;
    }

    CallProbe(Channel server) {
        callee = new MemorySession(server, 0, 0, this);
        caller = new MemorySession(server, 1, 0, this);
    }

    void open() throws InterruptedException {
        window.expect(2);
        callee.open();
        caller.open();
        window.awaitAll();
    }

    void publish(String topic) {
        callee.send("[16,1,{},\"" + topic + "\",[\"hello\"]]");
    }

    /** Returns the 99th percentile, in milliseconds, of the calls scheduled while a task ran. */
    double p99During(Task task) throws InterruptedException {
        Arrays.fill(nanos, 0);
        isStopped = false;
        Thread pacer = Thread.ofPlatform().name("bench-calls").start(this::call);
        try {
            task.run();
        } finally {
            isStopped = true;
        }
        pacer.join();
        window.awaitAll();
        long[] sorted = Arrays.stream(nanos).filter(latency -> latency != 0).sorted().toArray();
        return sorted[sorted.length * 99 / 100] / 1e6;
    }

    private void call() {
        long due = System.nanoTime();
        for (int request = 1; request < MAX_CALLS; request++) {
            nanos[request] = due;
            window.expect(1);
            caller.send("[48," + request + ",{},\"com.bench.echo\"]");
            due += INTERVAL_NANOS;
            if (isStopped && due > System.nanoTime()) {
                return;
            }
            LockSupport.parkNanos(due - System.nanoTime());
        }
    }

    @Override
    public void onUpgraded(MemorySession session) {
        session.send("[1,\"realm1\",{\"roles\":{\"caller\":{},\"callee\":{},\"publisher\":{}}}]");
    }

    @Override
    public void onMessage(MemorySession session, int type, String[] fields) {
        switch (type) {
            case Message.WELCOME ->
                    session.send(
                            "[64,1,{},\"com.bench."
                                    + (session.equals(callee) ? "echo" : "idle")
                                    + "\"]");
            case Message.REGISTERED -> window.end();
            case Message.INVOCATION -> session.send("[70," + fields[1] + ",{}]");
            case Message.RESULT -> {
                int request = Integer.parseInt(fields[1]);
                nanos[request] = System.nanoTime() - nanos[request];
                window.end();
            }
            default -> onFailure(String.join(",", fields));
        }
    }

    @Override
    public void onFailure(String reason) {
        window.fail("a call failed: " + reason);
    }
}
