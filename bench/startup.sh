#!/usr/bin/env bash
# Measures the time until a router is ready, and the CPU time of its first sessions beside that of nats-server.
# See README.md.
# shellcheck source=common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

usage() {
    cat <<'USAGE'
Usage: startup.sh [OPTION]...

  --router DIR          the unpacked distribution            (distribution/target/patchbay-*)
  --rounds N            starts of each server                (5)
  --sessions N          sessions to open after each start    (7000)
  --server-cores LIST   cores of the servers, as for taskset (0,1)
USAGE
}

rounds=5 sessions=7000 server_cores=0,1
parse_options "$@"
[ ${#operands[@]} -eq 0 ] || die "unexpected argument ${operands[0]}; see --help"
command -v nats-server >/dev/null || die "nats-server is not installed (on Debian: apt-get install nats-server)"
initialize
ulimit -n "$(ulimit -Hn)"

# Appends the CPU time per session of the most recently started server to a file, and kills the server.
join() { # FILE OPTION...
    local result
    result=$(driver load joins --sessions "$sessions" --pid "${pids[-1]}" "${@:2}") || die "$result"
    field router_cpu_us_per_op <<<"$result" >>"$work_dir/$1"
    kill -KILL "${pids[-1]}"
    wait "${pids[-1]}" 2>/dev/null || true
    unset 'pids[-1]'
}

for round in $(seq "$rounds"); do
    allocate_ports port nats_port
    create_base "router$round" "$router"
    start_router "router$round" "$router" PATCHBAY_PUBLIC_PORT="$port"
    awk -v hz="$(getconf CLK_TCK)" '{ print ($14 + $15) / hz }' "/proc/${pids[-1]}/stat" >>"$work_dir/start-cpu"
    sed -n 's/.* ready in \([0-9]*\) ms.*/\1/p' "$work_dir/router$round.log" | awk '{ print $1 / 1000 }' >>"$work_dir/ready"
    join router-cpu --url "ws://127.0.0.1:$port/ws"

    printf 'listen: "127.0.0.1:-1"\nwebsocket { listen: "127.0.0.1:%s", no_tls: true }\n' "$nats_port" >"$work_dir/nats.conf"
    start_process nats 'Server is ready' nats-server --config "$work_dir/nats.conf"
    join nats-cpu --url "ws://127.0.0.1:$nats_port/" --nats
done

paste "$work_dir"/{router,nats}-cpu | awk '{ print $1 / $2 }' >"$work_dir/ratio"
"$router/bin/patchbay" version
echo "Time until ready:              $(median "$work_dir/ready") s"
echo "CPU time until ready:          $(median "$work_dir/start-cpu") s"
echo "CPU per new session, Patchbay: $(median "$work_dir/router-cpu") µs"
echo "CPU per new session, NATS:     $(median "$work_dir/nats-cpu") µs"
echo "Patchbay relative to NATS:     $(median "$work_dir/ratio")"
