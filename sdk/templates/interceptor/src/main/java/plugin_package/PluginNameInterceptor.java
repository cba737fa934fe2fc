package plugin_package;

import io.patchbay.api.intercept.InterceptedMessage;
import io.patchbay.api.intercept.Interceptor;
import io.patchbay.api.intercept.InterceptorScope;
import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.intercept.Selector;
import io.patchbay.api.intercept.Verdict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.osgi.service.component.annotations.Component;

import java.util.List;
import java.util.Map;

/** Checks that a chat message is one short text, and adds its sender, which it cannot forge. */
@Component
public final class PluginNameInterceptor implements Interceptor {
    private static final int MAX_TEXT_LENGTH = 280;

    @Override
    public void attach(InterceptorScope scope) {
        scope.select(
                List.of(
                        Selector.of(
                                MatchPolicy.PREFIX,
                                "com.example.chat.",
                                MessageKind.PUBLICATION,
                                MessageKind.CALL)));
    }

    /** Runs on an event loop, so it must not block. */
    @Override
    public Verdict intercept(InterceptedMessage message) {
        List<Object> args = message.decode().args();
        if (message.isPassthru() || !isShortText(args)) {
            return Verdict.reject(
                    WampError.INVALID_ARGUMENT,
                    "expected one text of at most " + MAX_TEXT_LENGTH + " characters");
        }
        String sender = message.session().identity().authid();
        return Verdict.replace(Payload.of(args, Map.of("sender", sender)));
    }

    private static boolean isShortText(List<Object> args) {
        return args.size() == 1
                && args.getFirst() instanceof String text
                && text.length() <= MAX_TEXT_LENGTH;
    }
}
