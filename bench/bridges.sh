#!/usr/bin/env bash
# Benchmarks bridges to local brokers, with the brokers' direct throughput in the same run as the baseline.
# See README.md.
# shellcheck source=common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

usage() {
    cat <<'EOF'
Usage: bridges.sh kafka | mqtt | stuck  [OPTION]...
       bridges.sh cost | connect  [MAVEN OPTION]...

  kafka   events from WAMP to Kafka, compared with kafka-producer-perf-test
  mqtt    events from WAMP to Mosquitto with QoS 1, compared with direct MQTT publishing
  stuck   call latency while events are published: unbridged, bridged, bridged to a slow broker,
          and bridged to a stopped broker
  cost    memory and threads of hundreds of mappings; builds the router
  connect CPU time per record to and from Kafka, compared with Kafka Connect; builds the router

  --router DIR   the unpacked distribution       (distribution/target/patchbay-*)
  --rounds N     measured rounds after warm-up   (3)
  --seconds S    duration of each measurement    (8)
  --payload B    event size in bytes             (256)
  --rate N       calls per second, for stuck     (2000)
EOF
}

[ "${1:-}" != cost ] || exec "$bench_dir/../test" BridgeCostBenchmarkIT "${@:2}"
[ "${1:-}" != connect ] || exec "$bench_dir/../test" KafkaConnectBenchmarkIT -Pconnect "${@:2}"

rounds=3 seconds=8 payload=256 rate=2000
parse_options "$@"
scenario=${operands[*]}
[[ $scenario =~ ^(kafka|mqtt|stuck)$ ]] || die "specify kafka, mqtt, stuck, cost or connect; see --help"
initialize
libraries=$bench_dir/../itests/brokers/target/classes/io/patchbay/itests/brokers/libraries.txt
# The broker, the router and the driver share all cores.
server_cores=$(taskset -c -p $$ | sed 's/.*: //')
driver_cores=$server_cores
allocate_ports broker_port controller_port wamp_port admin_port

# ---- processes

kafka_tool() {
    timeout "${timeout_s:-60}" "$java" -Xmx512m -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$(cat "$libraries")" "$@"
}

start_kafka() {
    [ -r "$libraries" ] || die "build itests/brokers first"
    cat >"$work_dir/kafka.properties" <<EOF
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:$controller_port
controller.listener.names=CONTROLLER
listeners=CONTROLLER://127.0.0.1:$controller_port,PLAINTEXT://127.0.0.1:$broker_port
log.dirs=$work_dir/kafka
log.retention.bytes=500000000
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
EOF
    kafka_tool kafka.tools.StorageTool format --config "$work_dir/kafka.properties" --cluster-id cGF0Y2hiYXktdGVzdHMtMQ >/dev/null
    start_process kafka 'Kafka Server started' "$java" -Xms1g -Xmx1g -Dorg.slf4j.simpleLogger.log.kafka.server=info \
        -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$(cat "$libraries")" kafka.Kafka "$work_dir/kafka.properties"
    for topic in limit events; do
        kafka_tool org.apache.kafka.tools.TopicCommand --bootstrap-server "127.0.0.1:$broker_port" --create --topic $topic >/dev/null
    done
}

start_mosquitto() { # LIMIT: maximum number of in-flight messages
    printf 'listener %s 127.0.0.1\nallow_anonymous true\nmax_queued_messages 0\nmax_inflight_messages %s\n' "$broker_port" "$1" >"$work_dir/mosquitto.conf"
    start_process mosquitto ' running' mosquitto -c "$work_dir/mosquitto.conf"
}

start_bridge() { # LINK: the link to which events from "load publish" are mapped
    create_base router "$router"
    cp "$router"/connectors/* "$work_dir/router/deploy/"
    cat >"$work_dir/router/etc/bridges.json" <<EOF
{ "links": [$1],
  "mappings": [{ "name": "bench", "link": "broker", "match": { "realm": "realm1", "topic": "com.bench.publish" },
    "queue": { "bytes_max": 32000000, "when_full": "slow_publisher" },
    "action": { "topic": "events", "value": "{{event.args |> head}}", "options": { "encoding": "string" } } }] }
EOF
    start_router router "$router" PATCHBAY_RAWSOCKET_PORT="$wamp_port" PATCHBAY_ADMIN_PORT="$admin_port"
    router_pid=${pids[-1]}
    for _ in $(seq 100); do
        [ "$(metric mapping_up)" != 1 ] || return 0
        sleep 0.1
    done
    die "the bridge failed to start: $(tail -3 "$work_dir/router.log")"
}

metric() {
    curl -s "http://127.0.0.1:$admin_port/metrics" | sed -n "s/^patchbay_bridge_$1{.*} //p" | awk '{ printf "%d", $1 }'
}

load() { # WORKLOAD...
    driver load "$@" --seconds "$seconds"
}

# ---- runs

# Measures events delivered to the broker per second while publishing as fast as the router acknowledges.
# The router applies back-pressure at about 100,000 queued events.
bridged() {
    local before from after to result
    load publish --url "rs://127.0.0.1:$wamp_port" --serializer msgpack --payload "$payload" --pid "$router_pid" --warmup 4 \
        >"$work_dir/result" &
    local publisher=$!
    sleep 5
    before=$(metric delivered_total) from=$(date +%s%N)
    sleep "$((seconds - 2))"
    after=$(metric delivered_total) to=$(date +%s%N)
    wait $publisher
    result=$(cat "$work_dir/result")
    bridged=$(((after - before) * 1000000000 / (to - from)))
    echo "  published and acknowledged: $(field calls_per_s <<<"$result")/s; router: $(field router_cpu_us_per_op <<<"$result") us of CPU per event"
    await_empty_queue
}

await_empty_queue() {
    while [ "$(metric queue_events)" != 0 ]; do
        sleep 0.2
    done
}

# The tool reports its rate every second; the first seconds are discarded.
kafka_limit() {
    { timeout_s=$((seconds + 4)) kafka_tool org.apache.kafka.tools.ProducerPerformance --topic limit --num-records 1000000000 \
        --record-size "$payload" --throughput -1 --reporting-interval 1000 \
        --producer-props "bootstrap.servers=127.0.0.1:$broker_port" acks=all linger.ms=2 batch.size=131072 || true; } |
        tail -n "$((seconds - 2))" | awk '{ sum += $4 } END { print int(sum / NR) }'
}

mqtt_limit() {
    load mqtt --url "mqtt://127.0.0.1:$broker_port" --publishers 1 --payload "$payload" --warmup 1 | field calls_per_s | cut -d. -f1
}

compare() { # LIMIT
    local limit limits=0 sum=0
    for round in $(seq 0 "$rounds"); do
        limit=$("$1")
        [ "${limit:-0}" -gt 0 ] || die "the baseline measured no throughput; try a larger --seconds"
        echo "round $round: baseline $limit/s$([ "$round" != 0 ] || echo "; warm-up")"
        bridged
        echo "  bridged: $bridged/s, $((bridged * 100 / limit)) % of baseline"
        [ "$round" = 0 ] || limits=$((limits + limit)) sum=$((sum + bridged))
    done
    echo "mean without warm-up: $((sum / rounds))/s, $((sum * 100 / limits)) % of baseline"
}

latency() { # TOPIC NAME: measures call latency while events are published to TOPIC
    seconds=$((seconds + 7)) load publish --url "rs://127.0.0.1:$wamp_port" --serializer msgpack --payload "$payload" --topic "$1" \
        --rate "$rate" --warmup 0 >"$work_dir/result" &
    local publisher=$!
    load rpc --url "rs://127.0.0.1:$wamp_port" --serializer msgpack --rate "$rate" --warmup 6 | field p99_us | tee -a "$work_dir/p99.$2"
    wait $publisher
}

# Lets a process run for 1 ms in every 100 ms.
throttle() { # PID
    while true; do
        kill -STOP "$1"
        read -rt 0.099 <>"$work_dir/never" || true
        kill -CONT "$1"
        read -rt 0.001 <>"$work_dir/never" || true
    done
}

case $scenario in
    kafka)
        start_kafka
        start_bridge "{ \"name\": \"broker\", \"connector\": \"kafka\", \"endpoints\": \"127.0.0.1:$broker_port\" }"
        compare kafka_limit
        ;;
    mqtt)
        start_mosquitto 1000
        start_bridge "{ \"name\": \"broker\", \"connector\": \"mqtt\", \"endpoint\": \"127.0.0.1:$broker_port\" }"
        compare mqtt_limit
        ;;
    stuck)
        start_mosquitto 20
        start_bridge "{ \"name\": \"broker\", \"connector\": \"mqtt\", \"endpoint\": \"127.0.0.1:$broker_port\" }"
        broker_pid=${pids[0]}
        mkfifo "$work_dir/never"
        for round in $(seq 0 "$rounds"); do
            echo "round $round, p99 of calls in us$([ "$round" != 0 ] || echo ", while the router warms up")"
            echo "  not bridged: $(latency com.bench.other none)"
            echo "  bridged: $(latency com.bench.publish working)"
            throttle "$broker_pid" &
            throttle_pid=$!
            pids+=("$throttle_pid")
            echo "  the broker is slow: $(latency com.bench.publish slow), $(metric queue_events) events queued"
            kill "$throttle_pid"
            wait "$throttle_pid" || true
            kill -STOP "$broker_pid"
            echo "  the broker has stopped: $(latency com.bench.publish stopped), $(metric queue_events) events queued"
            kill -CONT "$broker_pid"
            await_empty_queue
            [ "$round" != 0 ] || rm "$work_dir"/p99.*
        done
        for state in none working slow stopped; do
            echo "median p99 in us, broker $state: $(median "$work_dir/p99.$state")"
        done
        ;;
esac
