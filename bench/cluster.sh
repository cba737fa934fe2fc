#!/usr/bin/env bash
# Compares the total cost of calls and events across two nodes with the cost on one node, or across
# two nodes of another distribution, in alternating runs. See README.md.
# When run as root, it reserves the cores. Stops only the processes that it started, by PID.
set -euo pipefail

script_dir=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

usage() {
    cat <<'USAGE'
Usage: cluster.sh  [OPTION]...

  --router DIR        the unpacked distribution              (distribution/target/patchbay-*)
  --baseline DIR      compare with the cross-node cost of this distribution, not with one node
  --nodes N           nodes per cluster, 2 to 9; two carry the load  (2)
  --rounds N          number of alternating rounds           (7)
  --seconds S         duration of each measurement           (2)
  --warmup S          warm-up duration                       (10)
  --rate N            calls per second in the latency case   (5000)
  --cases REGEX       only cases whose name matches          (call, event, latency)
  --router-cores LIST cores for all nodes                    (0)
  --load-cores LIST   cores for the load generator           (1)
  --java DIR          home of a Java 21 or later             ($JAVA_HOME)
USAGE
}

die() {
    echo "cluster.sh: $*" >&2
    exit 2
}

router=$(echo "$script_dir"/../distribution/target/patchbay-*/)
baseline='' node_count=2 rounds=7 seconds=2 warmup=10 rate=5000 cases=. router_cores=0 load_cores=1 home=${JAVA_HOME:-}
while [ $# -gt 0 ]; do
    [ "$1" != --help ] || { usage; exit 0; }
    [ $# -gt 1 ] || die "$1 needs a value; see --help"
    case $1 in
        --router) router=$2 ;;
        --baseline) baseline=$2 ;;
        --nodes) node_count=$2 ;;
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
[ -z "$baseline" ] || [ -x "$baseline/bin/patchbay" ] || die "no router in $baseline"
[[ $node_count =~ ^[2-9]$ ]] || die "--nodes must be between 2 and 9"
[ -r "$jar" ] || die "$jar is missing: build it first (README.md)"

# ---- processes

work_dir=$(mktemp -d)
declare -A parent_pid first_port
base_offset=$((1000 + RANDOM % 60 * 200))
spinner_pids='' realtime_prefix=''

cleanup() {
    trap - EXIT
    # shellcheck disable=SC2086 # word splitting is intended
    [ -z "$spinner_pids" ] || kill $spinner_pids
    local parent
    for parent in "${parent_pid[@]}"; do
        # shellcheck disable=SC2046 # word splitting is intended
        kill $(ps -o pid= --ppid "$parent") 2>/dev/null || true
    done
    wait 2>/dev/null || true
    rm -rf "$work_dir"
}
trap cleanup EXIT
trap 'exit 130' INT TERM

# The nodes of a cluster share a dedicated parent process, because the load generator sums the usage of its children.
# The ports of each node are 10 higher than those of the previous one.
start_cluster() { # NAME DISTRIBUTION PORT_OFFSET
    local base=$work_dir/$1 node tries=0
    mkdir "$base"
    ln -s "$(cd "$2" && pwd)"/{etc,deploy} "$base"
    PATCHBAY_BASE=$base JAVA_HOME=$home taskset -c "$router_cores" bash -c '
        "$1/bin/patchbay" run --name n1 --port-offset "$2" &
        for node in $(seq 2 "$3"); do
            "$1/bin/patchbay" run --name "n$node" --port-offset "$(($2 + 10 * (node - 1)))" --seeds "127.0.0.1:$((18086 + $2))" &
        done
        wait' nodes "$2" "$3" "$node_count" >"$base/log" 2>&1 &
    parent_pid[$1]=$! first_port[$1]=$((18082 + $3))
    for node in $(seq "$node_count"); do
        until [ -e "$base/nodes/n$node/data/ready" ]; do
            tries=$((tries + 1))
            [ $tries -lt $((node_count * 600)) ] && kill -0 "${parent_pid[$1]}" 2>/dev/null || { cat "$base/log" >&2; die "the nodes failed to start"; }
            sleep 0.1
        done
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
    for node in $(ps -o pid= --ppid "${parent_pid[*]}"); do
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

run() { # CASE CLUSTER FAR_NODE SECONDS: prints the metric
    local port=${first_port[$2]}
    # Word splitting is intended.
    # shellcheck disable=SC2046,SC2086
    $realtime_prefix taskset -c "$load_cores" "$java" -Xms256m -jar "$jar" load $(workload "$1") --serializer msgpack --payload 16 --pid "${parent_pid[$2]}" \
        --url "rs://127.0.0.1:$port" --far-url "rs://127.0.0.1:$((port + 10 * ($3 - 1)))" --warmup 0.5 --seconds "$4" |
        sed -n "s/.*\"$(metric "$1")\": *\([0-9.]*\).*/\1/p"
}

median() {
    sort -n | awk '{ all[NR] = $1 } END { printf "%.2f (%.2f … %.2f)", (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2, all[1], all[NR] }'
}

start_cluster router "$router" $base_offset
reference=(router 1) reference_label='one node' label='two nodes'
if [ -n "$baseline" ]; then
    start_cluster baseline "$baseline" $((base_offset + 100))
    reference=(baseline 2) reference_label=baseline label=router
fi
occupy_cores
for case in call event latency; do
    [[ $case =~ $cases ]] || continue
    run $case "${reference[@]}" "$warmup" >"$work_dir/ignored"
    run $case router 2 "$warmup" >"$work_dir/ignored"
    for round in $(seq "$rounds"); do
        run $case "${reference[@]}" "$seconds" >>"$work_dir/$case.one"
        run $case router 2 "$seconds" >>"$work_dir/$case.two"
    done
    one=$(median <"$work_dir/$case.one") two=$(median <"$work_dir/$case.two")
    awk -v case="$case" -v metric="$(metric $case)" -v one="$one" -v two="$two" -v first="$reference_label" -v second="$label" \
        'BEGIN { printf "%s, %s: %s %s, %s %s: %.2f times, %.1f more\n", case, metric, first, one, second, two, two / one, two - one }'
done
