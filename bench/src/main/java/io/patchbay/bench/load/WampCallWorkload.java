package io.patchbay.bench.load;

import io.patchbay.bench.wire.Format;
import io.patchbay.bench.wire.MessageCursor;
import io.patchbay.bench.wire.MessageTemplate;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** A workload with the callers and callees of one echo procedure. */
final class WampCallWorkload {
    private final LoadRun run;
    private final CallDriver driver;
    private final CallWorkloadOptions workload;
    private final String procedure;
    private final boolean verify;
    private final String argument;
    private final byte[] expected;
    private int registered;

    WampCallWorkload(
            LoadRun run,
            CallDriver driver,
            CallWorkloadOptions workload,
            String procedure,
            boolean verify) {
        this.run = run;
        this.driver = driver;
        this.workload = workload;
        this.procedure = procedure;
        this.verify = verify;
        argument = PayloadGenerator.text(workload.payload);
        expected = argument.getBytes(StandardCharsets.US_ASCII);
    }

    /** Connects the sessions, registers the procedure and adds the callers to the driver. */
    void prepare(Format calleeFormat) {
        register(calleeFormat);
        connectCallers();
    }

    private void register(Format format) {
        MessageTemplate yield =
                MessageTemplate.of(format, MessageType.YIELD, Map.of(), List.of(argument));
        Map<String, Object> options =
                workload.callees > 1 ? Map.of("invoke", "roundrobin") : Map.of();
        for (LoadSession callee : SessionGroup.openReceivers(run, format, workload.callees)) {
            callee.setReceiver((type, body) -> onCalleeMessage(callee, type, body, yield));
            callee.send(MessageType.REGISTER, callee.nextId(), options, procedure);
        }
        run.await("register", () -> registered == workload.callees);
        run.awaitRoutePropagation();
    }

    private void onCalleeMessage(
            LoadSession callee, int type, MessageCursor body, MessageTemplate yield) {
        switch (type) {
            case MessageType.INVOCATION -> callee.send(yield, callee.readNumber(body));
            case MessageType.REGISTERED -> registered++;
            case MessageType.ERROR -> run.errors().add("callee received ERROR: " + body.preview());
            default -> {}
        }
    }

    private void connectCallers() {
        Format format = run.options().format();
        MessageTemplate call =
                MessageTemplate.of(
                        format, MessageType.CALL, Map.of(), procedure, List.of(argument));
        for (LoadSession session : SessionGroup.open(run, format, workload.callers)) {
            Caller caller = driver.add(() -> session.request(call));
            session.setReceiver((type, body) -> onResponse(session, caller, type, body));
        }
    }

    private void onResponse(LoadSession session, Caller caller, int type, MessageCursor body) {
        if (type == MessageType.RESULT) {
            long id = session.readNumber(body);
            if (verify && body.indexAfter(expected) < 0) {
                run.errors().add("result does not contain the payload: " + body.preview());
            }
            driver.onResponse(caller, id);
        } else if (type == MessageType.ERROR) {
            run.errors().add(body.preview());
            driver.onResponse(caller, session.readErrorRequestId(body));
        }
    }
}
