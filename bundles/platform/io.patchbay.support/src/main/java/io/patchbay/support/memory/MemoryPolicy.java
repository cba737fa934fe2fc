package io.patchbay.support.memory;

/**
 * Every share of memory that the router derives from the size of the heap. Thread-safe.
 *
 * <p>The heap is divided between the {@link #NODE} budget and what is not charged to it: stored
 * records, caches, the queues of the store and a decoded document. These shares add up to less than
 * 90% of the heap. From 256 MiB, the rest holds the router's own objects and leaves the garbage
 * collector room, which {@code MemoryPolicyTest} checks.
 *
 * <p>Of the heap beyond 2 GiB, the caches, the store's queue and the document get only half of
 * their fractions. The node budget gets what that saves, because large heaps are for sessions.
 *
 * <p>The shares of the node budget are upper limits that overlap on purpose, so that one consumer
 * can use what the others leave free. {@link MemoryBudget} enforces their total.
 */
public enum MemoryPolicy {
    /** Everything that is charged to a {@link MemoryBudget}, on the heap or in direct memory. */
    NODE(Kind.RESIDENT, 2, 5),

    /** The realms, users, grants, tickets and tokens of all realms. */
    STORED_RECORDS(Kind.RESIDENT, 1, 4),

    /** The cached decisions of dynamic authorizers. */
    AUTHORIZER_CACHE(Kind.RESIDENT, 1, 128),

    /** The cached responses of all gateway routes. */
    RESPONSE_CACHE(Kind.RESIDENT, 1, 64),

    /** The rate limit buckets of all gateway routes. */
    RATE_LIMIT_BUCKETS(Kind.RESIDENT, 1, 64),

    /** The parts of the topic indexes of all event logs that are not on disk. */
    HISTORY_INDEX(Kind.RESIDENT, 1, 80, 0, mib(32)),

    /** The commits that wait for the disk. Each holds its values twice. */
    STORE_WRITE_QUEUE(Kind.RESIDENT, 1, 64),

    /** The local commits that wait for the replicator. */
    REPLICATION_WRITE_QUEUE(Kind.RESIDENT, 1, 64, 0, mib(64)),

    /** The received messages of all channels that wait for the replicator. */
    REPLICATION_INBOUND(Kind.RESIDENT, 1, 128, 0, mib(16)),

    /** The replication messages of all channels that wait for the network. */
    REPLICATION_OUTBOUND(Kind.RESIDENT, 1, 128, 0, mib(64)),

    /** The received gossip that waits for the replicator. */
    REPLICATION_GOSSIP(Kind.RESIDENT, 1, 256, 0, mib(1)),

    /**
     * One decoded or transcoded message, body or API document. The public API cannot depend on this
     * class, so {@link io.patchbay.wamp.format.DecodeBudget} repeats the fraction.
     */
    DOCUMENT(Kind.TRANSIENT, 1, 8),

    /** The text of one schema from a Schema Registry, with its references. */
    SCHEMA(Kind.TRANSIENT, 1, 512, 0, mib(4)),

    /** The decoded records above which a realm is closed, if they bypassed the quota. */
    STORED_RECORDS_CEILING(Kind.BACKSTOP, 1, 3),

    /** The default for the connections and requests of clients that have not authenticated. */
    UNAUTHENTICATED(Kind.CHARGED, 5, 12),

    /** One realm; more of a large node. Above this, its largest consumers are disconnected. */
    REALM(Kind.CHARGED, 7, 8),

    /** The partial messages and HTTP requests of one realm, which leave room to deliver them. */
    REALM_INPUT(Kind.CHARGED, 1, 2),

    /** What the threshold of a realm assumes to be free, however much the others use. */
    REALM_GUARANTEE(Kind.CHARGED, 1, 6, 0, mib(160)),

    /** The same for the master realm, the cluster links and the bridges. */
    RESERVE_GUARANTEE(Kind.CHARGED, 1, 3, 0, mib(512)),

    /** What one session may queue beyond its outbound limit while its senders are paused. */
    SESSION_BURST(Kind.CHARGED, 1, 2),

    /** What one session may queue beyond its outbound limit once it is left behind. */
    SESSION_BACKLOG(Kind.CHARGED, 1, 4),

    /** The retained events of all realms, and the events that wait for their history. */
    STORED_EVENTS(Kind.CHARGED, 1, 3),

    /** The routes of all other nodes. They get less while the node is more than a quarter full. */
    REMOTE_ROUTES(Kind.CHARGED, 1, 8),

    /** The part of the routes of other nodes that caches called registrations. */
    REMOTE_REGISTRATIONS(Kind.CHARGED, 1, 64),

    /** What realms with few registrations on other nodes may add to full routes. */
    ROUTE_RESERVE(Kind.CHARGED, 1, 64),

    /** The proxies of callers on other nodes. Above this, idle ones are closed. */
    REMOTE_CALLERS(Kind.CHARGED, 1, 16),

    /** The tasks queued for all event loops. Senders are paused above this. */
    LOOP_QUEUES(Kind.CHARGED, 1, 8),

    /** The tasks that paused senders have queued. Large messages wait above this. */
    LOOP_QUEUES_EXCESS(Kind.CHARGED, 1, 8),

    /** The same tasks. Further messages are refused before they reach this. */
    LOOP_QUEUES_LIMIT(Kind.CHARGED, 1, 2),

    /** The compiled APIs of the gateway. Further ones are refused. */
    APIS(Kind.CHARGED, 2, 5),

    /** The HTTP services, and again the relays. Further ones are refused. */
    SPECIFICATIONS(Kind.CHARGED, 1, 4),

    /** The buffers of all bridge mappings and their broker clients. */
    BRIDGES(Kind.CHARGED, 1, 2),
    /** The objects of idle mappings. Further mappings are not started. */
    BRIDGE_MAPPINGS(Kind.CHARGED, 1, 5),
    /** Each of the reserves with which mappings make progress when their budget is exhausted. */
    BRIDGE_RESERVE(Kind.CHARGED, 1, 16),

    /** The consumed records of one shard, and again their decoded form. */
    BRIDGE_INBOUND(Kind.CHARGED, 1, 24, 0, mib(8)),

    /** The events or replies of one mapping that wait for the broker. */
    BRIDGE_OUTBOUND(Kind.CHARGED, 1, 8, 0, mib(32)),

    /** The events of one mapping that wait for the disk. */
    BRIDGE_UNWRITTEN(Kind.CHARGED, 1, 8, 0, mib(64)),

    /** The queue of one {@code at_most_once} mapping. */
    BRIDGE_MEMORY_QUEUE(Kind.CHARGED, 1, 8),

    /** One page of dead letters. */
    DEAD_LETTER_PAGE(Kind.CHARGED, 1, 16, 0, mib(16)),

    /** All Kafka producers, with their buffers and metadata. */
    KAFKA_PRODUCERS(Kind.CHARGED, 1, 4),

    /** The default {@code buffer.memory} of a Kafka producer. */
    KAFKA_PRODUCER_BUFFER(Kind.CHARGED, 1, 16, mib(2), mib(32)),

    /** The objects of all Kafka consumers. Further ones are not created. */
    KAFKA_CONSUMERS(Kind.CHARGED, 1, 4),

    /** What all Kafka consumers have fetched and not yet passed to their mappings. */
    KAFKA_FETCHES(Kind.CHARGED, 1, 10),

    /** The default {@code fetch.max.bytes} of a Kafka consumer, which applies to each broker. */
    KAFKA_FETCH(Kind.CHARGED, 1, 48, mib(1), mib(8)),

    /** The default {@code message_bytes_max}. Converting a record takes several copies. */
    KAFKA_RECORD(Kind.CHARGED, 1, 8, mib(2), mib(64));

    /** What a share is a fraction of, and how it adds to the others. */
    enum Kind {
        /** Of the heap. All of these can be full at once. */
        RESIDENT,
        /** Of the heap, and held only while one message or request is processed. */
        TRANSIENT,
        /** Of the heap. A second limit on memory that another share covers. */
        BACKSTOP,
        /** Of the node budget. */
        CHARGED
    }

    /** The room that a budget leaves for others is a fraction of at most this many bytes. */
    static final long MAX_HEADROOM_BASE_BYTES = mib(512);

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    private static final long LARGE_HEAP_BYTES = mib(2048);

    /** The measured code, metadata and stacks of a JVM under load. */
    private static final long JVM_BYTES = mib(160);

    final Kind kind;
    private final int numerator;
    private final int denominator;
    private final long minBytes;
    private final long maxBytes;

    MemoryPolicy(Kind kind, int numerator, int denominator) {
        this(kind, numerator, denominator, 0, Long.MAX_VALUE);
    }

    MemoryPolicy(Kind kind, int numerator, int denominator, long minBytes, long maxBytes) {
        this.kind = kind;
        this.numerator = numerator;
        this.denominator = denominator;
        this.minBytes = minBytes;
        this.maxBytes = maxBytes;
    }

    /**
     * Returns the node budget in bytes. Either kind of memory may have to hold all of it.
     *
     * @param directBytes the limit of direct memory, or 0 or less if it is unknown
     */
    public static long nodeBytes(long directBytes) {
        return NODE.of(directBytes > 0 ? Math.min(HEAP_BYTES, directBytes) : HEAP_BYTES);
    }

    /**
     * Returns the budget for the native memory of TLS connections in bytes: what the heap, the JVM
     * and the direct buffers leave. A heap that is too large for the host still leaves some.
     *
     * @param hostBytes the memory of the container or host
     */
    public static long nativeBytes(long hostBytes) {
        return nativeBytes(hostBytes, HEAP_BYTES);
    }

    static long nativeBytes(long hostBytes, long heapBytes) {
        // The sessions that fill this budget take most of the node budget, and on the heap.
        long directBytes = NODE.of(heapBytes) / 4;
        return Math.max(hostBytes - heapBytes - JVM_BYTES - directBytes, heapBytes / 8);
    }

    /**
     * Converts the size of small objects from the layout in which it was measured, with compact
     * headers (Java 25) and compressed references (a heap below 32 GiB), to that of this process.
     */
    public static long objectBytes(long measuredBytes) {
        long bytes = Runtime.version().feature() < 25 ? measuredBytes / 8 * 9 : measuredBytes;
        return HEAP_BYTES > mib(32_736) ? bytes / 2 * 3 : bytes;
    }

    /** Returns how many event loops the heap allows. Each may cache about 1.5 MiB. */
    public static int maxEventLoops() {
        return (int) Math.max(1, HEAP_BYTES / mib(15));
    }

    /** Returns the bytes of idle frame buffers that each of that many event loops may keep. */
    public static long frameBufferBytes(int loopCount) {
        return HEAP_BYTES / 64 / loopCount;
    }

    /** Returns the size of this share in this process, in bytes. */
    public long bytes() {
        return of(kind == Kind.CHARGED ? NodeMemory.SHARED.limit() : HEAP_BYTES);
    }

    /** Returns {@link #bytes}, limited to the size of an array. */
    public int intBytes() {
        return (int) Math.min(bytes(), 1 << 30);
    }

    /** Returns the size of this share of a heap or a node budget of the given size, in bytes. */
    public long of(long totalBytes) {
        long excess = Math.max(0, totalBytes - LARGE_HEAP_BYTES);
        return switch (this) {
            case NODE -> fractionOf(totalBytes) + excess / 10;
            case AUTHORIZER_CACHE,
                    RESPONSE_CACHE,
                    RATE_LIMIT_BUCKETS,
                    STORE_WRITE_QUEUE,
                    DOCUMENT ->
                    fractionOf(totalBytes - excess / 2);
            case REALM -> {
                long base = Math.min(totalBytes, MAX_HEADROOM_BASE_BYTES);
                yield fractionOf(base) + totalBytes - base;
            }
            default -> fractionOf(totalBytes);
        };
    }

    private long fractionOf(long totalBytes) {
        return Math.clamp(totalBytes / denominator * numerator, minBytes, maxBytes);
    }

    private static long mib(long count) {
        return count << 20;
    }
}
