package io.patchbay.security.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.security.LoginFixture;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.store.Change;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;

class UnreadableRecordsTest {
    private static final Uri SHOP = Uri.of("shop");
    private static final Uri OTHER = Uri.of("other");

    private final RealmFixture fixture =
            new RealmFixture("[{\"uri\": \"shop\"}, {\"uri\": \"other\"}]");

    private StoredRealmDirectory restart(long maxCachedBytes) {
        var logins = new LoginFixture(LoginService.ThrottleSettings.DEFAULT);
        return new StoredRealmDirectory(
                fixture.repository(), logins.loginService(), logins.authorizer(), maxCachedBytes);
    }

    private void store(Change change) {
        fixture.store().commit(List.of(change)).toCompletableFuture().join();
    }

    private static byte[] group(String name, int emptyObjects) {
        return RecordJsonCodec.write(
                Map.of(
                        "name",
                        name,
                        "meta",
                        Map.of("x", Collections.nCopies(emptyObjects, Map.of()))));
    }

    @ParameterizedTest
    @CsvSource({
        "realms, shop, false",
        "groups, shop|staff, false",
        "grants, shop|all|deny|exact|a|wamp.call, false",
        "grants, shop|all|allow|exact|a|wamp.call, true",
        "sources, shop|anonymous|::1/128|anonymous, false",
        "sources, shop|all|::1/128|password, true",
        "users, shop|ann, true"
    })
    void closesTheRealmUnlessTheRecordOnlyAllows(String map, String key, boolean staysOpen) {
        var id = new RecordId("security." + map, key.replace('|', '\0'));
        byte[] withoutItems =
                "{\"roles\":[],\"permissions\":[],\"usernames\":[],\"groups\":[null]}"
                        .getBytes(StandardCharsets.UTF_8);
        for (byte[] value : List.of(group("staff", 100_000), withoutItems, new byte[] {1, '?'})) {
            store(id.put(value));

            for (var directory : List.of(fixture.directory(), restart(Long.MAX_VALUE))) {
                assertThat(directory.find(SHOP).isPresent()).isEqualTo(staysOpen);
                assertThat(directory.find(OTHER)).isPresent();
            }
        }
    }

    @Test
    void refusesAnExternalIdentityThatNamesAnUnreadableUser() {
        store(RecordId.user(SHOP, "ann").put(group("ann", 100_000)));
        var external = new Identity("Ann", "staff", "jwt", "issuer", Dict.EMPTY);

        assertThat(fixture.security("shop").authorizeJoin(external, Dict.EMPTY))
                .isEqualTo(JoinDecision.AUTHENTICATION_FAILED);
    }

    @Test
    void locksTheMasterRealmInsteadOfRemovingIt() {
        store(RecordId.realm(RealmRecord.MASTER).put(new byte[] {'?'}));

        assertThat(
                        restart(Long.MAX_VALUE)
                                .find(RealmRecord.MASTER)
                                .orElseThrow()
                                .policy()
                                .acceptsMethod("password"))
                .isFalse();
    }

    @Test
    void closesTheLargestRealmUntilAllRecordsFit() {
        IntStream.range(0, 8)
                .forEach(i -> store(RecordId.group(SHOP, "g" + i).put(group("g" + i, 900))));
        StoredRealmDirectory directory = restart(1_300_000);
        assertThat(directory.find(SHOP)).isPresent();

        store(RecordId.group(OTHER, "last").put(group("last", 900)));
        for (var each : List.of(directory, restart(1_300_000))) {
            assertThat(each.find(SHOP)).isEmpty();
            assertThat(each.find(OTHER)).isPresent();
        }

        store(RecordId.group(SHOP, "g0").remove());
        assertThat(directory.find(SHOP).orElseThrow().policy().group("g7")).isNotNull();
    }

    @Test
    void storedGrantWithTwoPlaceholdersFailsClosed() {
        Uri uri = Uri.of("app.{authid}.{authid}");
        var call = new TreeSet<>(List.of("wamp.call"));
        var allow = new GrantRecord("all", false, call, uri, MatchPolicy.EXACT);
        var deny = new GrantRecord("all", true, call, uri, MatchPolicy.EXACT);

        store(RecordId.grant(SHOP, allow).put(RecordJsonCodec.write(allow.toJson())));
        store(RecordId.grant(OTHER, deny).put(RecordJsonCodec.write(deny.toJson())));

        var ann =
                fixture.security("shop")
                        .permissions(new Identity("ann", "staff", "jwt", "issuer", Dict.EMPTY));
        assertThat(List.of(uri, Uri.of("app.ann.ann")))
                .noneMatch(each -> ann.isAllowed(Action.CALL, each, MatchPolicy.EXACT));
        assertThat(fixture.directory().find(OTHER)).isEmpty();
    }
}
