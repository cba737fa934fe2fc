#!/usr/bin/env bash
# Compares the total cost of calls and events across two nodes with the cost on one node, in alternating runs. See README.md.
# When run as root, it reserves the cores. Stops only the processes that it started, by PID.
set -euo pipefail

script_dir=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

usage() {
    cat <<'USAGE'
Usage: cluster.sh  [OPTION]...

  --router DIR        the unpacked distribution              (distribution/target/patchbay-*)
  --rounds N          number of alternating rounds           (7)
  --seconds S         duration of each measurement           (2)
  --warmup S          warm-up duration                       (10)
  --rate N            calls per second in the latency case   (5000)
  --cases REGEX       only cases whose name matches          (call, event, latency)
  --router-cores LIST cores for both nodes                   (0)
  --load-cores LIST   cores for the load generator           (1)
  --java DIR          home of a Java 21 or later             ($JAVA_HOME)
USAGE
}

die() {
    echo "cluster.sh: $*" >&2
    exit 2
}

router=$(echo "$script_dir"/../distribution/target/patchbay-*/)
rounds=7 seconds=2 warmup=10 rate=5000 cases=. router_cores=0 load_cores=1 home=${JAVA_HOME:-}
while [ $# -gt 0 ]; do
    [ "$1" != --help ] || { usage; exit 0; }
    [ $# -gt 1 ] || die "$1 needs a value; see --help"
    case $1 in
        --router) router=$2 ;;
        --rounds) rounds=$2 ;;
        --seconds) seconds=$2 ;;
        --warmup) warmup=$2 ;;
        --rate) rate=$2 ;;
        --cases) cases=$2 ;;
        --router-cores) router_cores=$2 ;;
        --load-cores) load_cores=$2 ;;
        --java) home=$2 ;;
        *) die "unknown option $1; see --help" ;;
    esac
    shift 2
done
java=${home:+$home/bin/}java
jar=$script_dir/target/patchbay-bench.jar
[ -x "$router/bin/patchbay" ] || die "no router in $router: build it, or specify it with --router"
[ -r "$jar" ] || die "$jar is missing: build it first (README.md)"

# ---- processes

work_dir=$(mktemp -d)
nodes='' spinner_pids='' realtime_prefix=''

cleanup() {
    trap - EXIT
    # shellcheck disable=SC2086 # word splitting is intended
    [ -z "$spinner_pids" ] || kill $spinner_pids
    if [ -n "$nodes" ]; then
        # shellcheck disable=SC2046 # word splitting is intended
        kill $(ps -o pid= --ppid "$nodes") "$nodes" 2>/dev/null || true
        wait 2>/dev/null || true
    fi
    rm -rf "$work_dir"
}
trap cleanup EXIT
trap 'exit 130' INT TERM

# Both nodes share a dedicated parent process, because the load generator sums the usage of its children.
start_nodes() {
    local offset=$((1000 + RANDOM % 130 * 100)) tries=0
    port=$((18082 + offset)) remote_port=$((18082 + offset + 50))
    export PATCHBAY_BASE=$work_dir JAVA_HOME=$home
    ln -s "$(cd "$router" && pwd)"/{etc,deploy} "$work_dir"
    taskset -c "$router_cores" bash -c '
        "$1/bin/patchbay" run --name near --port-offset "$2" &
        "$1/bin/patchbay" run --name far --port-offset "$(($2 + 50))" --seeds "127.0.0.1:$((18086 + $2))" &
        wait' nodes "$router" "$offset" >"$work_dir/log" 2>&1 &
    nodes=$!
    until [ -e "$work_dir/nodes/near/data/ready" ] && [ -e "$work_dir/nodes/far/data/ready" ]; do
        tries=$((tries + 1))
        [ $tries -lt 600 ] && kill -0 "$nodes" 2>/dev/null || { cat "$work_dir/log" >&2; die "the nodes failed to start"; }
        sleep 0.1
    done
}

# While a node waits for its peer, other processes take its core and pollute the CPU caches, which inflates the cost of clustering.
# The measured processes therefore get real-time priority, and busy loops that access no memory fill the idle time.
occupy_cores() {
    if ! chrt -r 1 true 2>/dev/null; then
        echo "cluster.sh: not running as root; other processes may inflate the cost of calls between nodes" >&2
        return
    fi
    realtime_prefix='chrt -r 1'
    local core node
    for node in $(ps -o pid= --ppid "$nodes"); do
        chrt -a -r -p 1 "$node"
    done
    for core in ${router_cores//,/ } ${load_cores//,/ }; do
        taskset -c "$core" awk 'BEGIN { while (1) { } }' &
        spinner_pids="$spinner_pids $!"
    done
}

# ---- runs

workload() { # CASE
    case $1 in
        call) echo rpc --callers 4 --depth 8 ;;
        event) echo pubsub --subscribers 1 --window 64 ;;
        latency) echo rpc --callers 4 --rate "$rate" ;;
    esac
}

metric() { # CASE
    case $1 in
        latency) echo p50_us ;;
        *) echo router_cpu_us_per_op ;;
    esac
}

run() { # CASE REMOTE_PORT SECONDS: prints the metric
    # Word splitting is intended.
    # shellcheck disable=SC2046,SC2086
    $realtime_prefix taskset -c "$load_cores" "$java" -Xms256m -jar "$jar" load $(workload "$1") --serializer msgpack --payload 16 --pid "$nodes" \
        --url "rs://127.0.0.1:$port" --far-url "rs://127.0.0.1:$2" --warmup 0.5 --seconds "$3" |
        sed -n "s/.*\"$(metric "$1")\": *\([0-9.]*\).*/\1/p"
}

median() {
    sort -n | awk '{ all[NR] = $1 } END { printf "%.2f (%.2f … %.2f)", (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2, all[1], all[NR] }'
}

start_nodes
occupy_cores
for case in call event latency; do
    [[ $case =~ $cases ]] || continue
    run $case $port "$warmup" >"$work_dir/ignored"
    run $case $remote_port "$warmup" >"$work_dir/ignored"
    for round in $(seq "$rounds"); do
        run $case $port "$seconds" >>"$work_dir/$case.one"
        run $case $remote_port "$seconds" >>"$work_dir/$case.two"
    done
    one=$(median <"$work_dir/$case.one") two=$(median <"$work_dir/$case.two")
    awk -v case="$case" -v metric="$(metric $case)" -v one="$one" -v two="$two" \
        'BEGIN { printf "%s, %s: one node %s, two nodes %s: %.2f times, %.1f more\n", case, metric, one, two, two / one, two - one }'
done
