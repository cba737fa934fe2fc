package io.patchbay.cli.wamp;

import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Terminal;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.Connection;
import io.patchbay.json.JsonValues;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Prints the events of {@code wamp.history.read}, for a {@code subscribe} that resumes. It
 * reconnects when the session is lost.
 */
final class HistoryReader {
    static final String PROCEDURE = "wamp.history.read";
    static final Option FROM =
            Option.of(
                    "--from",
                    "POSITION",
                    "Read the event history from earliest, latest or a position that an earlier run printed.");
    static final Option DURABLE =
            Option.of(
                    "--durable",
                    "NAME",
                    "Continue the user's durable subscription. With --from earliest or latest, create it if it does not exist.");

    private static final Set<String> STARTS = Set.of("earliest", "latest");
    private static final Set<Uri> TEMPORARY_ERRORS =
            Set.of(WampError.UNAVAILABLE, WampError.SYSTEM_SHUTDOWN);
    private static final int PAGE_SIZE = 1000;
    private static final long MAX_WAIT_MILLIS = 30_000;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final Invocation invocation;
    private final Terminal terminal;
    private final String topic;
    private final Map<String, Object> keywords = new HashMap<>();

    private WampSession session;
    private boolean isSessionLost;

    /** The position after the printed events. The shutdown hook reads it. */
    private volatile @Nullable String position;

    HistoryReader(Invocation invocation, WampSession session, String topic, String match) {
        this.invocation = invocation;
        this.terminal = invocation.terminal();
        this.session = session;
        this.topic = topic;
        keywords.put("match", match);
        invocation.find(DURABLE).ifPresent(name -> keywords.put("name", name));
        invocation
                .find(FROM)
                .ifPresent(from -> keywords.put(STARTS.contains(from) ? "start" : "after", from));
    }

    static boolean isRequested(Invocation invocation) {
        return invocation.has(FROM) || invocation.has(DURABLE);
    }

    /**
     * Prints events, and finally the position at which a later run can continue.
     *
     * @param count the number of events; 0 for no limit
     */
    void run(long count) throws IOException, InterruptedException {
        var onInterrupt = new Thread(this::printPosition);
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try {
            printEvents(count == 0 ? Long.MAX_VALUE : count);
        } finally {
            Runtime.getRuntime().removeShutdownHook(onInterrupt);
            printPosition();
            session.close();
        }
    }

    private void printEvents(long count) throws IOException, InterruptedException {
        Object page = read(count, 0);
        terminal.info("Subscribed to " + topic + " (press Ctrl-C to stop)");
        long remaining = count;
        while (true) {
            remaining -= print(page);
            if (terminal.isOutputClosed()) {
                return; // the page may be lost, so it is not acknowledged
            }
            position = Values.text(page, "position");
            keywords.put("after", position);
            if (remaining == 0) {
                break;
            }
            page = read(remaining, waitMillis());
        }
        if (invocation.has(DURABLE)) {
            read(1, 0); // acknowledges the last page
        }
    }

    /** Returns how long the router may wait for an event without causing a timeout here. */
    private long waitMillis() {
        long timeout = invocation.getDuration(Connection.TIMEOUT).toMillis();
        return timeout == 0 ? MAX_WAIT_MILLIS : Math.min(MAX_WAIT_MILLIS, timeout / 2);
    }

    private @Nullable Object read(long limit, long waitMillis)
            throws IOException, InterruptedException {
        keywords.put("limit", Math.min(limit, PAGE_SIZE));
        keywords.put("wait", waitMillis);
        var arguments = new Arguments(List.of(topic), keywords);
        while (true) {
            try {
                reconnectIfLost();
                return session.call(PROCEDURE, Map.of(), arguments, none -> {}).args().getFirst();
            } catch (WampErrorException e) {
                if (!TEMPORARY_ERRORS.contains(Uri.of(e.uri()))) {
                    throw e;
                }
                isSessionLost |= session.hasEnded();
                pause(e);
            } catch (CommandException e) {
                if (e.exitCode() != ExitCode.UNREACHABLE) {
                    throw e;
                }
                isSessionLost = true;
                pause(e);
            } catch (IOException e) {
                isSessionLost = true;
                pause(e);
            }
        }
    }

    private void reconnectIfLost() throws IOException, InterruptedException {
        if (isSessionLost) {
            session.close();
            session = session.reopen();
            isSessionLost = false;
            terminal.info("Reconnected");
        }
    }

    private void pause(Exception cause) throws InterruptedException {
        terminal.info(cause.getMessage() + "; retrying");
        Thread.sleep(RETRY_DELAY);
    }

    /** Prints a page and returns its size. Only the end of a page has a position. */
    private int print(@Nullable Object page) {
        List<?> events = JsonValues.asArray(JsonValues.get(page, "events"));
        for (int i = 0; i < events.size(); i++) {
            Map<String, @Nullable Object> event = JsonValues.toMap(events.get(i));
            if (i == events.size() - 1) {
                event.put("position", JsonValues.get(page, "position"));
            }
            print(event);
        }
        return events.size();
    }

    private void print(Map<String, @Nullable Object> event) {
        if (invocation.has(Option.JSON)) {
            terminal.println(Values.json(event));
            return;
        }
        var arguments =
                new Arguments(
                        JsonValues.asArray(event.get("args")),
                        JsonValues.toMap(event.get("kwargs")));
        Instant time = Instant.parse(Values.text(event, "timestamp"));
        arguments.printLine(terminal, time, Values.text(event, "topic"));
    }

    private void printPosition() {
        if (position != null && !invocation.has(DURABLE)) {
            terminal.info("To resume, use --from " + position);
        }
    }
}
