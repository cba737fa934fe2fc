package plugin_package;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.intercept.Interceptor;
import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.intercept.Verdict;
import io.patchbay.testkit.InterceptorContract;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class PluginNameInterceptorTest extends InterceptorContract {
    private static final String TOPIC = "com.example.chat.lobby";

    private final Interceptor interceptor = new PluginNameInterceptor();

    @Override
    protected Interceptor interceptor() {
        return interceptor;
    }

    @Test
    void replacesForgedSender() {
        Payload forged = Payload.of(List.of("hello"), Map.of("sender", "ann"));

        assertThat(intercept(MessageKind.PUBLICATION, TOPIC, forged))
                .isEqualTo(Verdict.replace(Payload.of(List.of("hello"), Map.of("sender", AUTHID))));
    }

    @Test
    void rejectsLongText() {
        assertThat(intercept(MessageKind.PUBLICATION, TOPIC, Payload.of("x".repeat(281))))
                .isInstanceOf(Verdict.Reject.class);
    }
}
