#!/usr/bin/env bash
# Measures how many sessions one node holds. Each case starts a router of its own on all cores and prints JSON lines.
# See README.md.
# shellcheck source=common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

usage() {
    cat <<'USAGE'
Usage: capacity.sh (sockets | tls | large-event | million)... [OPTION]...

  --router DIR      the unpacked distribution                          (distribution/target/patchbay-*)
  --heap SIZE       the router's -Xmx                                  (256m; million: 8g)
  --sessions N      sessions; sockets and tls stop at a refusal        (sockets 18000, tls 9000, million 1000000)
  --subscribers N   subscribers of the 4 MB event                      (200)
  --users N         sessions of the million that log in as own users   (0)
  --ballast BYTES   heap that a socket takes beyond a memory channel   (calibrated against 18,000 sockets)
USAGE
}

heap='' sessions='' subscribers=200 users=0 ballast=''
parse_options "$@"
[[ "${operands[*]} " =~ ^((sockets|tls|large-event|million) )+$ ]] || die "specify one or more cases; see --help"
initialize
server_cores=0-$(($(nproc) - 1)) driver_cores=$server_cores

# Starts a router whose public listener has the additional settings, and sets $base, $port and $router_pid.
start() { # JAVA_OPTIONS [SETTING]...
    local name=router${#pids[@]}
    base=$work_dir/$name
    create_base "$name" "$router"
    allocate_ports port
    printf '%s\n' "${@:2}" >>"$base/etc/io.patchbay.http-public.cfg"
    [ "$users" = 0 ] || trust_users >"$base/etc/realms.json"
    start_router "$name" "$router" PATCHBAY_PUBLIC_PORT="$port" JAVA_OPTS="$1 ${JAVA_OPTS:-}"
    router_pid=${pids[-1]}
}

stop() {
    kill "$router_pid"
    wait "$router_pid" || true
}

trust_users() {
    cat <<'REALMS'
[{"uri": "realm1", "authmethods": ["anonymous", "trust"],
  "sources": [{"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
              {"usernames": "all", "authmethod": "trust", "cidr": "127.0.0.0/8"}],
  "grants": [{"roles": ["anonymous", "all"], "uri": "", "match": "prefix",
              "permissions": ["wamp.register", "wamp.call", "wamp.subscribe", "wamp.unsubscribe", "wamp.publish"]}]}]
REALMS
}

idle() { # SCHEME SESSIONS
    driver load idle --url "$1://127.0.0.1:$port/ws" --sessions "$2" --until-refused --heap --connect-seconds 600 \
        --pid "$router_pid"
    stop
}

sockets() {
    start "-Xmx${heap:-256m}"
    idle ws "${sessions:-18000}"
}

tls() {
    create_certificate
    start "-Xmx${heap:-256m}" "tls.certificate.file = $certificate" "tls.key.file = $key"
    idle wss "${sessions:-9000}"
}

large-event() {
    start "-Xmx${heap:-256m}"
    driver load broadcast --url "ws://127.0.0.1:$port/ws" --subscribers "$subscribers" --pid "$router_pid"
    stop
}

# Prints the result of the bundle, with the longest pause of the collector and the time to stop.
in_memory() { # HEAP SESSIONS USERS BALLAST
    local gc_log=$work_dir/gc${#pids[@]}.log result pause stop_ms
    # These connections need no descriptors, from which the default limit derives.
    start "-Xmx$1 -Xlog:gc:file=$gc_log -Dbench.sessions=$2 -Dbench.users=$3 -Dbench.ballast=$4" \
        "connections.max = $(($2 + 100))"
    cp "$bench_dir"/target/patchbay-bench-*-plugin.jar "$base/deploy"
    local deadline=$((SECONDS + 3600))
    until result=$(grep -o '{"workload".*' "$base.log"); do
        if [ $SECONDS -gt $deadline ] || ! kill -0 "$router_pid" 2>/dev/null; then
            tail "$base.log" >&2
            die "the benchmark did not finish"
        fi
        sleep 1
    done
    # The full collections that measure the live heap do not count.
    pause=$(grep -v 'System.gc' "$gc_log" | sed -n 's/.*Pause.* \([0-9.]*\)ms$/\1/p' | sort -n | tail -1)
    stop_ms=$(date +%s%3N)
    stop
    stop_ms=$(($(date +%s%3N) - stop_ms))
    grep -E ' (WARN|ERROR) ' "$base.log" | head >&2 || true
    echo "${result%\}}, \"heap\": \"$1\", \"gc_pause_max_ms\": ${pause:-0}, \"stop_ms\": $stop_ms}"
}

million() {
    if [ -z "$ballast" ]; then
        heap=256m sessions=18000 sockets >"$work_dir/real"
        in_memory 256m 18000 0 0 >"$work_dir/simulated"
        cat "$work_dir/real" "$work_dir/simulated"
        ballast=$(cat "$work_dir/real" "$work_dir/simulated" | field heap_bytes_per_session |
            awk 'NR == 1 { real = $1 } NR == 2 { printf "%d", (real > $1 ? real - $1 : 0) }')
        [ -n "$ballast" ] || die "the calibration failed"
    fi
    in_memory "${heap:-8g}" "${sessions:-1000000}" "$users" "$ballast"
}

for case in "${operands[@]}"; do
    "$case"
done
