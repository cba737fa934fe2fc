package io.patchbay.contracts;

import static io.patchbay.contracts.ContractsFixture.document;
import static io.patchbay.contracts.ContractsFixture.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.intercept.InterceptedMessage;
import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.intercept.Verdict;
import io.patchbay.api.store.RealmDocuments.Change;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.Ambiguity;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Collections;
import java.util.List;
import java.util.Map;

class ValidationTest {
    private static final String SCHEMA =
            """
            {'properties': {'title': {'type': 'string', 'maxLength': 5}, 'tags': {'items': {'type': 'string'}}},
             'required': ['title'], 'additionalProperties': false}
            """;
    private static final String ENTRIES =
            """
            {'kind': 'procedure', 'uri': 'x', 'kwargs_schema': %1$s, 'result_kwargs_schema': %1$s},
            {'kind': 'topic', 'uri': 'x', 'kwargs_schema': %1$s},
            {'kind': 'error', 'uri': 'failed', 'kwargs_schema': %1$s},
            {'kind': 'error', 'uri': 'wamp.error.canceled', 'kwargs_schema': %1$s}
            """
                    .formatted(SCHEMA);
    private static final Payload VALID = Payload.of(List.of(), Map.of("title", "milk"));
    private static final Payload INVALID = Payload.of(List.of(), Map.of("title", "a secret"));

    private final ContractsFixture node = new ContractsFixture(new MemoryDocuments());

    @AfterEach
    void close() {
        node.close();
    }

    private Verdict send(MessageKind kind, Payload payload) {
        return send(kind, "{}", payload, false);
    }

    /** Passes a message to the interceptor if that has selected it. */
    private Verdict send(
            MessageKind kind, String options, Payload payload, boolean isContinuation) {
        Uri uri = Uri.of("x");
        Uri error = kind == MessageKind.ERROR ? Uri.of("failed") : null;
        Dict dict = Dict.of(ContractsFixture.<Map<String, Object>>json(options));
        boolean isSelected =
                node.selectors.stream()
                        .anyMatch(
                                it ->
                                        it.kinds().contains(kind)
                                                && it.match().matches(it.pattern(), uri));
        return isSelected
                ? node.component.intercept(
                        new InterceptedMessage(
                                kind,
                                node.caller,
                                uri,
                                dict,
                                payload,
                                error,
                                isContinuation,
                                new DecodeBudget()))
                : Verdict.accept();
    }

    @ParameterizedTest
    @CsvSource({
        "PUBLICATION, wamp.error.invalid_argument, true",
        "CALL, wamp.error.invalid_argument, true",
        "RESULT, bondy.error.invalid_result, false",
        "ERROR, bondy.error.invalid_result, false"
    })
    void enforcesContractAndQuotesPayloadOnlyToItsSender(
            MessageKind kind, String error, boolean isQuoted) {
        node.load(document("api", "enforce", ENTRIES));

        assertThat(send(kind, VALID)).isEqualTo(Verdict.accept());
        var rejection = (Verdict.Reject) send(kind, INVALID);

        assertThat(rejection.error()).hasToString(error);
        assertThat(rejection.message()).contains("/kwargs/title violates 'maxLength'");
        assertThat(rejection.kwargs().string("field")).isEqualTo("/kwargs/title");
        assertThat(rejection.kwargs().string("message").contains("a secret")).isEqualTo(isQuoted);
    }

    @Test
    void rejectsMessagesWhoseStoredSchemaDoesNotCompile() {
        var store = new MemoryDocuments();
        String entry = "{'kind': 'topic', 'uri': 'x', 'kwargs_schema': {'pattern': '(?=a)'}}";
        var change = new Change(ContractsFixture.A, "api", document("api", "enforce", entry));
        store.commit("", List.of(change));

        node.setStore(store);

        var rejection = (Verdict.Reject) send(MessageKind.PUBLICATION, VALID);
        assertThat(rejection.message()).contains("cannot compile the schema");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{'id': 'api', 'entries': [{'kind': 'future'}]}"})
    void rejectsRequestsUntilUnparsableDocumentIsDeleted(String stored) {
        var store = new MemoryDocuments();
        store.commit("", List.of(new Change(ContractsFixture.A, "api", json(stored))));

        node.setStore(store);

        for (MessageKind kind : List.of(MessageKind.CALL, MessageKind.PUBLICATION)) {
            assertThat(((Verdict.Reject) send(kind, VALID)).error())
                    .hasToString("wamp.error.unavailable");
        }
        assertThat(node.<Map<String, Object>>call("interface.get", "api"))
                .containsEntry("id", "api");
        node.call("interface.delete", "api");
        assertThat(send(MessageKind.CALL, VALID)).isEqualTo(Verdict.accept());
    }

    @ParameterizedTest
    @EnumSource
    void reportsViolationWithoutItsValues(MessageKind kind) {
        node.load(document("api", "report", ENTRIES));

        assertThat(((Verdict.Accept) send(kind, INVALID)).note()).contains("/kwargs/title");

        assertThat(node.<List<Map<String, Object>>>call("contract.list"))
                .filteredOn(contract -> contract.get("violations").equals(1L))
                .singleElement()
                .extracting(contract -> contract.get("last_violation").toString())
                .asString()
                .contains("/kwargs/title")
                .doesNotContain("a secret");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    []|{}|/kwargs/title
                    []|{'title': 1}|/kwargs/title
                    []|{'title': 'a', 'tags': ['b', 2]}|/kwargs/tags/1
                    []|{'title': 'a', 'x\\ny': 1}|/kwargs/x?y
                    [1]|{'title': 'a'}|/args
                    """)
    void namesOffendingField(String args, String kwargs, String field) {
        node.load(document("api", "enforce", ENTRIES));
        List<Object> positional = json(args);
        Map<String, Object> keywords = json(kwargs);

        var rejection = (Verdict.Reject) send(MessageKind.CALL, Payload.of(positional, keywords));

        assertThat(rejection.kwargs().string("field")).isEqualTo(field);
        assertThat(rejection.message()).contains(field);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'ppt_scheme': 'wamp'}", "{'enc_algo': 'cryptobox'}"})
    void rejectsOpaquePayload(String options) {
        node.load(document("api", "enforce", ENTRIES));

        assertThat(send(MessageKind.CALL, options, VALID, false))
                .isInstanceOf(Verdict.Reject.class);
    }

    @Test
    void rejectsPayloadThatIsTooLargeToValidate() {
        node.load(document("api", "enforce", ENTRIES));
        var large =
                Payload.of(
                        List.of(), Map.of("title", "a", "tags", Collections.nCopies(100_000, "")));

        assertThat(((Verdict.Reject) send(MessageKind.CALL, large)).message())
                .contains("too large");
    }

    @Test
    void validatesPartsOfProgressiveCallButNotProgressiveResults() {
        node.load(document("api", "enforce", ENTRIES));
        String progress = "{'progress': true}";

        assertThat(send(MessageKind.CALL, progress, INVALID, true))
                .isInstanceOf(Verdict.Reject.class);
        assertThat(send(MessageKind.CALL, "{}", Payload.EMPTY, true)).isEqualTo(Verdict.accept());
        assertThat(send(MessageKind.RESULT, progress, INVALID, false)).isEqualTo(Verdict.accept());
    }

    @ParameterizedTest
    @ValueSource(strings = {"enforce", "report"})
    void treatsAmbiguityAsViolation(String validation) {
        node.load(document("api", validation, ENTRIES));
        var call =
                new InterceptedMessage(
                        MessageKind.CALL,
                        node.caller,
                        Uri.of("x"),
                        Dict.EMPTY,
                        VALID,
                        null,
                        false,
                        new DecodeBudget());

        Verdict verdict =
                node.component.interceptAmbiguous(call, new Ambiguity("/kwargs", "a repeated key"));

        assertThat(verdict)
                .isInstanceOf(
                        validation.equals("enforce") ? Verdict.Reject.class : Verdict.Accept.class)
                .asString()
                .contains("/kwargs is ambiguous: it has a repeated key");
        assertThat(node.<List<Map<String, Object>>>call("contract.list"))
                .anyMatch(contract -> contract.get("violations").equals(1L));
    }

    @Test
    void exemptsErrorsOfEntryFromEnforcedPattern() {
        node.load(
                document(
                        "api",
                        "enforce",
                        """
                        {'kind': 'procedure', 'uri': '', 'match_policy': 'prefix'},
                        {'kind': 'procedure', 'uri': 'x', 'validation': 'off'},
                        {'kind': 'error', 'uri': 'failed', 'args_schema': {}}
                        """));

        assertThat(send(MessageKind.ERROR, INVALID)).isEqualTo(Verdict.accept());
    }

    @Test
    void exemptsEntryFromEnforcedPattern() {
        node.load(
                document(
                        "api",
                        "enforce",
                        """
                        {'kind': 'topic', 'uri': '', 'match_policy': 'prefix', 'args_schema': {}},
                        {'kind': 'topic', 'uri': 'x', 'validation': 'off', 'args_schema': {}}
                        """));

        assertThat(node.selectors).hasSize(1);
        assertThat(send(MessageKind.PUBLICATION, INVALID)).isEqualTo(Verdict.accept());
    }
}
