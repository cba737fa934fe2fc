package io.patchbay.bench.load;

import io.patchbay.bench.wire.Format;
import io.patchbay.bench.wire.MessageCursor;
import io.patchbay.bench.wire.MessageTemplate;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** A workload that calls procedures chosen at random from many registrations. */
final class ScaleCallWorkload {
    private static final int CALLERS = 4;
    private static final int ELEMENTS_AFTER_ID = 3;

    private final LoadRun run;
    private final RegistryPopulator populator;
    private final CallDriver driver;
    private final Format format;
    private final String argument;
    private final SplittableRandom random = new SplittableRandom(42);

    ScaleCallWorkload(LoadRun run, RegistryPopulator populator, int payload) {
        this.run = run;
        this.populator = populator;
        driver = new CallDriver(run, payload);
        format = run.options().format();
        argument = PayloadGenerator.text(payload);
    }

    void run(List<LoadSession> callees, List<String> procedures, int depth) {
        MessageTemplate yield =
                MessageTemplate.of(format, MessageType.YIELD, Map.of(), List.of(argument));
        for (LoadSession callee : callees) {
            callee.setReceiver((type, body) -> onCalleeMessage(callee, type, body, yield));
        }
        populator.populate(callees, MessageType.REGISTER);
        connectCallers(calls(procedures));
        driver.closedLoop(Math.max(1, depth / CALLERS));
    }

    private void onCalleeMessage(
            LoadSession callee, int type, MessageCursor body, MessageTemplate yield) {
        switch (type) {
            case MessageType.INVOCATION -> callee.send(yield, callee.readNumber(body));
            case MessageType.REGISTERED -> populator.onAcknowledged();
            case MessageType.ERROR -> run.errors().add(body.preview());
            default -> {}
        }
    }

    private MessageTemplate[] calls(List<String> procedures) {
        byte[] arguments = MessageTemplate.elements(format, List.of(argument));
        byte[] trailer = MessageTemplate.trailer(format);
        return procedures.stream()
                .map(procedure -> MessageTemplate.elements(format, Map.of(), procedure))
                .map(
                        head ->
                                MessageTemplate.fromParts(
                                        format,
                                        MessageType.CALL,
                                        ELEMENTS_AFTER_ID,
                                        head,
                                        arguments,
                                        trailer))
                .toArray(MessageTemplate[]::new);
    }

    private void connectCallers(MessageTemplate[] calls) {
        for (LoadSession session : SessionGroup.open(run, format, CALLERS)) {
            Caller caller = driver.add(() -> session.request(calls[random.nextInt(calls.length)]));
            session.setReceiver((type, body) -> onResponse(session, caller, type, body));
        }
    }

    private void onResponse(LoadSession session, Caller caller, int type, MessageCursor body) {
        if (type == MessageType.RESULT) {
            driver.onResponse(caller, session.readNumber(body));
        } else if (type == MessageType.ERROR) {
            run.errors().add(body.preview());
            driver.onResponse(caller, session.readErrorRequestId(body));
        }
    }
}
