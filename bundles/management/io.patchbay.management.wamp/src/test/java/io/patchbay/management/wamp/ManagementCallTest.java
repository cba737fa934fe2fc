package io.patchbay.management.wamp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.Map;

class ManagementCallTest {
    private static final Uri REALM = Uri.of("com.acme");

    private static ManagementCall call(Map<String, Object> arguments, Map<String, Object> kwargs) {
        var identity = new Identity("joe", "ops", "test", "test", Dict.EMPTY);
        return new ManagementCall(
                new StubCaller(REALM, identity, "denied"), REALM, arguments, kwargs);
    }

    private static ManagementCall withArgument(Object argument) {
        return call(Map.of("a", argument), Map.of());
    }

    private static ManagementCall withKwarg(Object value) {
        return call(Map.of(), Map.of("limit", value));
    }

    private static void assertRejected(ThrowingCallable call, String error, String field) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        WampException.class,
                        failure -> {
                            assertThat(failure.error()).hasToString("bondy.error." + error);
                            assertThat(failure.payload().kwargs())
                                    .containsEntry("code", error)
                                    .containsEntry("field", field);
                        });
    }

    @Test
    void readsTypedArguments() {
        assertThat(withArgument("x").stringArg("a")).isEqualTo("x");
        assertThat(withArgument("x").stringListArg("a")).containsExactly("x");
        assertThat(withArgument(List.of("x", "y")).stringListArg("a")).containsExactly("x", "y");
        assertThat(withArgument(Map.of("k", List.of(1L))).dictArg("a"))
                .isEqualTo(Map.of("k", List.of(1L)));
        assertThat(withArgument("x").optionalStringArg("b")).isNull();
        assertThat(withArgument("x").booleanKwarg("force")).isFalse();
        assertThat(withKwarg(5L).limit()).isEqualTo(5);
        assertThat(withArgument("x").stringKwarg("after", "none")).isEqualTo("none");
    }

    @Test
    void reportsArgumentOfWrongType() {
        assertRejected(() -> withArgument(1L).stringArg("a"), "invalid_datatype", "a");
        assertRejected(() -> withArgument(List.of(1L)).stringListArg("a"), "invalid_datatype", "a");
        assertRejected(() -> withArgument("x").dictArg("a"), "invalid_datatype", "a");
        assertRejected(() -> withKwarg("yes").booleanKwarg("limit"), "invalid_datatype", "limit");
        assertRejected(() -> withKwarg("many").limit(), "invalid_datatype", "limit");
        assertRejected(() -> withKwarg(1L).stringKwarg("limit", ""), "invalid_datatype", "limit");
    }

    @Test
    void rejectsValuesNotRepresentableAsJson() {
        Map<String, Object> nested = Map.of("list", List.of(Map.of("bytes", new byte[1])));

        assertRejected(() -> withArgument(nested).dictArg("a"), "invalid_datatype", "a");
    }

    @Test
    void reportsMissingArgument() {
        assertRejected(() -> withArgument("x").stringArg("b"), "missing_required_value", "b");
        assertRejected(() -> withArgument("x").dictArg("b"), "missing_required_value", "b");
    }

    @Test
    void requiresPaginationForLongLists() {
        List<String> entries = Collections.nCopies(withArgument("x").limit(), "entry");

        assertRejected(
                () -> withArgument("x").listResult(entries), "missing_required_value", "limit");
        assertThat(withArgument("x").listResult(entries.subList(1, entries.size())).args())
                .hasSize(1);
        assertRejected(() -> withKwarg(10_001L).limit(), "invalid_value", "limit");
        assertRejected(() -> withKwarg(0L).limit(), "invalid_value", "limit");
    }
}
