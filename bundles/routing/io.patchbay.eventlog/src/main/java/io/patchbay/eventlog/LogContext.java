package io.patchbay.eventlog;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.support.disk.CopyLifecycle;
import io.patchbay.support.health.ProblemReporter;

import java.time.InstantSource;
import java.util.function.Supplier;

/**
 * What all logs of a node share.
 *
 * @param loop the thread of the logs, whose tasks may block
 * @param systemBootId changes when the operating system restarts and loses unsynced writes
 */
record LogContext(
        LogDirectory directory,
        Nodes nodes,
        EventLoopExecutor loop,
        InstantSource clock,
        String systemBootId,
        Supplier<EventLogSettings> settings,
        ProblemReporter problems,
        IndexMemory indexMemory,
        CopyLifecycle lifecycle,
        ClearedTopics clearedTopics) {}
