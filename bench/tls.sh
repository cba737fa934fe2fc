#!/usr/bin/env bash
# Measures TLS on a router with a P-256 certificate, pinned to one core, with the load generator on another.
# Prints one JSON line per run. See README.md. Stops only the processes that it started, by PID.
set -euo pipefail

if [ $# -lt 2 ]; then
    echo "Usage: [TLS_PROVIDER=jdk] [RUN_SECONDS=4] [WARMUP_SECONDS=10] [PORT=19200] tls.sh DISTRIBUTION (handshakes|latency|calls|deflate|storm)..." >&2
    exit 2
fi
home=$(cd "$1" && pwd)
shift
jar=$(dirname "${BASH_SOURCE[0]}")/target/patchbay-bench.jar
port=${PORT:-19200}
seconds=${RUN_SECONDS:-4}
warmup=${WARMUP_SECONDS:-10}
base=$(mktemp -d)
router=
trap '[ -z "$router" ] || { kill "$router"; wait "$router"; } || true; rm -rf "$base"' EXIT

rs=rs://127.0.0.1:$port
rss=rss://127.0.0.1:$((port + 1))
wss=wss://127.0.0.1:$((port + 2))/ws

start_router() {
    cp -R "$home/etc" "$home/deploy" "$base"
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=localhost \
        -keyout "$base/tls.key" -out "$base/tls.crt" 2>/dev/null
    local tls=("tls.certificate.file = $base/tls.crt" "tls.key.file = $base/tls.key" ${TLS_PROVIDER:+"tls.provider = $TLS_PROVIDER"})
    listener http-admin 0
    listener transport.rawsocket-default "$port"
    listener transport.rawsocket-tls $((port + 1)) "${tls[@]}"
    listener http-public $((port + 2)) "${tls[@]}"
    PATCHBAY_BASE=$base taskset -c 0 "$home/bin/patchbay" run >"$base/console.log" 2>&1 &
    router=$!
    for _ in $(seq 1200); do
        [ ! -e "$base/data/ready" ] || return 0
        kill -0 "$router" || break
        sleep 0.1
    done
    cat "$base/console.log" >&2
    exit 1
}

# Arguments: name, port, further settings.
listener() {
    printf '%s\n' "host = 127.0.0.1" "port = $2" "${@:3}" >"$base/etc/io.patchbay.$1.cfg"
}

# Arguments: case name, workload, options.
load() {
    ${prefix:-} taskset -c 1 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -jar "$jar" load "${@:2}" --serializer msgpack --pid "$router" \
        --tag "case=$1" --tag "load_average=$(cut -d' ' -f1 /proc/loadavg)"
}

handshakes() {
    load login-plain logins --url "$rs" --warmup "$warmup" --seconds "$seconds"
    load login-tls logins --url "$rss" --warmup "$warmup" --seconds "$seconds"
}

latency() {
    local calls=(rpc --url "$rss" --callers 1 --callees 1 --rate 1000 --seconds "$seconds")
    load quiet "${calls[@]}" --warmup "$warmup"
    # Both generators share a core. Without priority, the result is the delay of the measuring one.
    prefix='chrt --idle 0' load reconnects logins --url "$rss" --at-once 100 --warmup 0 --seconds $((warmup + seconds + 4)) &
    local reconnects=$!
    load beside-reconnects "${calls[@]}" --warmup "$warmup"
    wait "$reconnects"
}

calls() {
    for payload in 16 65536; do
        for url in "$rs" "$rss" "$wss"; do
            load "rpc-$payload" rpc --url "$url" --payload "$payload" --warmup "$warmup" --seconds "$seconds"
        done
    done
}

deflate() {
    load rpc-4096 rpc --url "$wss" --payload 4096 --warmup "$warmup" --seconds "$seconds"
    load rpc-4096-deflate rpc --url "$wss" --payload 4096 --deflate --verify --warmup "$warmup" --seconds "$seconds"
}

storm() {
    load storm storm --url "$wss" --sessions 15000 --connect-seconds 300
}

start_router
for name in "$@"; do
    case $name in
        handshakes | latency | calls | deflate | storm) "$name" ;;
        *) echo "unknown case: $name" >&2; exit 2 ;;
    esac
done
