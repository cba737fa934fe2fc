# shellcheck shell=bash disable=SC2034 # the variables are used by the scripts that source this file
# Functions shared by the benchmark scripts. Processes started here are killed when the script exits.
set -euo pipefail
export LC_ALL=C.UTF-8

bench_dir=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
jar=$bench_dir/target/patchbay-bench.jar
router=$(echo "$bench_dir"/../distribution/target/patchbay-*/)
server_cores=0 driver_cores=1
PATH=$PATH:/usr/sbin # Debian installs nats-server and mosquitto there

die() {
    echo "${0##*/}: $*" >&2
    exit 2
}

# Assigns each "--some-name VALUE" to the variable some_name and collects the other arguments in $operands.
# The script's usage function defines the valid options.
parse_options() {
    local name
    operands=()
    while [ $# -gt 0 ]; do
        case $1 in
            --help) usage; exit 0 ;;
            --*)
                [[ $(usage) == *"  $1 "* ]] || die "unknown option $1; see --help"
                [ $# -gt 1 ] || die "$1 needs a value; see --help"
                name=${1#--}
                printf -v "${name//-/_}" %s "$2"
                shift
                ;;
            *) operands+=("$1") ;;
        esac
        shift
    done
}

# Checks the prerequisites and creates $work_dir. The router and the driver use the same Java.
initialize() {
    JAVA_HOME=${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")}
    export JAVA_HOME
    java=$JAVA_HOME/bin/java
    [ -x "$router/bin/patchbay" ] || die "no distribution in $router: build it, or specify it with --router"
    [ -r "$jar" ] || die "$jar is missing: build it first (see README.md)"
    "$java" -jar "$jar" --help >/dev/null || die "$java cannot run $jar: set JAVA_HOME to Java 21 or later"
    work_dir=$(mktemp -d)
    pids=()
    last_port=$((20000 + RANDOM % 12000))
    trap cleanup EXIT
    trap 'exit 130' INT TERM
}

cleanup() {
    local pid
    for pid in "${pids[@]}"; do
        # shellcheck disable=SC2046 # word splitting is intended
        kill -KILL $(ps -o pid= --ppid "$pid") "$pid" || true
    done
    wait || true
    rm -rf "$work_dir"
} 2>/dev/null

allocate_ports() { # VARIABLE...: assigns an unused port to each
    local variable
    for variable in "$@"; do
        last_port=$((last_port + 1))
        while (exec 3<>"/dev/tcp/127.0.0.1/$last_port") 2>/dev/null; do
            last_port=$((last_port + 1))
        done
        printf -v "$variable" %s "$last_port"
    done
}

# Waits until COUNT lines in the log of the most recently started process match the pattern.
await_log() { # NAME PATTERN [COUNT]
    local log=$work_dir/$1.log deadline=$((SECONDS + 120 * ${3:-1}))
    until [ "$(grep -c -- "$2" "$log")" -ge "${3:-1}" ]; do
        if [ $SECONDS -gt $deadline ] || ! kill -0 "${pids[-1]}" 2>/dev/null; then
            cat "$log" >&2
            die "$1 failed to start"
        fi
        sleep 0.2
    done
}

# Starts a process on the server cores and waits until its log matches the pattern. Its ID is ${pids[-1]}.
start_process() { # NAME PATTERN COMMAND...
    : >"$work_dir/$1.log"
    taskset -c "$server_cores" "${@:3}" >>"$work_dir/$1.log" 2>&1 &
    pids+=($!)
    await_log "$1" "$2"
}

# Creates the base directory $work_dir/NAME with the distribution's default configuration.
create_base() { # NAME DISTRIBUTION
    mkdir "$work_dir/$1"
    cp -R "$2/sdk/etc" "$2/deploy" "$work_dir/$1"
}

# Starts a router in a base directory. Listeners use ephemeral ports unless the variables set them.
start_router() { # NAME DISTRIBUTION [VARIABLE=VALUE]...
    start_process "$1" ' ready in ' env PATCHBAY_BASE="$work_dir/$1" \
        PATCHBAY_{ADMIN,PUBLIC,RAWSOCKET,CLUSTER}_HOST=127.0.0.1 PATCHBAY_{ADMIN,PUBLIC,RAWSOCKET,CLUSTER}_PORT=0 \
        "${@:3}" "$2/bin/patchbay" run
}

declare -A parent_pid first_port
cluster_offset=$((1000 + RANDOM % 36 * 300))

# Starts a cluster, and sets ${parent_pid[NAME]} and the RawSocket port ${first_port[NAME]}.
# The nodes share a dedicated parent process, because the load generator sums the usage of its children.
# The ports of each node are 10 higher than those of the previous one.
start_cluster() { # NAME DISTRIBUTION NODES
    create_base "$1" "$2"
    # shellcheck disable=SC2016 # expanded by the inner shell
    start_process "$1" ' INFO ' env PATCHBAY_BASE="$work_dir/$1" bash -c '
        "$1/bin/patchbay" run --name n1 --port-offset "$2" &
        for node in $(seq 2 "$3"); do
            "$1/bin/patchbay" run --name "n$node" --port-offset "$(($2 + 10 * (node - 1)))" --seeds "127.0.0.1:$((18086 + $2))" &
        done
        wait' nodes "$2" "$cluster_offset" "$3"
    await_log "$1" ' ready in ' "$3"
    parent_pid[$1]=${pids[-1]} first_port[$1]=$((18082 + cluster_offset))
    cluster_offset=$((cluster_offset + 100))
}

# Kills a started process and its children before the script exits.
stop_process() { # PID
    local pid remaining=()
    # shellcheck disable=SC2046 # word splitting is intended
    kill -KILL $(ps -o pid= --ppid "$1") "$1" || true
    wait "$1" || true
    for pid in "${pids[@]}"; do
        [ "$pid" = "$1" ] || remaining+=("$pid")
    done
    pids=("${remaining[@]}")
} 2>/dev/null

# Creates $certificate and $key, a self-signed P-256 certificate, unless they exist.
create_certificate() {
    certificate=$work_dir/tls.crt key=$work_dir/tls.key
    [ -e "$certificate" ] || openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 \
        -subj /CN=localhost -keyout "$key" -out "$certificate" 2>/dev/null || die "openssl cannot create a certificate"
}

# Starts a router with RawSocket, RawSocket over TLS and WebSocket over TLS, and sets $rs, $rss and $wss to their URLs.
start_tls_router() { # NAME DISTRIBUTION [TLS_PROVIDER]
    local etc=$work_dir/$1/etc rs_port rss_port wss_port
    create_base "$1" "$2"
    create_certificate
    allocate_ports rs_port rss_port wss_port
    local tls=("host = 127.0.0.1" "tls.certificate.file = $certificate" "tls.key.file = $key" "tls.provider = ${3:-auto}")
    printf '%s\n' "port = $rss_port" "${tls[@]}" >"$etc/io.patchbay.transport.rawsocket-tls.cfg"
    printf '%s\n' "port = $wss_port" "${tls[@]}" >"$etc/io.patchbay.http-public.cfg"
    start_router "$1" "$2" PATCHBAY_RAWSOCKET_PORT="$rs_port"
    rs=rs://127.0.0.1:$rs_port rss=rss://127.0.0.1:$rss_port wss=wss://127.0.0.1:$wss_port/ws
}

# Runs a command of the benchmark jar on the driver cores. $scheduler is an optional prefix such as "chrt --idle 0".
driver() {
    ${scheduler:-} taskset -c "$driver_cores" "$java" -Xms256m -jar "$jar" "$@"
}

field() { # NAME: extracts a numeric field from JSON lines
    sed -n "s/.*\"$1\": *\([0-9.]*\).*/\1/p"
}

# Prints the median and the range of the numbers in a file.
median() { # FILE
    sort -n "$1" | awk '{ all[NR] = $1 }
        END { printf "%.2f (%.2f to %.2f)", (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2, all[1], all[NR] }'
}
