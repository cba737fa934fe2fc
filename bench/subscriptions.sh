#!/usr/bin/env bash
# Measures how many distinct subscriptions a cluster holds. See README.md.
# shellcheck source=common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

usage() {
    cat <<'USAGE'
Usage: subscriptions.sh  [OPTION]...  [CASE]...

Cases (default: both):
  capacity            fills one node, and then three, until they refuse subscriptions
  million             spreads a million subscriptions over five nodes

  --router DIR        the unpacked distribution              (distribution/target/patchbay-*)
  --capacity-heap N   heap of each node in the first case    (256m)
  --million-heap N    heap of each node in the second case   (512m)
  --server-cores LIST cores for all nodes                    (0)
  --driver-cores LIST cores for the load driver              (1)
USAGE
}

capacity_heap=256m million_heap=512m
parse_options "$@"
[ ${#operands[@]} -gt 0 ] || operands=(capacity million)
for case in "${operands[@]}"; do
    [[ $case =~ ^(capacity|million)$ ]] || die "unknown case $case; see --help"
done
initialize

fill() { # NAME NODES HEAP [DRIVER_OPTION]...: prints the result and keeps it in $work_dir/NAME.json
    local node urls=()
    JAVA_OPTS="${JAVA_OPTS:-} -Xmx$3" start_cluster "$1" "$router" "$2"
    for node in $(seq 2 "$2"); do
        urls+=(--node "rs://127.0.0.1:$((first_port[$1] + 10 * (node - 1)))")
    done
    driver load subscriptions --serializer msgpack --url "rs://127.0.0.1:${first_port[$1]}" "${urls[@]}" \
        --pid "${parent_pid[$1]}" --heap --connect-seconds 600 --tag "heap=$3" "${@:4}" | tee "$work_dir/$1.json"
    stop_process "${parent_pid[$1]}"
}

for case in "${operands[@]}"; do
    case $case in
        capacity)
            fill one 1 "$capacity_heap"
            fill three 3 "$capacity_heap"
            awk -v one="$(field subscriptions <"$work_dir/one.json")" -v three="$(field subscriptions <"$work_dir/three.json")" \
                'BEGIN { printf "distinct subscriptions: one node %d, three nodes %d: %.2f times\n", one, three, three / one }'
            ;;
        million) fill five 5 "$million_heap" --per-node 200000 ;;
    esac
done
