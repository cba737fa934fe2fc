#!/usr/bin/env bash
# Compares the event history with NATS JetStream on files. See README.md for the method.
# shellcheck source=common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

usage() {
    cat <<'USAGE'
Usage: history.sh [OPTION]...

Prints the results and saves all runs in bench/target/history.jsonl. The logs are written below
$TMPDIR, which must be on a disk and have room for both large logs.

  --router DIR         the unpacked distribution                (distribution/target/patchbay-*)
  --rounds N           measurements per case and server         (3)
  --seconds S          duration of each measurement             (1.5)
  --warmup S           Patchbay's warm-up per case              (5)
  --large-mb N         size of the large log; 0 to skip it      (2000)
  --topics N           number of topics and of waiting readers  (10000)
  --events N           events around the ten of a rare topic    (20000, and ten times as many)
  --heap SIZE          the router's maximum heap                (256m)
  --server-cores LIST  cores for the servers                    (0)
  --driver-cores LIST  cores for the load driver                (1)
USAGE
}

rounds=3 seconds=1.5 warmup=5 large_mb=2000 topics=10000 events=20000 heap=256m
small_mb=100
parse_options "$@"
[ ${#operands[@]} -eq 0 ] || die "unexpected argument ${operands[0]}; see --help"
command -v nats-server >/dev/null || die "nats-server is not installed (on Debian: apt-get install nats-server)"
initialize
file_system=$(findmnt -no FSTYPE -T "$work_dir")
[ "$file_system" != tmpfs ] || die "$work_dir is in memory: set TMPDIR to a directory on a disk"
results=$bench_dir/target/history.jsonl
synced='Patchbay, fsync' unsynced='Patchbay, no fsync' jetstream='JetStream, no fsync'
no_readers='Publish, no readers' readers="Publish, $topics waiting readers"
short_log="Read 10 of $events events" long_log="Read 10 of $((10 * events)) events"
large_publish="Publish, $topics topics, $large_mb MB log" large_replay="Replay, $topics topics, $large_mb MB log"
large_load=(publish --topic large --topics "$topics" --publishers 4 --depth 250)

# ---- servers

rule() { # PREFIX MEGABYTES IS_DURABLE
    echo "{\"uri\": \"$1\", \"match\": \"prefix\", \"bytes_max\": ${2}000000, \"is_durable\": $3}"
}

create_stream() { # NAME MEGABYTES
    local config="{\"name\": \"$1\", \"subjects\": [\"$1\", \"$1.*\"], \"storage\": \"file\", \"max_bytes\": ${2}000000}" response
    exec 3<>"/dev/tcp/127.0.0.1/$nats_port"
    printf '%s\r\n' 'CONNECT {"verbose": false}' 'SUB reply 1' "PUB \$JS.API.STREAM.CREATE.$1 reply ${#config}" "$config" >&3
    response=$(timeout 30 grep -m1 stream_create_response <&3) || die "nats-server did not create stream $1"
    exec 3>&-
    [[ $response != *'"error"'* ]] || die "$response"
}

allocate_ports router_port nats_port
create_base router "$router"
cat >"$work_dir/router/etc/realms.json" <<END
[{"uri": "realm1", "authmethods": ["anonymous"],
  "sources": [{"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"}],
  "grants": [{"roles": ["anonymous"], "permissions": ["wamp.publish", "wamp.subscribe", "wamp.call"], "uri": "", "match": "prefix"}],
  "history": [$(rule small $small_mb true), $(rule unsynced $small_mb false), $(rule large $((large_mb + 1)) true),
    $(rule users $small_mb false), $(rule short $((events / 2000 + 1)) false), $(rule long $((events / 200 + 1)) false)]}]
END
start_router router "$router" PATCHBAY_RAWSOCKET_PORT="$router_port" PATCHBAY_OPTS="-Xmx$heap ${PATCHBAY_OPTS:-}"
router_pid=${pids[-1]}
start_process nats 'Server is ready' nats-server --addr 127.0.0.1 --port "$nats_port" --jetstream --store_dir "$work_dir/nats"
nats_pid=${pids[-1]}
create_stream small $small_mb
create_stream large $((large_mb + 1))

# ---- runs

# Prints one run as input for "bench batch". The report ignores round 0.
plan() { # ROUND SECONDS CASE SERVER WORKLOAD...
    local target=(--url "rs://127.0.0.1:$router_port" --serializer msgpack --pid "$router_pid")
    [ "$4" != "$jetstream" ] || target=(--url "nats://127.0.0.1:$nats_port" --pid "$nats_pid")
    printf '%s\t' "${@:5}" "${target[@]}" --warmup 0 --seconds "$2" --connect-seconds 600 --tag "case=$3" --tag "server=$4" --tag
    echo "round=$1"
}

plan_small_log() { # ROUND PATCHBAY_SECONDS
    local load name
    for load in '4 250' '1 1'; do
        name="Publish, $((${load/ /*})) in flight"
        load=(--publishers "${load% *}" --depth "${load#* }")
        plan "$1" "$2" "$name" "$synced" publish --topic small "${load[@]}"
        plan "$1" "$2" "$name" "$unsynced" publish --topic unsynced "${load[@]}"
        plan "$1" "$seconds" "$name" "$jetstream" publish --topic small "${load[@]}"
        unset load
    done
    plan "$1" "$2" Replay "$synced" replay --topic small
    plan "$1" "$seconds" Replay "$jetstream" replay --topic small
}

plan_topics() { # ROUND SECONDS
    # At this rate, events rarely share a round of the log, and with it the cost of the readers.
    local load=(publish --topic users --topics 1 --publishers 1 --depth 1 --rate 2000)
    plan "$1" "$2" "$no_readers" "$unsynced" "${load[@]}"
    plan "$1" "$2" "$readers" "$unsynced" "${load[@]}" --waiting-readers "$topics"
    plan 0 "$2" "$no_readers" "$unsynced" "${load[@]}" # absorbs the departure of the readers
    plan "$1" "$2" "$short_log" "$unsynced" replay --topic short.rare
    plan "$1" "$2" "$long_log" "$unsynced" replay --topic long.rare
}

run_plan() {
    cat >"$work_dir/plan"
    driver batch "$work_dir/plan" | tee -a "$results" >"$work_dir/runs"
    ! grep '"failure"\|"first_error"' "$work_dir/runs" >&2 || die "a run failed"
}

# Publishes until the largest log in a directory has reached its limit.
fill() { # SERVER LOG_PATTERN
    # shellcheck disable=SC2086 # the pattern is meant to expand
    until [ "$(du -sb $2 | sort -n | tail -1 | cut -f1)" -ge "${large_mb}000000" ]; do
        plan 0 5 "$large_publish" "$1" "${large_load[@]}" | run_plan
    done
}

median_of() { # FIELD CASE SERVER
    grep -F "\"case\": \"$2\"" "$results" | grep -F "\"server\": \"$3\"" | grep -vF '"round": "0"' | field "$1" |
        median - | cut -d' ' -f1
}

ratio() { # TITLE TARGET FIELD CASE SERVER BASE_CASE BASE_SERVER
    awk -v title="$1" -v target="$2" -v value="$(median_of "$3" "$4" "$5")" -v base="$(median_of "$3" "$6" "$7")" \
        'BEGIN { printf "| %s | %.2f | %s |\n", title, value / base, target }'
}

nats_version=$(nats-server --version)
printf '{"Date": "%s", "Machine": "%s", "Software": "%s", "Sync policy": "%s"}\n' "$(date -u +%F)" \
    "$(nproc --all) cores, $file_system" "Patchbay with -Xmx$heap, nats-server ${nats_version##*v}" \
    "Patchbay acknowledges after a group fsync (is_durable) or after the write; JetStream after the write, and syncs on a timer" \
    >"$results"

echo "Measuring logs of $small_mb MB" >&2
{
    plan_small_log 0 "$warmup"
    for round in $(seq "$rounds"); do
        plan_small_log "$round" "$seconds"
    done
} | run_plan

echo "Measuring waiting readers and rare topics" >&2
{
    plan 0 0 "$short_log" "$unsynced" fill --topic short --topics "$topics" --events "$events"
    plan 0 0 "$long_log" "$unsynced" fill --topic long --topics "$topics" --events $((10 * events))
    plan_topics 0 "$warmup"
    for round in $(seq "$rounds"); do
        plan_topics "$round" "$seconds"
    done
} | run_plan
[ "$(field log_events <"$work_dir/runs" | sort -u)" = 10 ] || die "a rare topic did not return its ten events"

if [ "$large_mb" -gt 0 ]; then
    echo "Filling and measuring logs of $large_mb MB" >&2
    fill "$synced" "$work_dir/router/data/eventlog/*"
    fill "$jetstream" "$work_dir/nats/jetstream/*/streams/large"
    sync # otherwise the writeback of JetStream's files delays Patchbay's fsync
    {
        # First, because JetStream miscounts the remaining events if it evicts during a replay.
        for server in "$synced" "$jetstream"; do
            plan 1 0 "$large_replay" "$server" replay --topic large --match prefix
        done
        for server in "$synced" "$jetstream"; do
            for round in $(seq "$rounds"); do
                plan "$round" "$seconds" "$large_publish" "$server" "${large_load[@]}"
            done
        done
    } | run_plan
fi
driver report "$results"

printf '\n| Ratio of the medians | Measured | Target |\n|---|--:|---|\n'
ratio "CPU per event with $topics waiting readers, against none" 'at most 1.5' router_cpu_us_per_op \
    "$readers" "$unsynced" "$no_readers" "$unsynced"
ratio 'CPU to read ten events from a log that is ten times larger' 'at most 2' router_cpu_us_per_op \
    "$long_log" "$unsynced" "$short_log" "$unsynced"
if [ "$large_mb" -gt 0 ]; then
    ratio "$large_publish, against JetStream" 'at least 1' calls_per_s "$large_publish" "$synced" "$large_publish" "$jetstream"
    ratio "$large_replay, against JetStream" 'at least 1' events_per_s "$large_replay" "$synced" "$large_replay" "$jetstream"
fi
