#!/usr/bin/env bash
# Measures TLS on a router with a P-256 certificate, pinned to one core, with the load generator on another.
# Prints one JSON line per run. See README.md.
# shellcheck source=common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

usage() {
    cat <<'USAGE'
Usage: tls.sh (handshakes | latency | deflate | storm)... [OPTION]...

  --router DIR      the unpacked distribution       (distribution/target/patchbay-*)
  --provider NAME   auto, boringssl or jdk          (auto)
  --seconds S       duration of each measurement    (4)
  --warmup S        warm-up before each measurement (10)
  --sessions N      sessions of the storm           (15000)
USAGE
}

provider=auto seconds=4 warmup=10 sessions=15000
parse_options "$@"
[[ "${operands[*]} " =~ ^((handshakes|latency|deflate|storm) )+$ ]] || die "specify one or more cases; see --help"
initialize

load() { # CASE WORKLOAD...
    driver load "${@:2}" --serializer msgpack --pid "$router_pid" --tag "case=$1"
}

handshakes() {
    load login-plain logins --url "$rs" --warmup "$warmup" --seconds "$seconds"
    load login-tls logins --url "$rss" --warmup "$warmup" --seconds "$seconds"
}

latency() {
    local duration
    duration=$(awk "BEGIN { print $warmup + $seconds + 4 }")
    local calls=(rpc --url "$rss" --callers 1 --callees 1 --rate 1000 --seconds "$seconds")
    load quiet "${calls[@]}" --warmup "$warmup"
    # Both generators share a core. Without priority, the result is the delay of the measuring one.
    scheduler='chrt --idle 0' load reconnects logins --url "$rss" --at-once 100 --warmup 0 --seconds "$duration" &
    local reconnects=$!
    load beside-reconnects "${calls[@]}" --warmup "$warmup"
    wait "$reconnects"
}

deflate() {
    load rpc-4096 rpc --url "$wss" --payload 4096 --warmup "$warmup" --seconds "$seconds"
    load rpc-4096-deflate rpc --url "$wss" --payload 4096 --deflate --verify --warmup "$warmup" --seconds "$seconds"
}

storm() {
    load storm storm --url "$wss" --sessions "$sessions" --connect-seconds 300
}

start_tls_router router "$router" "$provider"
router_pid=${pids[-1]}
for name in "${operands[@]}"; do
    "$name"
done
