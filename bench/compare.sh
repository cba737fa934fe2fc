#!/usr/bin/env bash
# Compares Patchbay with the bare relay and with nats-server. See README.md for the method.
# shellcheck source=common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

usage() {
    cat <<'USAGE'
Usage: compare.sh [update] [OPTION]...

Prints the results and saves all runs in bench/target/compare.jsonl. With "update", it also
rewrites the table in bench/README.md and the charts.

  --router DIR         the unpacked distribution                (distribution/target/patchbay-*)
  --baseline DIR       also measure this distribution
  --cases REGEX        run only the cases whose name matches
  --rounds N           measurements per case and server         (5)
  --seconds S          duration of each measurement             (1.5)
  --warmup S           Patchbay's warm-up per case and pass     (3)
  --server-cores LIST  cores for the servers                    (0)
  --driver-cores LIST  cores for the load driver                (1)
USAGE
}

# name | in the summary chart | transport | workload
all_cases() {
    local calls='rpc --callers 4 --depth 8' events='pubsub --subscribers 100 --window 32'
    cat <<CASES
Calls, 16 B|yes|tcp|$calls --payload 16
Calls, 16 B, TLS|yes|tls|$calls --payload 16
Calls, 16 B, JSON over WebSocket, TLS|no|wss|$calls --payload 16
Calls, 16 KiB|no|tcp|$calls --payload 16384
Calls, 16 KiB, TLS|no|tls|$calls --payload 16384
Events to 100 subscribers, 16 B|yes|tcp|$events --payload 16
Events to 100 subscribers, 16 B, TLS|yes|tls|$events --payload 16
Calls, 16 B, 10,000 per second|no|tcp|$calls --payload 16 --rate 10000
Events to 100 subscribers, 16 B, 200 publications per second|no|tcp|$events --payload 16 --rate 200
CASES
}

baseline='' cases='' rounds=5 seconds=1.5 warmup=3
parse_options "$@"
update=()
case ${operands[*]} in
    '') ;;
    update)
        [ -z "$baseline$cases" ] || die "update cannot be combined with --baseline or --cases"
        [[ $server_cores$driver_cores != *[,-]* ]] || die "update requires one core for the servers and one for the driver"
        update=(--update "$bench_dir/..")
        ;;
    *) die "unexpected argument ${operands[*]}; see --help" ;;
esac
command -v nats-server >/dev/null || die "nats-server is not installed (on Debian: apt-get install nats-server)"
initialize

# ---- servers

endpoints=()

add_endpoint() { # SERVER TRANSPORT URL [DRIVER_OPTIONS]: for the most recently started process
    endpoints+=("$1|$2|--url $3 --pid ${pids[-1]} ${4:-}")
}

start_patchbay() { # SERVER NAME DISTRIBUTION
    start_tls_router "$2" "$3"
    add_endpoint "$1" tcp "$rs" '--serializer msgpack'
    add_endpoint "$1" tls "$rss" '--serializer msgpack'
    add_endpoint "$1" wss "$wss" '--serializer json'
}

start_nats() { # TRANSPORT SCHEME [OPTION]...
    local port
    allocate_ports port
    start_process "nats-$1" 'Server is ready' nats-server --addr 127.0.0.1 --port "$port" "${@:3}"
    add_endpoint NATS "$1" "$2://127.0.0.1:$port"
    add_endpoint 'NATS, fixed reply subject' "$1" "$2://127.0.0.1:$port" --fixed-reply-subject
}

start_relay() { # TRANSPORT SCHEME [OPTION]...
    local port
    allocate_ports port
    start_process "relay-$1" "^$2://" "$java" -Dio.netty.leakDetection.level=disabled -jar "$jar" relay --port "$port" "${@:3}"
    add_endpoint 'Bare relay' "$1" "$2://127.0.0.1:$port"
}

# ---- runs

# Prints the endpoints that take part in a case. The first one changes from round to round.
participants() { # ROUND TRANSPORT WORKLOAD
    local endpoint selected=() i
    for endpoint in "${endpoints[@]}"; do
        [[ $endpoint == *"|$2|"* ]] || continue
        # The cost of reply subjects matters only for small calls at full load.
        [[ $endpoint != *--fixed-reply-subject || $3 == rpc*' --payload 16' ]] || continue
        selected+=("$endpoint")
    done
    for i in "${!selected[@]}"; do
        echo "${selected[(i + $1) % ${#selected[@]}]}"
    done
}

# Prints one round as input for "bench batch". Round 0 is a warm-up pass, which the report ignores.
plan_round() { # ROUND
    local name summary transport workload server options duration arguments
    while IFS='|' read -r name summary transport workload; do
        [[ $name =~ ${cases:-.} ]] || continue
        while IFS='|' read -r server _ options; do
            duration=$seconds
            if [ "$1" = 0 ]; then
                duration=0.2
                [[ $server != Patchbay* ]] || duration=$warmup
            fi
            read -ra arguments <<<"$workload $options --warmup 0.2 --seconds $duration"
            printf '%s\t' "${arguments[@]}" --tag "case=$name" --tag "server=$server" --tag "summary=$summary" --tag
            echo "round=$1"
        done < <(participants "$1" "$transport" "$workload")
    done < <(all_cases)
}

describe_environment() {
    local cpu system version java_version nats_version
    cpu=$(sed -n '/^model name/ { s/[^:]*: //p; q }' /proc/cpuinfo)
    system=$(sed -n 's/^PRETTY_NAME="\(.*\)"/\1/p' /etc/os-release)
    version=$(basename "$(realpath "$router")")
    java_version=$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$JAVA_HOME/release")
    nats_version=$(nats-server --version)
    printf '{"Date": "%s", "Machine": "%s", "Software": "%s", "Repetitions": "%s"}\n' "$(date -u +%F)" \
        "${cpu:-$(uname -m)}, $(nproc --all) cores, $system, Linux $(uname -r | cut -d. -f1,2)" \
        "Patchbay ${version#patchbay-} on Java $java_version${JAVA_OPTS:+ with $JAVA_OPTS}, nats-server ${nats_version##*v}" \
        "$rounds runs of $seconds s"
}

start_patchbay Patchbay router "$router"
[ -z "$baseline" ] || start_patchbay 'Patchbay, baseline' baseline "$baseline"
start_nats tcp nats
start_nats tls nats+tls --tls --tlscert "$certificate" --tlskey "$key"
start_relay tcp relay
start_relay tls relay+tls --tls "$certificate" "$key"

results=$bench_dir/target/compare.jsonl
for round in 0 0 $(seq "$rounds"); do
    plan_round "$round"
done >"$work_dir/plan"
describe_environment >"$results"
echo "Running $(wc -l <"$work_dir/plan") workloads; each appends a line to $results" >&2
driver batch "$work_dir/plan" >>"$results"
driver report "$results" "${update[@]}"
