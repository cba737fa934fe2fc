package io.patchbay.bench.load;

import io.patchbay.bench.net.Target;
import io.patchbay.bench.wire.Format;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A group of identically configured sessions, opened with bounded concurrency. */
final class SessionGroup implements LoadSession.Listener {
    private static final int CONCURRENT_CONNECTS = 64;

    private final LoadRun run;
    private final Format format;
    private final Target target;
    private final List<LoadSession> sessions = new ArrayList<>();
    private Consumer<LoadSession> joinCallback = session -> {};
    private int sources = 1;
    private int toleratedFailures;
    private boolean stopsAtFailure;
    private int joined;
    private int failed;

    SessionGroup(LoadRun run, Format format) {
        this(run, run.target(), format);
    }

    private SessionGroup(LoadRun run, Target target, Format format) {
        this.run = run;
        this.target = target;
        this.format = format;
    }

    /** Opens {@code count} sessions and waits until they have joined. */
    static List<LoadSession> open(LoadRun run, Format format, int count) {
        return open(run, run.target(), format, count);
    }

    /**
     * Opens {@code count} sessions on the node for callees and subscribers and waits until they
     * have joined.
     */
    static List<LoadSession> openReceivers(LoadRun run, Format format, int count) {
        return open(run, run.receiverTarget(), format, count);
    }

    static List<LoadSession> open(LoadRun run, Target target, Format format, int count) {
        SessionGroup group = new SessionGroup(run, target, format);
        if (!group.open(count)) {
            throw new LoadRunException(
                    "timed out after " + group.joined + " of " + count + " sessions joined");
        }
        return group.sessions;
    }

    /** Sets the number of loopback source addresses. Each provides about 28,000 ephemeral ports. */
    SessionGroup sources(int count) {
        sources = count;
        return this;
    }

    /** Allows up to {@code count} sessions to fail before the run is aborted. */
    SessionGroup tolerateFailures(int count) {
        toleratedFailures = count;
        return this;
    }

    /** Makes {@link #open} stop at the first failure, such as a refusal by a full router. */
    SessionGroup stopAtFailure(boolean enabled) {
        stopsAtFailure = enabled;
        return this;
    }

    SessionGroup joinCallback(Consumer<LoadSession> action) {
        joinCallback = action;
        return this;
    }

    /**
     * Opens sessions until {@code count} have joined or failed.
     *
     * @return {@code false} on timeout
     */
    boolean open(int count) {
        return run.loop().runUntil(() -> openNextSessions(count), run.options().connectNanos());
    }

    /**
     * Starts connections up to the concurrency limit and returns whether all sessions have joined
     * or failed.
     */
    private boolean openNextSessions(int count) {
        if (stopsAtFailure && failed > 0) {
            return joined + failed >= sessions.size();
        }
        while (sessions.size() < count && sessions.size() - joined - failed < CONCURRENT_CONNECTS) {
            openSession(sessions.size());
        }
        return joined + failed >= count;
    }

    private void openSession(int index) {
        try {
            sessions.add(
                    LoadSession.open(
                            run.loop(),
                            target,
                            source(index),
                            index,
                            format,
                            run.options().realm(),
                            run.options().credentials(),
                            this));
        } catch (IOException e) {
            throw new LoadRunException(
                    "failed to connect session " + index + ": " + e.getMessage());
        }
    }

    private @Nullable InetAddress source(int index) throws IOException {
        return sources == 1
                ? null
                : InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) (2 + index % sources)});
    }

    int joined() {
        return joined;
    }

    int failed() {
        return failed;
    }

    @Override
    public void onJoined(LoadSession session) {
        joined++;
        joinCallback.accept(session);
    }

    @Override
    public void onFailure(String reason) {
        failed++;
        if (failed > toleratedFailures && !stopsAtFailure) {
            throw new LoadRunException("session failed: " + reason);
        }
        run.errors().add(reason);
    }
}
