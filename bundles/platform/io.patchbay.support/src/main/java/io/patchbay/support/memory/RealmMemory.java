package io.patchbay.support.memory;

/** The budget of one realm, which all bundles share. Thread-safe. */
public final class RealmMemory extends MemoryBudget {

    private final NodeMemory node;
    private final MemoryBudget input;
    private final MemoryBudget nativeMemory;

    RealmMemory(NodeMemory node, String name, int weight) {
        super(name, node.root(), () -> MemoryPolicy.REALM.of(node.limit()), weight);
        this.node = node;
        this.input =
                new MemoryBudget(
                        "the input of " + name,
                        this,
                        () -> MemoryPolicy.REALM_INPUT.of(node.limit()),
                        1);
        this.nativeMemory =
                new MemoryBudget(
                        "the TLS connections of " + name,
                        node.nativeRoot(),
                        () -> MemoryPolicy.REALM.of(node.nativeRoot().limit()),
                        weight);
    }

    /** Returns the budget for the native memory of TLS, which does not count against this one. */
    public MemoryBudget nativeMemory() {
        return nativeMemory;
    }

    /**
     * Returns the nested budget for partially received messages and HTTP requests. Its lower limit
     * leaves room to deliver them.
     */
    public MemoryBudget input() {
        return input;
    }

    /** Returns {@link NodeMemory#handOffs}, which is not part of this budget. */
    public MemoryBudget handOffs() {
        return node.handOffs();
    }

    /** Returns {@link NodeMemory#remoteRoutes}, which is not part of this budget. */
    public MemoryBudget remoteRoutes() {
        return node.remoteRoutes();
    }

    /** Returns {@link NodeMemory#remoteRegistrations}, which is not part of this budget. */
    public MemoryBudget remoteRegistrations() {
        return node.remoteRegistrations();
    }

    /** Returns {@link NodeMemory#routeReserve}, which is not part of this budget. */
    public MemoryBudget routeReserve() {
        return node.routeReserve();
    }

    /** Opens an account for data that outlives sessions. The owner names it in the log. */
    public StorageAccount openStorage(String owner) {
        return new StorageAccount(node, openUnsheddable(owner));
    }
}
