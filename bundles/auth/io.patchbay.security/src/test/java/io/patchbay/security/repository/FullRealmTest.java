package io.patchbay.security.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.WampException;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.operation.GroupOperations;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.StoreException;
import io.patchbay.spi.store.StoredMap.Admission;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tests the removal of list elements when both the quota and the reserve are used up. */
class FullRealmTest {
    private static final Uri REALM = Uri.of("shop");
    private static final String REALMS =
            """
            [{"uri": "sso", "is_sso_realm": true},
             {"uri": "shop", "sso_realm_uri": "sso",
              "groups": [{"name": "ops"}, {"name": "qa"}, {"name": "dev", "groups": ["ops", "qa"]}],
              "users": [
                {"username": "joe", "groups": ["ops", "qa"], "aliases": ["joe1", "joe2"],
                 "authorized_keys": ["%064x"]},
                {"username": "sam", "groups": ["ops", "qa"], "aliases": ["sam1", "sam2"],
                 "authorized_keys": ["%064x"], "sso_realm_uri": "sso"}]}]
            """
                    .formatted(1, 2);

    private final RealmFixture fixture = new RealmFixture(REALMS);
    private final Store store =
            (Store)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {Store.class},
                            this::refuseGrowth);
    private final OperationExecutor executor = new OperationExecutor(new SecurityRepository(store));
    private final UserOperations users =
            new UserOperations(executor, null).forCaller(0, RealmRecord.MASTER);
    private final GroupOperations groups = new GroupOperations(executor);

    private Object refuseGrowth(Object proxy, Method method, Object[] args)
            throws ReflectiveOperationException {
        boolean isRefused =
                method.getName().equals("compareAndCommit")
                        && ((List<?>) args[1])
                                .stream().map(Change.class::cast).anyMatch(this::needsRoom);
        return isRefused
                ? CompletableFuture.failedStage(
                        new StoreException(StoreException.Reason.QUOTA_EXCEEDED, "full", null))
                : method.invoke(fixture.store(), args);
    }

    private boolean needsRoom(Change write) {
        byte[] previous = fixture.store().map(write.map()).get(write.key()).orElse(null);
        byte[] value = write.value();
        return value != null
                && (previous == null || value.length > previous.length)
                && new SecurityMap(write.map()).admission(write.key(), previous, value)
                        != Admission.ALWAYS;
    }

    private static void await(CompletionStage<?> stage) {
        stage.toCompletableFuture().join();
    }

    private static void assertPartial(CompletionStage<?> stage) {
        assertThatThrownBy(() -> await(stage))
                .cause()
                .isInstanceOfSatisfying(
                        WampException.class, e -> assertThat(e.text()).contains("only in part"));
    }

    @AfterEach
    void stop() {
        executor.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"joe", "sam"})
    void removesGroupOfUserTogetherWithAbsentOne(String user) {
        assertPartial(users.removeGroups(REALM, user, List.of("ops", "absent")));

        assertThat(users.get(REALM, user)).containsEntry("groups", List.of("qa"));
    }

    @Test
    void removesGroupOfGroupTogetherWithAbsentOne() {
        assertPartial(groups.removeGroups(REALM, "dev", List.of("ops", "absent")));

        assertThat(groups.get(REALM, "dev")).containsEntry("groups", List.of("qa"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"joe", "sam"})
    void removesAliasesAndKeys(String user) {
        await(users.removeAlias(REALM, user, user + "1"));
        await(users.update(REALM, user, Map.of("aliases", List.of())));
        await(users.update(REALM, user, Map.of("authorized_keys", List.of())));

        assertThat(users.get(REALM, user))
                .containsEntry("aliases", List.of())
                .containsEntry("authorized_keys", List.of());
    }

    /** A success would promise that the removal wins over an addition on another node. */
    @Test
    void refusesRemovalOfOnlyAbsentGroups() {
        assertThatThrownBy(() -> await(users.removeGroups(REALM, "joe", List.of("absent"))))
                .hasCauseInstanceOf(StoreException.class);
        assertThatThrownBy(() -> await(groups.removeGroups(REALM, "dev", List.of("absent"))))
                .hasCauseInstanceOf(StoreException.class);
    }
}
