package io.patchbay.core.meta;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.SEARCH;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.object;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.internal.MasterRealm;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.core.broker.Broker;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.spi.history.EventLogs;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.presence.RealmPresence.Entry;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;
import io.patchbay.wamp.WampError;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The management procedures {@code bondy.room.*}. A room is a topic with its members and its
 * recorded events. Thread-safe, but scans can be slow and must not run on an event loop.
 */
public final class RoomProcedures implements ManagementProcedures {
    private static final int MAX_PAGE_SIZE = 1000;
    private static final int DEFAULT_EVENTS = 10;

    /** The size up to which a node identifies the members of a room, so that each counts once. */
    private static final int MAX_IDENTIFIED_MEMBERS = 100;

    private static final Identity READER =
            new Identity(Identity.TRUSTED, Identity.TRUSTED, "internal", "internal", Dict.EMPTY);

    private static final Schema ROOM =
            object("Room").required(STRING, "topic").required(INTEGER, "members");
    private static final Schema MEMBER =
            object("RoomMember")
                    .required(STRING, "authid")
                    .required(OBJECT, "data")
                    .required(
                            INTEGER.describedAs("When it entered last, in epoch milliseconds"),
                            "time");
    private static final Schema EVENTS =
            object("RoomEvents")
                    .required(
                            OBJECT.list().describedAs("As wamp.history.read returns them"),
                            "events")
                    .required(BOOLEAN, "is_recorded", "truncated");

    private final RealmRegistry realms;
    private final LocalSessions sessions;

    public RoomProcedures(RealmRegistry realms, LocalSessions sessions) {
        this.realms = realms;
        this.sessions = sessions;
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        Parameter topic = required("topic", STRING);
        Parameter limit = Parameter.limit(MAX_PAGE_SIZE);
        Parameter after = keyword("after", STRING);
        return List.of(
                inRealm("room.list", "List the topics that have members", limit, after, SEARCH)
                        .onEveryNode(
                                (call, results) ->
                                        merge(call, results, "topic", RoomProcedures::mergeRoom))
                        .returns(ROOM.list())
                        .route("GET /realms/{realm}/rooms")
                        .answers(this::localRooms),
                inRealm("room.member.list", "List the members of a topic", topic, limit, after)
                        .onEveryNode(
                                (call, results) ->
                                        merge(call, results, "authid", RoomProcedures::mergeMember))
                        .returns(MEMBER.list())
                        .route("GET /realms/{realm}/rooms/{topic}/members")
                        .answers(this::localMembers),
                onMaster(
                                "room.event.list",
                                "List the latest events of a topic",
                                required("realm", STRING),
                                topic,
                                limit)
                        .replicated()
                        .returns(EVENTS)
                        .route("GET /realms/{realm}/rooms/{topic}/events")
                        .runs(this::latestEvents),
                onMaster(
                                "room.clear",
                                "Make the recorded and retained events of a topic unreadable",
                                required("realm", STRING),
                                topic)
                        .onEveryNode(
                                (call, results) -> {
                                    results.requireAll("cleared the topic");
                                    return true;
                                })
                        .route("DELETE /realms/{realm}/rooms/{topic}/events", 204)
                        .runs(this::clear));
    }

    private static int limit(ManagementCall call) {
        return (int) call.longKwarg("limit", MAX_PAGE_SIZE, MAX_PAGE_SIZE);
    }

    private static Uri topic(ManagementCall call) {
        String text = call.stringArg("topic");
        if (text.length() > Uri.MAX_LENGTH || !Uri.of(text).isValid(UriRule.LOOSE)) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE, "argument 'topic' is not an exact URI", "topic");
        }
        return Uri.of(text);
    }

    /** Merges the first page of each node into one page, in the order of a key. */
    private static Object merge(
            ManagementCall call,
            NodeResults results,
            String key,
            Function<List<Dict>, Object> combine) {
        return results.rowsBy(key).stream()
                .sorted(Comparator.comparing(rows -> rows.getFirst().string(key, "")))
                .limit(limit(call))
                .map(combine)
                .toList();
    }

    private Object localRooms(ManagementCall call) {
        String after = call.stringKwarg("after", "");
        Predicate<String> search = call.searchFilter();
        int limit = limit(call);
        var page = new TreeMap<String, Set<String>>();
        RoutingProcedures.require(realms, call.realm())
                .meta()
                .forEachPresenceEntry(
                        (uri, entry) -> {
                            String topic = uri.toString();
                            if (topic.compareTo(after) > 0 && search.test(topic)) {
                                page.computeIfAbsent(topic, absent -> new HashSet<>())
                                        .add(entry.authid());
                                trim(page, limit);
                            }
                        });
        return page.entrySet().stream()
                .map(room -> describe(room.getKey(), room.getValue()))
                .toList();
    }

    private static void trim(TreeMap<String, ?> page, int limit) {
        if (page.size() > limit) {
            page.pollLastEntry();
        }
    }

    private static Map<String, Object> describe(String topic, Set<String> members) {
        if (members.size() > MAX_IDENTIFIED_MEMBERS) {
            return Map.of("topic", topic, "count", (long) members.size());
        }
        return Map.of(
                "topic", topic, "hashes", members.stream().map(RoomProcedures::hash).toList());
    }

    private static long hash(String authid) {
        byte[] bytes = authid.getBytes(UTF_8);
        return Integer.toUnsignedLong(Hashes.crc32c(bytes, 0, bytes.length));
    }

    private static Object mergeRoom(List<Dict> rows) {
        var hashes = new HashSet<Object>();
        long count = 0;
        for (Dict row : rows) {
            count += row.integer("count", 0);
            if (row.get("hashes") instanceof List<?> some) {
                hashes.addAll(some);
            }
        }
        return Map.of(
                "topic", rows.getFirst().string("topic", ""), "members", count + hashes.size());
    }

    private Object localMembers(ManagementCall call) {
        Uri topic = topic(call);
        String after = call.stringKwarg("after", "");
        int limit = limit(call);
        var page = new TreeMap<String, Entry>();
        RoutingProcedures.require(realms, call.realm())
                .meta()
                .forEachPresenceEntry(
                        (uri, entry) -> {
                            if (uri.equals(topic) && entry.authid().compareTo(after) > 0) {
                                page.merge(
                                        entry.authid(),
                                        entry,
                                        (a, b) -> a.time() > b.time() ? a : b);
                                trim(page, limit);
                            }
                        });
        return page.values().stream()
                .map(
                        it ->
                                Map.of(
                                        "authid",
                                        it.authid(),
                                        "data",
                                        it.data().asMap(),
                                        "time",
                                        it.time() / 1000))
                .toList();
    }

    private static Object mergeMember(List<Dict> rows) {
        return Collections.max(rows, Comparator.comparingLong(row -> row.integer("time", 0)))
                .without("node")
                .asMap();
    }

    private Realm realmOf(ManagementCall masterCall) {
        return RoutingProcedures.require(
                realms, Uri.of(MasterRealm.resolveAlias(masterCall.stringArg("realm"))));
    }

    /**
     * Reads like a client, so that the same limits apply. The grants do not, so tenants cannot call
     * it.
     */
    private CompletionStage<?> latestEvents(ManagementCall call) {
        Uri topic = topic(call);
        Realm realm = realmOf(call);
        if (realm.broker().history().logsCovering(MatchPolicy.EXACT, topic).isEmpty()) {
            return CompletableFuture.completedStage(
                    Map.of("events", List.of(), "is_recorded", false, "truncated", false));
        }
        Payload arguments =
                Payload.of(
                        List.of(topic.toString()),
                        Map.of("last", call.longKwarg("limit", MAX_PAGE_SIZE, DEFAULT_EVENTS)));
        LocalSession reader =
                sessions.open(realm.uri(), READER)
                        .orElseThrow(
                                () ->
                                        ManagementError.exception(
                                                WampError.UNAVAILABLE, "the realm is closing"));
        return reader.call(Uri.of("wamp.history.read"), Dict.EMPTY, arguments)
                .whenComplete((result, failure) -> reader.close())
                .thenApply(result -> Dict.copyOf((Map<?, ?>) result.values().args().getFirst()))
                .thenApply(
                        page ->
                                Map.of(
                                        "events",
                                        Objects.requireNonNull(page.get("events")),
                                        "is_recorded",
                                        true,
                                        "truncated",
                                        page.bool("truncated", false)));
    }

    private CompletionStage<?> clear(ManagementCall call) {
        Uri topic = topic(call);
        Broker broker = realmOf(call).broker();
        List<LogId> logs = broker.history().logsCovering(MatchPolicy.EXACT, topic);
        boolean hadRetained = broker.clearRetained(topic);
        if (logs.isEmpty() && !hadRetained) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND,
                    "no history rule covers '" + topic + "', and it has no retained event",
                    "topic");
        }
        if (logs.isEmpty()) {
            return CompletableFuture.allOf();
        }
        EventLogs service = broker.history().binding().service();
        if (service == null) {
            throw ManagementError.exception(
                    WampError.UNAVAILABLE, "the event log bundle is not running");
        }
        return CompletableFuture.allOf(
                logs.stream()
                        .map(log -> service.clear(log, topic))
                        .toArray(CompletableFuture<?>[]::new));
    }
}
