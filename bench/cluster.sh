#!/usr/bin/env bash
# Compares the total cost of calls and events across two nodes with the cost on one node, or across
# two nodes of another distribution, in alternating runs. See README.md.
# When run as root, it reserves the cores.
# shellcheck source=common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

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
  --server-cores LIST cores for all nodes                    (0)
  --driver-cores LIST cores for the load driver              (1)
USAGE
}

baseline='' nodes=2 rounds=7 seconds=2 warmup=10 rate=5000 cases=.
parse_options "$@"
[ ${#operands[@]} = 0 ] || die "unexpected argument ${operands[*]}; see --help"
[[ $nodes =~ ^[2-9]$ ]] || die "--nodes must be between 2 and 9"
initialize

# ---- processes

# While a node waits for its peer, other processes take its core and pollute the CPU caches, which inflates the cost of clustering.
# The measured processes therefore get real-time priority, and busy loops that access no memory fill the idle time.
occupy_cores() {
    if ! chrt -r 1 true 2>/dev/null; then
        echo "cluster.sh: not running as root; other processes may inflate the cost of calls between nodes" >&2
        return
    fi
    scheduler='chrt -r 1'
    local core node
    for node in $(ps -o pid= --ppid "${parent_pid[*]}"); do
        chrt -a -r -p 1 "$node"
    done
    for core in ${server_cores//,/ } ${driver_cores//,/ }; do
        taskset -c "$core" awk 'BEGIN { while (1) { } }' &
        pids+=($!)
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
    # shellcheck disable=SC2046
    driver load $(workload "$1") --serializer msgpack --payload 16 --pid "${parent_pid[$2]}" \
        --url "rs://127.0.0.1:$port" --far-url "rs://127.0.0.1:$((port + 10 * ($3 - 1)))" --warmup 0.5 --seconds "$4" |
        field "$(metric "$1")"
}

start_cluster router "$router" "$nodes"
reference=(router 1) reference_label='one node' label='two nodes'
if [ -n "$baseline" ]; then
    start_cluster baseline "$baseline" "$nodes"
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
    one=$(median "$work_dir/$case.one") two=$(median "$work_dir/$case.two")
    awk -v case="$case" -v metric="$(metric $case)" -v one="$one" -v two="$two" -v first="$reference_label" -v second="$label" \
        'BEGIN { printf "%s, %s: %s %s, %s %s: %.2f times, %.1f more\n", case, metric, first, one, second, two, two / one, two - one }'
done
