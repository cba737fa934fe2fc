package io.patchbay.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.modelcontextprotocol.spec.McpSchema;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCNotification;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.transport.EventLoopExecutor;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The notifications of a session that belong to no request. While the client has no stream or does
 * not read it, equal ones are merged, so their number is bounded by that of the subscriptions.
 * Confined to the session's loop.
 */
final class Notifications {
    private static final int MAX_UNCHARGED = 16;

    private final EventLoopExecutor loop;
    private final Runnable onStreamChanged;
    private final Set<String> pending = new LinkedHashSet<>();
    private @Nullable EventStream stream;
    private boolean awaitsDrain;

    Notifications(EventLoopExecutor loop, Runnable onStreamChanged) {
        this.loop = loop;
        this.onStreamChanged = onStreamChanged;
    }

    HttpResponse attach(HttpExchange exchange) {
        detach();
        var opened = new EventStream();
        stream = opened;
        exchange.onAbort(() -> loop.execute(() -> ifCurrent(opened, this::detach)));
        onStreamChanged.run();
        opened.heartbeat();
        flush();
        return opened.response();
    }

    void detach() {
        if (stream != null) {
            stream.end();
            stream = null;
            awaitsDrain = false;
            onStreamChanged.run();
        }
    }

    boolean isAttached() {
        return stream != null;
    }

    void heartbeat() {
        if (stream != null) {
            stream.heartbeat();
        }
    }

    void listsChanged() {
        pending.add(
                McpJson.text(
                        new JSONRPCNotification(McpSchema.METHOD_NOTIFICATION_TOOLS_LIST_CHANGED)));
        pending.add(
                McpJson.text(
                        new JSONRPCNotification(
                                McpSchema.METHOD_NOTIFICATION_RESOURCES_LIST_CHANGED)));
        flush();
    }

    void updated(String resource) {
        pending.add(update(resource));
        flush();
    }

    /** Reports an update that no subscription bounds or pays for, and keeps only a few of them. */
    void updatedOnce(String resource) {
        updated(resource);
        if (pending.size() > MAX_UNCHARGED) {
            forget(resource);
        }
    }

    /** Withdraws the pending update of a resource. */
    void forget(String resource) {
        pending.remove(update(resource));
    }

    private static String update(String resource) {
        return McpJson.text(
                new JSONRPCNotification(
                        McpSchema.METHOD_NOTIFICATION_RESOURCES_UPDATED, Map.of("uri", resource)));
    }

    private void flush() {
        EventStream current = stream;
        if (current == null || awaitsDrain) {
            return;
        }
        Iterator<String> messages = pending.iterator();
        while (messages.hasNext()) {
            if (current.isFull()) {
                awaitsDrain = true;
                current.whenDrained().thenRunAsync(() -> ifCurrent(current, this::resume), loop);
                return;
            }
            if (!current.write(messages.next().getBytes(UTF_8))) {
                return;
            }
            messages.remove();
        }
    }

    private void resume() {
        awaitsDrain = false;
        flush();
    }

    private void ifCurrent(EventStream expected, Runnable action) {
        if (expected.equals(stream)) {
            action.run();
        }
    }
}
